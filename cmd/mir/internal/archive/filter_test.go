package archive

import "testing"

func TestOnePatternCoversAnother(t *testing.T) {
	for _, c := range []struct {
		outer, inner string
		want         bool
	}{
		{"drafts", "Drafts/", true}, {"draft*", "drafts", true}, {"drafts", "/drafts", true}, {"2024", "2024/may", true},
		{"*.jpg", "2024/*.jpg", true}, {"*.{jpg,png}", "*.jpg", true}, {"2024/**/raw", "./2024/**/raw", true},
		{"draft", "drafts", false}, {"drafts,raw", "drafts", false}, {"/drafts", "drafts", false}, {"drafts", "draft*", false},
		{"a?", "a*", false}, {"a/*/b", "a/**/b", false}, {"*.jpg", "*.{jpg,png}", false}, {"2024/may", "2024", false},
	} {
		if got := coversPattern(c.outer, c.inner); got != c.want {
			t.Errorf("coversPattern(%q, %q) = %t, want %t", c.outer, c.inner, got, c.want)
		}
	}
}
