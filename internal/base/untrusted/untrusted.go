// Package untrusted prepares text from outside for error messages, reports and logs, so that it stays
// short and cannot act on a terminal. It also has the rule for the characters that names may contain.
package untrusted

import (
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Cut returns at most so many bytes of a text, and marks the cut. It cuts between characters.
func Cut(s string, most int) string {
	if len(s) <= most {
		return s
	}
	return strings.ToValidUTF8(s[:most], "") + "…"
}

// Printable is Cut with "?" for each character that cannot be printed, in valid UTF-8.
func Printable(s string, most int) string {
	return strings.Map(func(r rune) rune {
		if !strconv.IsPrint(r) {
			return '?'
		}
		return r
	}, Cut(s, most))
}

// Quote returns at most 80 bytes of a text in double quotes, with escapes for all but printable ASCII.
func Quote(s string) string {
	const most = 80
	if len(s) > most {
		s = s[:most] + "..."
	}
	return strconv.QuoteToASCII(s)
}

// IsPlain reports whether a text is valid UTF-8 without control characters, line separators and
// bidirectional controls. It allows invisible characters, so use [IsName] for names.
func IsPlain(s string) bool { return utf8.ValidString(s) && !strings.ContainsFunc(s, isControl) }

func isControl(r rune) bool {
	return unicode.IsControl(r) || unicode.In(r, unicode.Bidi_Control, unicode.Zl, unicode.Zp)
}
