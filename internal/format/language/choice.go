package language

import (
	"cmp"
	"net/url"
)

// Parameter is the query parameter that names a language.
const Parameter = "lang"

// Choice is the language of one page, with what the page's links need to keep or change it. The zero
// value is for a page that exists only in English.
type Choice struct {
	Language *Language
	Kept     string // the tag that links pass on; "" if they leave the choice to the browser
	Here     string // a relative address that shows the page again
}

// Choose returns the language that a reader has named, or else the one that their browser accepts,
// or else English. Both are as for [Match]. Links name English only if the reader did.
func Choose(named, accepted string) Choice {
	if l := Match(named); l != nil {
		return Choice{Language: l, Kept: l.Tag}
	}
	if l := Match(accepted); l != nil && !l.IsEnglish() {
		return Choice{Language: l, Kept: l.Tag}
	}
	return Choice{Language: English}
}

// Shown returns the page's language, and never nil.
func (c Choice) Shown() *Language { return cmp.Or(c.Language, English) }

// Keep returns the address of a link that stays in the language.
func (c Choice) Keep(address string) string { return Link(address, c.Kept) }

// Link returns an address that names a language. It changes nothing if the tag is "", or if the
// address is invalid.
func Link(address, tag string) string {
	if tag == "" {
		return address
	}
	parsed, err := url.Parse(address)
	if err != nil {
		return address
	}
	query := parsed.Query()
	query.Set(Parameter, tag)
	parsed.RawQuery = query.Encode()
	return parsed.String()
}
