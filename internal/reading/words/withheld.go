package words

import (
	"mirnode/client"
	"mirnode/protocol"
)

// WithheldNotice says what a node withholds, since when and why. It concerns an issuer if its ID is an
// issuer's, and an assertion otherwise.
func WithheldNotice(w *client.Withheld) Sentence { return english.withheldNotice(w) }

func (v voice) withheldNotice(w *client.Withheld) Sentence {
	key := "withheld.statement"
	if protocol.IsIssuerID(w.ID) {
		key = "withheld.issuer"
	}
	if !w.Whole() {
		key += ".text"
	}
	reason := "withheld.reason"
	if w.Legal {
		reason += ".legal"
	}
	return v.say(key, w.By, v.Date(w.At), v.say(reason, closingQuote(w.Reason)))
}

// withheldNotices returns the notices about an assertion and its issuer.
func (v voice) withheldNotices(a *client.Assertion) (notices []Sentence) {
	for _, w := range []*client.Withheld{a.Withheld, a.Issuer.Withheld} {
		if w != nil {
			notices = append(notices, v.withheldNotice(w))
		}
	}
	return notices
}

func isWithheld(a *client.Assertion) bool { return a.Withheld.Whole() }

// withheldStatement returns what stands in for an assertion that is withheld as a whole.
func (v voice) withheldStatement(a *client.Assertion) Statement {
	return Statement{
		ID: a.ID, Says: v.says(a), Since: v.Time(a.CreatedAt), Standing: v.text("withheld.standing"),
		Evidence: v.text("withheld.evidence", a.Withheld.By), Cautions: v.cautions(a),
	}
}

// firstWithheld returns the first statement about the exact file that is withheld as a whole, or nil.
func (w wording) firstWithheld() *client.Assertion {
	for _, s := range w.Listed {
		if !isOfCopy(s) && isWithheld(s.Assertion) {
			return s.Assertion
		}
	}
	return nil
}
