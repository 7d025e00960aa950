package wire_test

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"strings"
	"testing"

	"mirnode/api/internal/wire"
)

func TestParseArtifact(t *testing.T) {
	lower := fmt.Sprintf("%x", sha256.Sum256([]byte("a picture")))
	for _, test := range []struct {
		name, hash string
		ok         bool
	}{
		{"lower case", lower, true}, {"upper case", strings.ToUpper(lower), true}, {"mixed", strings.ToUpper(lower[:32]) + lower[32:], true},
		{"short", lower[1:], false}, {"long", lower + "0", false}, {"empty", "", false},
		{"past the digits", ":" + lower[1:], false}, {"before the digits", "/" + lower[1:], false},
		{"past f", "g" + lower[1:], false}, {"past F", "G" + lower[1:], false}, {"before a", "`" + lower[1:], false}, {"before A", "@" + lower[1:], false},
		{"high bit", "\xb0" + lower[1:], false}, {"at the end", lower[:63] + "x", false},
	} {
		hash, ok := wire.ParseArtifact(test.hash)
		if ok != test.ok || ok && hex.EncodeToString(hash[:]) != lower {
			t.Errorf("%s: %x, %v", test.name, hash, ok)
		}
	}
}

func TestHashesAndTheirCase(t *testing.T) {
	lower := strings.Repeat("0123456789abcdef", 4)
	for _, text := range []string{lower, strings.ToUpper(lower), lower[:63] + "F", "0123456789A" + lower[11:]} {
		if subject, err := wire.SubjectParameter(text); err != nil || subject != lower {
			t.Errorf("the subject %s became %q, %v", text, subject, err)
		}
		if _, ok := wire.ParseHash(text); ok != (text == lower) {
			t.Errorf("ParseHash(%s) = %v", text, ok)
		}
	}
	for _, text := range []string{"", lower[1:], lower + "0", "g" + lower[1:]} {
		if _, err := wire.SubjectParameter(text); err == nil {
			t.Errorf("%q was taken for a subject", text)
		}
	}
}
