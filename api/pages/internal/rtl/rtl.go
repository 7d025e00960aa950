// Package rtl prepares right-to-left text for a drawer that only places one glyph after another, from
// left to right. It covers what a link preview needs: Arabic letters are joined through Unicode's
// presentation forms, and Latin words and numbers keep their own order. Vowel marks are left out.
package rtl

import (
	"slices"
	"strings"
	"sync"
	"unicode"

	"golang.org/x/text/unicode/bidi"
	"golang.org/x/text/unicode/norm"

	"mirnode/internal/base/lazyregexp"
)

const leftToRight = `[\p{Latin}\p{Greek}\p{Cyrillic}\p{Nd}]`

// unit matches a run of left-to-right text, which ends at an isolate, or else a single character.
var unit = lazyregexp.New(`(?s)` + leftToRight + `(?:[^\p{Arabic}\p{Hebrew}\p{Cf}،()«»]*` + leftToRight + `)?|.`)

// Words splits a right-to-left text after its spaces, except within a run of left-to-right text. The
// words are in reading order, so the first belongs on the right. Their characters are in drawing order.
func Words(text string) []string {
	words := []string{""}
	for _, next := range unit.FindAllString(join(text), -1) {
		last := len(words) - 1
		words[last] = drawn(next) + words[last]
		if next == " " {
			words = append(words, "")
		}
	}
	return words
}

// drawn mirrors a bracket or a quotation mark, and drops an invisible character.
func drawn(unit string) string {
	switch characters := []rune(unit); {
	case len(characters) > 1:
		return unit
	case unicode.Is(unicode.Cf, characters[0]):
		return ""
	case unit == "«":
		return "»"
	case unit == "»":
		return "«"
	}
	return bidi.ReverseString(unit)
}

// A letter's forms are in this order. One that never joins the next letter has only the first two.
const (
	isolated = iota
	final
	initial
	medial
)

// forms has the presentation forms of each letter, and of the ligatures of lam and alef.
var forms = sync.OnceValue(func() map[string][]rune {
	all := map[string][]rune{}
	for _, block := range [][2]rune{{0xfb50, 0xfbb1}, {0xfbfc, 0xfbff}, {0xfe80, 0xfefc}} {
		for form := block[0]; form <= block[1]; form++ {
			letter := norm.NFKC.String(string(form))
			all[letter] = append(all[letter], form)
		}
	}
	const tatweel = 'ـ' // a stroke that joins on both sides
	all[string(tatweel)] = slices.Repeat([]rune{tatweel}, medial+1)
	return all
})

// join replaces each Arabic letter with the form that fits its neighbours.
func join(text string) string {
	letters := formsOf(text)
	joinsNext := func(i int) bool {
		return i >= 0 && i+1 < len(letters) && len(letters[i]) > medial && len(letters[i+1]) > final
	}
	var joined strings.Builder
	for i, letter := range letters {
		form := isolated
		switch {
		case joinsNext(i-1) && joinsNext(i):
			form = medial
		case joinsNext(i - 1):
			form = final
		case joinsNext(i):
			form = initial
		}
		joined.WriteRune(letter[form])
	}
	return joined.String()
}

// formsOf returns the forms of each letter or ligature in a text. Any other character has one form.
func formsOf(text string) (letters [][]rune) {
	rest := slices.DeleteFunc([]rune(norm.NFC.String(text)), func(r rune) bool { return unicode.Is(unicode.Mn, r) })
	for len(rest) > 0 {
		length := 1
		if len(rest) > 1 && forms()[string(rest[:2])] != nil {
			length = 2
		}
		letter, isArabic := forms()[string(rest[:length])]
		if !isArabic {
			letter = rest[:1]
		}
		letters = append(letters, letter)
		rest = rest[length:]
	}
	return letters
}
