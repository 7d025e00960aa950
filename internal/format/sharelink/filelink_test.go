package sharelink_test

import (
	"strings"
	"testing"

	"mirnode/internal/format/sharelink"
)

func TestLinkedHash(t *testing.T) {
	hash := strings.Repeat("8742fc5d", 8)
	link := "https://node.test/a/" + hash
	for text, want := range map[string]string{
		link:           hash,
		link + " fake": hash,
		"> " + link[:50] + "\r\n> " + link[50:] + " faced": hash,
		"_" + link + "_": hash,
		"https://mail.test/v3/__" + link + "__;!!AbC!xyz$": hash,
		link + "_small.jpg":          "",
		link + ".jpg":                "",
		link + "0":                   "",
		link[:60] + " fake":          "",
		"https://files.test/" + hash: "",
	} {
		if got := sharelink.LinkedHash(text); got != want {
			t.Errorf("LinkedHash(%q) = %q, want %q", text, got, want)
		}
	}
}
