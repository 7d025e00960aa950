package rtl_test

import (
	"slices"
	"testing"

	"mirnode/api/pages/internal/rtl"
)

func TestWords(t *testing.T) {
	for text, want := range map[string][]string{
		"ليس":             {"\ufeb2\ufef4\ufedf"}, // final, medial and initial
		"سلام":            {"\ufee1\ufefc\ufeb3"}, // nothing joins the ligature's left side
		"لَه ء":           {" \ufeea\ufedf", "\ufe80"},
		"و (The Herald).": {" \ufeed", ".(The Herald)"},
		"«\u2066a\u2069» \u20660:05–0:07\u2069": {" «a»", "0:05–0:07"},
	} {
		if got := rtl.Words(text); !slices.Equal(got, want) {
			t.Errorf("Words(%q) = %+q, want %+q", text, got, want)
		}
	}
}
