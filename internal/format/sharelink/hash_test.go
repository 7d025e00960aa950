package sharelink_test

import (
	"testing"

	"mirnode/internal/format/sharelink"
)

func TestEndsLikeFileName(t *testing.T) {
	for text, want := range map[string]bool{
		"claim_00 (1).zip":                          true,
		"my.downloads/claim_00 - Copy.JSON":         true,
		"00ff@2x.png":                               true,
		"claim_00":                                  false,
		"claim_00, or ask help@shop.example":        false,
		"node.test/a/00ff?domain=news.test":         false,
		"HTTPS://node.test/a/00ff?domain=news.test": false,
	} {
		if got := sharelink.EndsLikeFileName(text); got != want {
			t.Errorf("EndsLikeFileName(%q) = %v, want %v", text, got, want)
		}
	}
}
