package untrusted_test

import (
	"strings"
	"testing"

	"mirnode/internal/base/untrusted"
)

func TestCut(t *testing.T) {
	for text, want := range map[string]string{"": "", "four": "four", "fives": "five…", "sumé!": "sum…", "\x1b[2J": "\x1b[2J"} {
		if got := untrusted.Cut(text, 4); got != want {
			t.Errorf("%q: %q, want %q", text, got, want)
		}
	}
}

func TestPrintable(t *testing.T) {
	for text, want := range map[string]string{"é ok": "é ok", "a\nb\x1b[0m": "a?b?[0…", "a\u202eb": "a?b", "\xff!": "\ufffd!"} {
		if got := untrusted.Printable(text, 6); got != want {
			t.Errorf("%q: %q, want %q", text, got, want)
		}
	}
}

func TestQuote(t *testing.T) {
	long := strings.Repeat("x", 81)
	for text, want := range map[string]string{"a\"é\n": `"a\"\u00e9\n"`, "\xff": `"\xff"`, long: `"` + long[:80] + `..."`} {
		if got := untrusted.Quote(text); got != want {
			t.Errorf("%q: %s, want %s", text, got, want)
		}
	}
}
