package untrusted_test

import (
	"testing"

	"mirnode/internal/base/untrusted"
)

func TestNameRevealsInvisibleCharacters(t *testing.T) {
	for stored, want := range map[string]string{
		"Daily\u200b News": "Daily\ufffd News", "\u3164": "\ufffd", "Ne\u200dws": "Ne\ufffdws",
		"a\u202eb\n": "a\ufffdb\ufffd", "\xff": "\ufffd", "می\u200cخواهم": "می\u200cخواهم", "": "",
	} {
		if got := untrusted.Name(stored); got != want {
			t.Errorf("%+q is shown as %+q, want %+q", stored, got, want)
		}
	}
}
