package cli

import (
	"fmt"
	"io"
	"os"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/term"
)

// Paint colours text for a terminal. The zero value returns text unchanged.
type Paint struct{ On bool }

// envNoColour turns colours off (no-color.org).
const envNoColour = "NO_COLOR"

// NewPaint colours only output to a terminal that supports it, unless the user turned colours off.
func NewPaint(out io.Writer) Paint {
	_, on := Terminal(out)
	return Paint{On: on && os.Getenv(envNoColour) == "" && os.Getenv("TERM") != "dumb"}
}

// Terminal reports whether a stream is a terminal, and returns its file descriptor.
func Terminal(stream any) (descriptor int, on bool) {
	if output, ok := stream.(*checkedOutput); ok {
		stream = output.stream
	}
	file, ok := stream.(*os.File)
	if !ok {
		return 0, false
	}
	return int(file.Fd()), term.IsTerminal(int(file.Fd()))
}

func (p Paint) code(code, text string) string {
	if !p.On {
		return text
	}
	return "\x1b[" + code + "m" + text + "\x1b[0m"
}

// Bold returns text in bold type.
func (p Paint) Bold(text string) string { return p.code("1", text) }

// Dim returns text dimmed.
func (p Paint) Dim(text string) string { return p.code("2", text) }

// Red returns text in red.
func (p Paint) Red(text string) string { return p.code("31", text) }

// Green returns text in green.
func (p Paint) Green(text string) string { return p.code("32", text) }

// Yellow returns text in yellow.
func (p Paint) Yellow(text string) string { return p.code("33", text) }

// Printable makes text from other people safe for a terminal and keeps it on one line. Control
// characters, which can move the cursor or start escape sequences, and bidirectional controls
// become \u and four hex digits, as in JSON. Invalid UTF-8 becomes U+FFFD. All text that the
// program did not write itself must pass through Printable before it is shown.
func Printable(text string) string {
	if strings.IndexFunc(text, dangerous) < 0 && utf8.ValidString(text) {
		return text
	}
	var b strings.Builder
	for _, r := range text {
		if dangerous(r) {
			fmt.Fprintf(&b, "\\u%04x", r)
		} else {
			b.WriteRune(r)
		}
	}
	return b.String()
}

// dangerous reports characters that control a terminal instead of being shown: C0 and C1 controls,
// line and paragraph separators, and bidirectional controls (Unicode Standard Annex #9). All are
// below U+10000.
func dangerous(r rune) bool {
	return unicode.IsControl(r) || unicode.Is(unicode.Bidi_Control, r) || r == '\u2028' || r == '\u2029'
}
