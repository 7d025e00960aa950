package misplaced_test

import (
	"strings"
	"testing"

	"mirnode/internal/format/misplaced"
)

// Anybody who has an issuer can make a node look these names up.
func TestPlacesAreFewAndNeverTheRightName(t *testing.T) {
	for _, domain := range []string{"shop.test", "a.shop.co.uk", strings.Repeat("a.", 50) + "test", strings.Repeat("a.", 118) + "test"} {
		for _, label := range []string{misplaced.KeyLabel, misplaced.VerifyLabel} {
			places := misplaced.Places(label, domain)
			if len(places) == 0 || len(places) > 10 {
				t.Errorf("Places(%s, %s) has %d names, want 1 to 10", label, domain, len(places))
			}
			for _, place := range places {
				if place.Name == label+domain || len(place.Name) > 253 {
					t.Errorf("Places(%s, %s) has %s, want only wrong names that DNS can hold", label, domain, place.Name)
				}
			}
		}
	}
}
