package words

import (
	"mirnode/client"
	"mirnode/protocol"
)

// WithheldNotice says what a node withholds, since when and why. It concerns an issuer if its ID is an
// issuer's, and an assertion otherwise.
func WithheldNotice(w *client.Withheld) Sentence {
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
	return say(key, w.By, date(w.At), say(reason, closingQuote(w.Reason)))
}

// withheldNotices returns the notices about an assertion and its issuer.
func withheldNotices(a *client.Assertion) (notices []Sentence) {
	for _, w := range []*client.Withheld{a.Withheld, a.Issuer.Withheld} {
		if w != nil {
			notices = append(notices, WithheldNotice(w))
		}
	}
	return notices
}

func isWithheld(a *client.Assertion) bool { return a.Withheld.Whole() }

// withheldStatement returns what stands in for an assertion that is withheld as a whole.
func withheldStatement(a *client.Assertion) Statement {
	return Statement{
		ID: a.ID, Says: Says(a), Since: Time(a.CreatedAt), Standing: Text("withheld.standing"),
		Evidence: Text("withheld.evidence", a.Withheld.By), Cautions: Cautions(a),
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
