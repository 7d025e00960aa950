// Package lookalike finds names and domains that a reader could take for each other.
//
// Two names look the same if their skeletons are equal. A skeleton is that of Unicode Technical
// Standard #39, which maps characters that look alike to one of them, here also without case,
// accents, spaces and punctuation.
//
// Two domains look alike if they have different registrable domains, and the skeletons of their
// registrable labels ("herald" in news.herald.test) are equal or one typing error apart. A label
// that spells out the whole other domain, as in herald-test.example, looks like it too. Punycode is
// decoded first.
//
// An [Index] finds both among many domains without comparing each pair.
package lookalike

import (
	"strings"
	"unicode"

	"github.com/mtibben/confusables"
	"golang.org/x/net/idna"
	"golang.org/x/net/publicsuffix"
	"golang.org/x/text/unicode/norm"
)

// ligatures joins the pairs of letters that look like one letter, so that each counts as one when
// typing errors are counted.
var ligatures = strings.NewReplacer("rn", "m", "vv", "w")

// Skeleton returns a form that is equal for texts that look the same. It is only meant to be
// compared with other skeletons, and is empty for a text without letters and digits.
func Skeleton(text string) string {
	// Capitals have look-alikes of their own, so the table is applied in both cases.
	text = confusables.Skeleton(norm.NFKC.String(text))
	text = strings.ToLower(confusables.Skeleton(strings.ToLower(text)))
	return ligatures.Replace(strings.Map(essential, text))
}

// Spellings returns a name with and without the article "The", which readers add or leave out when
// they search for it.
func Spellings(name string) []string {
	if first, rest, found := strings.Cut(name, " "); found && strings.EqualFold(first, "the") {
		return []string{name, rest}
	}
	return []string{name, "The " + name}
}

// essential returns the rune that a skeleton has for r, or -1 if it has none.
func essential(r rune) rune {
	switch {
	case r == 'i':
		return 'l' // the table maps the capital I to l, and case must not matter
	case unicode.In(r, unicode.Inherited, unicode.Other_Default_Ignorable_Code_Point):
		return -1 // accents, variation selectors and fillers
	case unicode.In(r, unicode.Letter, unicode.Number, unicode.Mark):
		return r
	}
	return -1
}

// Registrable returns the part of a domain that has one owner: its public suffix and one more
// label. A public suffix is returned as it is. The domain must be in lower case.
func Registrable(domain string) string {
	suffix, _ := publicsuffix.PublicSuffix(domain)
	return oneBelow(suffix, domain)
}

// Zone is like [Registrable], but ignores the suffixes of companies, such as github.io. Anybody can
// have names there at no cost, and one company's servers answer for all of them.
func Zone(domain string) string {
	suffix, icann := publicsuffix.PublicSuffix(domain)
	for !icann && strings.Contains(suffix, ".") {
		_, parent, _ := strings.Cut(suffix, ".")
		suffix, icann = publicsuffix.PublicSuffix(parent)
	}
	return oneBelow(suffix, domain)
}

// oneBelow returns a suffix of the domain together with the label before it, if there is one.
func oneBelow(suffix, domain string) string {
	before := len(domain) - len(suffix) - 1
	if before <= 0 {
		return domain
	}
	return domain[1+strings.LastIndexByte(domain[:before], '.'):]
}

// skeletons returns the skeletons of a registrable domain's first label and of the whole domain.
func skeletons(registrable string) (label, whole string) {
	if decoded, err := idna.Punycode.ToUnicode(registrable); err == nil {
		registrable = decoded
	}
	label, _, _ = strings.Cut(registrable, ".")
	return Skeleton(label), Skeleton(registrable)
}

// oneTypoApart reports whether two texts are equal, or differ by one character that was added, left
// out or replaced, or by two neighbours that were swapped.
func oneTypoApart(a, b []rune) bool {
	for len(a) > 0 && len(b) > 0 && a[0] == b[0] {
		a, b = a[1:], b[1:]
	}
	for len(a) > 0 && len(b) > 0 && a[len(a)-1] == b[len(b)-1] {
		a, b = a[:len(a)-1], b[:len(b)-1]
	}
	swapped := len(a) == 2 && len(b) == 2 && a[0] == b[1] && a[1] == b[0]
	return swapped || len(a) <= 1 && len(b) <= 1
}
