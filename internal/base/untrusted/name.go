package untrusted

import (
	"unicode"
	"unicode/utf8"
)

// These rules are part of the protocol ("Misleading characters" in docs/spec/protocol.md). All nodes must
// agree on them, because they decide which signed records are valid.

// IsName reports whether a text may be the name of something: it is valid UTF-8, and has no control
// characters, no invisible characters, and none that change the direction of text. Joiners are
// allowed where a script or an emoji needs them. The caller checks the length.
func IsName(s string) bool { return utf8.ValidString(s) && !containsAt(s, misleads) }

// Name returns a stored name for display, with U+FFFD for each character that [IsName] refuses.
func Name(s string) string {
	stored, shown := []rune(s), []rune(s)
	for i := range stored {
		if misleads(stored, i) {
			shown[i] = utf8.RuneError
		}
	}
	return string(shown)
}

// ChangesDirection reports whether a text has a character that changes the direction of the text
// around it (Unicode's Bidi_Control), or a joiner that is neither within a word of a script that
// needs it nor between the parts of an emoji. Both can make one text look like another.
func ChangesDirection(s string) bool { return containsAt(s, changesDirection) }

// containsAt is strings.ContainsFunc for a test that also looks at a character's neighbours.
func containsAt(s string, test func(runes []rune, i int) bool) bool {
	runes := []rune(s)
	for i := range runes {
		if test(runes, i) {
			return true
		}
	}
	return false
}

func misleads(runes []rune, i int) bool {
	return unicode.IsControl(runes[i]) || changesDirection(runes, i) || isInvisible(runes, i)
}

const (
	nonJoiner = '\u200c'
	joiner    = '\u200d'
)

// joiningScripts are the scripts that need joiners within words. In other scripts a joiner only
// hides a difference.
var joiningScripts = []*unicode.RangeTable{
	unicode.Arabic, unicode.Syriac, unicode.Mandaic, unicode.Nko, unicode.Mongolian, unicode.Devanagari,
	unicode.Bengali, unicode.Gurmukhi, unicode.Gujarati, unicode.Oriya, unicode.Tamil, unicode.Telugu,
	unicode.Kannada, unicode.Malayalam, unicode.Sinhala, unicode.Myanmar, unicode.Khmer, unicode.Tibetan,
	unicode.Balinese, unicode.Javanese, unicode.Meetei_Mayek,
}

func changesDirection(runes []rune, i int) bool {
	r := runes[i]
	return unicode.Is(unicode.Bidi_Control, r) ||
		(r == joiner || r == nonJoiner) && !joins(at(runes, i-1), at(runes, i+1))
}

// joins reports whether a joiner may stand between two characters. After a virama, which is a mark,
// it may end the word.
func joins(before, after rune) bool {
	if pictorial(before) && pictorial(after) {
		return true
	}
	return ofJoiningWord(before) && (unicode.IsMark(before) || ofJoiningWord(after))
}

func ofJoiningWord(r rune) bool {
	return (unicode.IsLetter(r) || unicode.IsMark(r)) && unicode.In(r, joiningScripts...)
}

// pictorial reports whether a character is part of an emoji: a pictograph, a skin tone or a
// variation selector.
func pictorial(r rune) bool {
	return unicode.In(r, unicode.So, unicode.Sk) || r == '\ufe0f' || '\U0001f000' <= r && r <= '\U0001faff'
}

// isInvisible reports whether a character is invisible or has no defined appearance: a format
// character, a filler, a variation selector that the character before it does not take, or a private
// character. A reader could not tell a name with such a character from the name without it.
// Unassigned code points are allowed, so that nodes with different Unicode versions agree.
func isInvisible(runes []rune, i int) bool {
	switch r, before := runes[i], at(runes, i-1); {
	case r == joiner || r == nonJoiner: // see changesDirection
		return false
	case unicode.Is(unicode.Variation_Selector, r):
		return !pictorial(before) && !unicode.In(before, unicode.Han, unicode.Mongolian, unicode.Myanmar) ||
			unicode.Is(unicode.Variation_Selector, before)
	case unicode.Is(unicode.Prepended_Concatenation_Mark, r): // visible
		return false
	default:
		return r == '\u2800' ||
			unicode.In(r, unicode.Cf, unicode.Co, unicode.Zl, unicode.Zp, unicode.Other_Default_Ignorable_Code_Point)
	}
}

// at returns the character at an index, 0 if out of range.
func at(runes []rune, i int) rune {
	if i < 0 || i >= len(runes) {
		return 0
	}
	return runes[i]
}
