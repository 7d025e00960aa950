package hosted_test

import (
	"crypto/ed25519"
	"fmt"
	"testing"

	"mirnode/internal/base/refusal"
	"mirnode/protocol"
)

func TestNewNamesHaveNoCheckMarksOrInvisibleCharacters(t *testing.T) {
	h := newFakes(t).open(t)
	id, _ := create(t, h, "Le\u00a0Monde\u3000新聞")
	for _, name := range []string{"Herald ✓ Verified", "Herald ✅", "Herald ☑\ufe0f", "Her\u200aald", "Herald\ufffc"} {
		_, _, err := h.Create(t.Context(), name)
		wantKind(t, fmt.Sprintf("creating %+q", name), err, refusal.Invalid)

		// Homes that run an older version still sign such names, and mirrors must take them.
		record := issuerOf(t, h, id).Record
		_, err = protocol.IssuerDraft{
			Home: record.Home, Nonce: record.Nonce, Network: protocol.Development, Name: name,
			Status: protocol.IssuerUnverified, Sequence: 1, Issued: record.Issued,
		}.Sign(ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize)))
		if err != nil {
			t.Errorf("the protocol refuses %+q: %v", name, err)
		}
	}
}
