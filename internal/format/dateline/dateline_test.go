package dateline_test

import (
	"testing"

	"mirnode/internal/format/dateline"
)

func TestInherit(t *testing.T) {
	const dated = "Published on 14 March 2013 in “The “new” pier. It reopens”."
	for _, c := range []struct{ words, old, want string }{
		{"By our staff.", dated + " Ours.", dated + " By our staff."},
		{"By our staff.", "Ours. Published on 4 May 2013, at noon", "Published on 4 May 2013. By our staff."},
		{"Published on 1 May 2012.", dated, "Published on 1 May 2012."},
		{"By our staff.", "Ours.", "By our staff."},
		{"", dated, ""},
	} {
		if got := dateline.Inherit(c.words, c.old); got != c.want {
			t.Errorf("Inherit(%q, %q) = %q, want %q", c.words, c.old, got, c.want)
		}
	}
}
