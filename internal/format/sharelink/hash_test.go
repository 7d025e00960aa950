package sharelink_test

import (
	"strings"
	"testing"

	"mirnode/internal/format/sharelink"
)

func TestEndsLikeFileName(t *testing.T) {
	for text, want := range map[string]bool{
		"claim_00 (1).zip":                          true,
		"my.downloads/claim_00 - Copy.JSON":         true,
		"00ff@2x.png":                               true,
		`"claim_00.zip"`:                            true,
		`claim_00, or ask "help@shop.example"`:      false,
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

func TestIsChecksumLine(t *testing.T) {
	hash := strings.Repeat("0f", 32)
	for text, want := range map[string]bool{
		hash + "  lab.txt":                               true,
		"9," + hash + ",/home/ana/lab.txt":               true,
		"$ shasum -a 256 lab.txt\n" + hash + "  lab.txt": true,
		"Checksum: " + hash + " lab.txt":                 true,
		"Hash : " + hash + "\nPath : C:\\ana\\lab.txt":   true,
		hash + ".jpg":                    false,
		hash + " (1).jpg":                false,
		"Copy of " + hash + " (1).jpg":   false,
		"claim_" + hash + " - Copy.json": false,
	} {
		if got := sharelink.IsChecksumLine(text); got != want {
			t.Errorf("IsChecksumLine(%q) = %v, want %v", text, got, want)
		}
	}
}
