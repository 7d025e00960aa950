package words

import (
	"slices"
	"unicode/utf8"

	"mirnode/client"
	"mirnode/internal/format/sourcelink"
	"mirnode/internal/reading/position"
	"mirnode/protocol"
)

// Quote is what an issuer has signed in its own words, and the link to its source.
type Quote struct {
	Text  string   // the issuer chose it; "" for none
	Link  string   // an https address on the issuer's verified domain; "" for none
	Label Sentence // the text of the link
	// About introduces words that are about another file than the reader's. It is "" otherwise.
	About string
	// Folded means that a page should let the reader unfold the text, because it is long and could hide
	// another speaker. A text is never cut, since its last sentence may be "This is false".
	Folded bool
}

// mostUnfolded is how many characters of another issuer's words a page shows at once.
const mostUnfolded = 280

// quoteOf returns an assertion's signed context. An address that is not offered as a link stays in the text.
func (v voice) quoteOf(a *client.Assertion) Quote {
	text, link := sourcelink.Split(a.Signed.Context)
	if !sourcelink.OnDomain(link, linkableDomain(a)) {
		return Quote{Text: a.Signed.Context}
	}
	key := "quote.source"
	if a.Type == protocol.IssuedBy {
		key = "quote.original"
	}
	return Quote{Text: text, Link: link, Label: v.say(key, domainPart(sourcelink.Host(link)))}
}

// linkableDomain returns the domain to which an assertion may send readers, or "". The assertion must
// be that domain's own and still stand, and the domain must not have changed hands.
func linkableDomain(a *client.Assertion) string {
	if Rank(a) != byDomain || a.Revoked || domainChanged(a) {
		return ""
	}
	return domainOf(a)
}

// quotesOf returns what stands under the sentence about an assertion: its scope and context, or the
// reason for its withdrawal. Words that a thief may have signed are only listed with the statement.
func (w wording) quotesOf(s *position.Said) []Quote {
	a := s.Assertion
	q := w.quoteOf(a)
	switch {
	case position.Disowned(a) || a.Revoked && a.RevocationKeyStolen:
		return nil
	case a.Revoked:
		q = Quote{Text: a.RevocationReason}
	case s.Label != "" && a.Scope == "": // the sentence has said it
		q.Text = ""
	case s.Label == "" && a.Scope != "" && q.Text != "":
		q.Text = a.Scope + " — " + q.Text
	case s.Label == "" && a.Scope != "":
		q.Text = a.Scope
	}
	if q.Text == "" && q.Link == "" {
		return nil
	}
	if q.Text != "" {
		q.About = w.otherFile(s)
	}
	// The words of a signer without a domain must not push a domain's sentence off the screen.
	hasDomain := func(other *position.Said) bool { return other.Domain != "" }
	yields := !s.Own || (s.Domain == "" && slices.ContainsFunc(w.Shown, hasDomain))
	q.Folded = yields && utf8.RuneCountInString(q.Text) > mostUnfolded
	return []Quote{q}
}

// linksOf returns only the links of quotes.
func linksOf(quotes []Quote) (links []Quote) {
	for _, q := range quotes {
		if q.Link != "" {
			links = append(links, Quote{Link: q.Link, Label: q.Label})
		}
	}
	return links
}
