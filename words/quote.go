package words

import (
	"slices"
	"strings"
	"unicode/utf8"

	"mirnode/client"
	"mirnode/internal/format/sourcelink"
	"mirnode/protocol"
)

// Quote is what an issuer has signed in its own words, and the link to its source.
type Quote struct {
	Text  string   // the issuer chose it; "" for none
	Link  string   // an https address on the issuer's verified domain; "" for none
	Label Sentence // the text of the link

	of string // the ID of the statement, if the quote has all of its words
}

// An answer has to fit a phone's screen. Its quotes share the words that our own sentences leave.
const (
	answerWords    = 74
	leastQuoted    = 8 // words of one quote
	mostQuoted     = 34
	lettersPerWord = 6 // bounds a quote that has few spaces
)

// quoteOf returns an assertion's signed context. An address that is not offered as a link stays in the text.
func quoteOf(a *client.Assertion) Quote {
	text, link := sourcelink.Split(a.Signed.Context)
	if !sourcelink.OnDomain(link, linkableDomain(a)) {
		return Quote{Text: a.Signed.Context, of: a.ID}
	}
	key := "quote.source"
	if a.Type == protocol.IssuedBy {
		key = "quote.original"
	}
	return Quote{Text: text, Link: link, Label: say(key, domainPart(sourcelink.Host(link))), of: a.ID}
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
func quotesOf(a *client.Assertion) []Quote {
	q := quoteOf(a)
	switch {
	case a.KeyStolen || a.Revoked && a.RevocationKeyStolen:
		return nil
	case a.Revoked:
		q = Quote{Text: a.RevocationReason}
	case termOf(a) != "" && a.Scope == "": // the sentence has said it
		q.Text = ""
	case termOf(a) == "" && a.Scope != "" && q.Text != "":
		q.Text = a.Scope + " — " + q.Text
	case termOf(a) == "" && a.Scope != "":
		q.Text = a.Scope
	}
	if q.Text == "" && q.Link == "" {
		return nil
	}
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

// fitQuotes shortens the quotes until the answer fits. It returns the IDs of the statements that are
// still quoted in full.
func (r *Reading) fitQuotes() (whole []string) {
	ours := []Sentence{{{Text: r.Caveat + " " + r.Others}}}
	var quotes []*Quote
	lead := Addition{Says: r.Headline, Cautions: r.Cautions, Quotes: r.Quotes}
	for _, said := range slices.Concat([]Addition{lead}, r.Additions, r.Related) {
		ours = append(append(ours, said.Says), said.Cautions...)
		for i := range said.Quotes {
			ours, quotes = append(ours, said.Quotes[i].Label), append(quotes, &said.Quotes[i])
		}
	}
	left := answerWords
	for _, s := range ours {
		left -= len(strings.Fields(s.String()))
	}
	// Short quotes come first, and leave the rest of their share to the longer ones.
	slices.SortStableFunc(quotes, func(a, b *Quote) int { return len(a.Text) - len(b.Text) })
	for i, q := range quotes {
		share := min(max(left/(len(quotes)-i), leastQuoted), mostQuoted)
		short, cut := excerpt(q.Text, share)
		if q.Text = short; !cut && q.of != "" {
			whole = append(whole, q.of)
		}
		left -= len(strings.Fields(short))
	}
	return whole
}

// excerpt returns a text on one line. If it has more than so many words, or is as long as that, it is
// cut and ends with an ellipsis.
func excerpt(text string, words int) (short string, cut bool) {
	all := strings.Fields(text)
	kept, most := all[:min(len(all), words)], words*lettersPerWord
	for len(kept) > 1 && utf8.RuneCountInString(strings.Join(kept, " ")) > most {
		kept = kept[:len(kept)-1]
	}
	short = strings.Join(kept, " ")
	if letters := []rune(short); len(letters) > most {
		return string(letters[:most]) + "…", true
	}
	if len(kept) == len(all) {
		return short, false
	}
	if end := strings.LastIndex(short+" ", ". "); end > len(short)/2 { // a whole sentence reads better
		short = short[:end+1]
	}
	return strings.TrimRight(short, ",;:") + " …", true
}
