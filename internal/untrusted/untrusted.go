// Package untrusted prepares text from outside for error messages, reports and logs, so that it stays
// short and cannot act on a terminal.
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
// bidirectional controls. It allows the joiners that some scripts and emoji need.
func IsPlain(s string) bool { return utf8.ValidString(s) && !strings.ContainsFunc(s, isControl) }

// Name returns a stored name for display, with U+FFFD for each character that [IsPlain] refuses.
func Name(s string) string {
	return strings.Map(func(r rune) rune {
		if isControl(r) {
			return utf8.RuneError
		}
		return r
	}, s)
}

func isControl(r rune) bool {
	return unicode.IsControl(r) || unicode.In(r, unicode.Bidi_Control, unicode.Zl, unicode.Zp)
}
