// Package filename tells a file's name from a title that a person has chosen. The name stays at the
// issuer's home, whereas a title is public.
package filename

import (
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"mirnode/internal/base/untrusted"
	"mirnode/protocol"
)

// Clean returns a name as a home stores it. It replaces the characters that a name cannot contain with
// underscores, and shortens a long name in the middle, which keeps the extension.
func Clean(name string) string {
	const most = protocol.MaxFilename
	runes := []rune(strings.Map(func(r rune) rune {
		if isForbidden(r) {
			return '_'
		}
		return r
	}, name))
	if len(runes) > most {
		end := most / 3
		runes = slices.Concat(runes[:most-end-1], []rune("…"), runes[len(runes)-end:])
	}
	if name = string(runes); untrusted.ChangesDirection(name) { // it has joiners where no script needs them
		return strings.NewReplacer("\u200c", "_", "\u200d", "_").Replace(name)
	}
	return name
}

func isForbidden(r rune) bool {
	return unicode.IsControl(r) || unicode.Is(unicode.Bidi_Control, r) || r == utf8.RuneError
}

// Words splits the text of a search at white space, and at each character that a stored name may have lost.
// Every word of a file's name is therefore in the stored name, whichever program has cleaned it.
func Words(text string) []string {
	return strings.FieldsFunc(text, func(r rune) bool {
		return unicode.IsSpace(r) || isForbidden(r) || unicode.Is(unicode.Join_Control, r)
	})
}

// comparedLength is how many characters of a title and a name are compared. Programs that fill in
// the title from a long name shorten it, at the end or in the middle, but keep at least this many.
const comparedLength = 100

// Repeats reports whether a title only repeats a file's name, or a shortened form of it. An empty
// name is never repeated.
func Repeats(title, name string) bool {
	return name != "" && beginning(name) == beginning(title)
}

func beginning(text string) string {
	characters := []rune(text)
	return string(characters[:min(len(characters), comparedLength)])
}
