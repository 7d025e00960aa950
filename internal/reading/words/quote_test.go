package words_test

import (
	"strings"
	"testing"

	"mirnode/client"
	"mirnode/internal/reading/words"
)

func TestOnlyADomainsOwnStatementLinksToIt(t *testing.T) {
	const link = "https://www.a.test/fix"
	for _, c := range []struct{ said, text, link string }{
		{"a.test NOT_ISSUED_BY", "Fake.", link},
		{"a.test NOT_ISSUED_BY suspended compromised", "Fake.", link}, // the home cannot take it away
		{"b.test NOT_ISSUED_BY", "Fake. " + link, ""},
		{"a.test NOT_ISSUED_BY unverified", "Fake. " + link, ""},
		{"a.test NOT_ISSUED_BY unanchored", "Fake. " + link, ""},
		{"a.test NOT_ISSUED_BY replaced", "Fake. " + link, ""},
		{"a.test NOT_ISSUED_BY stolen", "", ""},
		{"a.test NOT_ISSUED_BY revoked", "", ""},
	} {
		l := client.Lookup{Assertions: said(c.said)}
		l.Assertions[0].Signed.Context = "Fake. " + link
		r := words.Read(&l, "")
		got := append(r.Quotes, words.Quote{})[0]
		if got.Text != c.text || got.Link != c.link || r.Statements[0].Quote.Link != c.link {
			t.Errorf("%s: got %q with the link %q, want %q with %q", c.said, got.Text, got.Link, c.text, c.link)
		}
	}
}

func TestUnsignedWordsAreNotQuoted(t *testing.T) {
	l := client.Lookup{Assertions: said("a.test ISSUED_BY")}
	l.Assertions[0].Context, l.Assertions[0].Metadata = "Edited", &client.Metadata{Context: "Edited"}
	if r := words.Read(&l, ""); r.Quotes != nil {
		t.Errorf("the quotes are %+v", r.Quotes)
	}
}

func TestNoQuoteIsCut(t *testing.T) {
	for _, context := range []string{strings.Repeat("rumour ", 68) + "This is false.", strings.Repeat("報", 500)} {
		l := client.Lookup{Assertions: said("a.test NOT_ISSUED_BY older, b.test ISSUED_BY")}
		l.Assertions[0].Signed.Context, l.Assertions[1].Signed.Context = context, context
		r := words.Read(&l, "")
		if got := r.Quotes[0]; got.Text != context || got.Folded || !r.Statements[0].Quoted {
			t.Errorf("the lead's quote is %+v, want all of it, unfolded and only once", got)
		}
		if got := r.Additions[0].Quotes[0]; got.Text != context || !got.Folded {
			t.Errorf("the other domain's quote is %+v, want all of it, folded", got)
		}
	}
}

func TestADisputeThatIsAimedAtNobodyIsNoConflict(t *testing.T) {
	for text, contested := range map[string]bool{
		"a.test NOT_ISSUED_BY older, b.test NOT_ISSUED_BY, b.test DISPUTE":                          false,
		"a.test NOT_ISSUED_BY older, b.test NOT_ISSUED_BY, d.test DISPUTE against-c":                false,
		"a.test NOT_ISSUED_BY older, b.test NOT_ISSUED_BY, d.test DISPUTE against-c, c.test METHOD": true,
		"a.test NOT_ISSUED_BY older, b.test NOT_ISSUED_BY, d.test DISPUTE":                          true,
	} {
		r := words.Read(&client.Lookup{Conflicts: true, Assertions: said(text)}, "")
		if r.Contested != contested || !contested && (r.Others != "" || r.Cautions != nil) {
			t.Errorf("%s: contested is %t, with %q and %v", text, r.Contested, r.Others, r.Cautions)
		}
	}
}
