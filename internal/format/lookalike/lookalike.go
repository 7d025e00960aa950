// Package lookalike finds names and domains that a reader could take for each other.
//
// Two names look the same if their skeletons are equal. A skeleton is that of Unicode Technical
// Standard #39, which maps characters that look alike to one of them, here also without case,
// accents, spaces and punctuation. The article "The" at the start of a name does not count.
//
// Two domains look alike if they have different registrable domains, and the skeletons of their
// registrable labels ("herald" in news.herald.test) are equal or one typing error apart. Punycode is
// decoded first.
//
// Adding words hides nothing. A name or a domain also looks like any other that some of its consecutive
// words spell out, as in "Daily Herald Online", herald-test.example and herald.test.evil.test. Nobody
// can lay claim to a common word such as "News", so a name of one word is found only at the start of
// another, and only if it is also the label of its holder's domain, as "Reuters" is at reuters.com.
//
// An [Index] finds both among many domains without comparing each pair.
package lookalike

import (
	"cmp"
	"slices"
	"strings"
	"sync"
	"unicode"
	"unicode/utf8"

	"github.com/mtibben/confusables"
	"golang.org/x/net/idna"
	"golang.org/x/net/publicsuffix"
	"golang.org/x/text/unicode/norm"
)

// ligatures joins the pairs of letters that look like one letter, so that each counts as one when
// typing errors are counted.
var ligatures = strings.NewReplacer("rn", "m", "vv", "w")

// unlisted maps the small letters that pass for Latin ones, and that the table lacks or maps only to
// small capitals.
var unlisted = strings.NewReplacer(
	"þ", "p", "ш", "w", "щ", "w", "ω", "w", "п", "n", "π", "n", "η", "n", "ь", "b", "ъ", "b", "χ", "x", "ĸ", "k",
	"ᴀ", "a", "ʙ", "b", "ᴅ", "d", "ᴇ", "e", "ꜰ", "f", "ɢ", "g", "ʜ", "h", "ᴊ", "j", "ʟ", "l", "ʍ", "m", "ɴ", "n",
	"ᴎ", "n", "ᴘ", "p", "ʀ", "r", "ᴛ", "t",
)

// maxWords bounds the words of a name or a domain in which others are sought. A reader does not take a
// text for another because of its later words.
const maxWords = 8

// Skeleton returns a form that is equal for texts that look the same. It is only meant to be
// compared with other skeletons, and is empty for a text without letters and digits.
func Skeleton(text string) string { return ligatures.Replace(plainLetters(text)) }

// plainLetters is Skeleton without the joining of ligatures.
func plainLetters(text string) string {
	plain := make([]byte, 0, len(text))
	for _, r := range text {
		if r >= utf8.RuneSelf {
			return plainUnicode(text)
		}
		plain = append(plain, plainASCII()[r]...)
	}
	return string(plain)
}

// plainASCII has the plain letters of each ASCII character. They do not depend on its neighbours, and
// reading them here is many times as fast as normalising a text.
var plainASCII = sync.OnceValue(func() *[utf8.RuneSelf]string {
	var table [utf8.RuneSelf]string
	for r := range rune(utf8.RuneSelf) {
		table[r] = plainUnicode(string(r))
	}
	return &table
})

// plainUnicode is plainLetters for any text.
func plainUnicode(text string) string {
	// The table comes first, because NFKC goes by meaning: it turns the sigma that looks like C into Σ.
	text = confusables.Skeleton(norm.NFKC.String(confusables.Skeleton(text)))
	// Capitals have look-alikes of their own, so the table is applied in both cases.
	text = strings.ToLower(confusables.Skeleton(strings.ToLower(text)))
	return unlisted.Replace(strings.Map(essential, text))
}

// nameSkeleton returns the skeleton of a name without its article, or the name itself if that is empty.
func nameSkeleton(name string) string { return cmp.Or(withoutArticle(Skeleton(name)), name) }

func withoutArticle(skeleton string) string {
	return cmp.Or(strings.TrimPrefix(skeleton, "the"), skeleton)
}

// wordsOf returns the plain letters of the first words in a name or a decoded domain.
func wordsOf(text string) (words []string) {
	separates := func(r rune) bool { return unicode.IsSpace(r) || unicode.IsPunct(r) }
	for word := range strings.FieldsFuncSeq(text, separates) {
		if plain := plainLetters(word); plain != "" && len(words) < maxWords {
			words = append(words, plain)
		}
	}
	return words
}

// runs returns the distinct skeletons of all runs of consecutive words, each without a leading article.
func runs(words []string) (all []string) {
	for from := range words {
		for to := from + 1; to <= len(words); to++ {
			all = append(all, withoutArticle(ligatures.Replace(strings.Join(words[from:to], ""))))
		}
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// domainRuns returns the runs of words in a domain, except those that its public suffix has too. They
// spell out no registrable domain, and would put most of an index under one key.
func domainRuns(domain string) []string {
	suffix, _ := publicsuffix.PublicSuffix(domain)
	common := runs(wordsOf(decoded(suffix)))
	all := runs(wordsOf(decoded(domain)))
	return slices.DeleteFunc(all, func(run string) bool { return slices.Contains(common, run) })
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
	registrable = decoded(registrable)
	label, _, _ = strings.Cut(registrable, ".")
	return Skeleton(label), withoutArticle(Skeleton(registrable))
}

// decoded returns a domain without punycode, or unchanged if that is malformed.
func decoded(domain string) string {
	if text, err := idna.Punycode.ToUnicode(domain); err == nil {
		return text
	}
	return domain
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
