package store

import (
	"bytes"
	"fmt"
	"strings"
	"testing"

	"mirnode/protocol"
	"mirnode/store/internal/envelope"
	"mirnode/store/internal/indexkey"
)

const claimText = `{"mir":1,"type":"mir.account.created","domain":"Shop.Example","subject":"%s","timestamp":"2026-02-16T15:30:00.5+01:00",` +
	`"metadata":{"a":[1,{"b":null}]},"keyFingerprint":"%s","sig":"%s"}`

func parse(t testing.TB, text string) *protocol.Claim {
	t.Helper()
	c, err := protocol.ParseClaim(fmt.Appendf(nil, text, strings.Repeat("ab", 32), strings.Repeat("cd", 32), strings.Repeat("A", 86)))
	if err != nil {
		t.Fatal(err)
	}
	return c
}

// A claim that spells what is indexed with escapes is parsed where others are cut out, to the same
// end.
func TestEscapedTextsAreIndexedAlike(t *testing.T) {
	plain, escaped := parse(t, claimText), parse(t, strings.NewReplacer("Shop", `\u0053hop`, "mir.account", `mir\u002eaccount`).Replace(claimText))
	hasher := indexkey.NewHasher([16]byte{1})
	for _, c := range []*protocol.Claim{plain, escaped} {
		made, err := (&Store{indexKeys: hasher}).item(c, Provenance{})
		if err != nil {
			t.Fatal(err)
		}
		envelope.Seal(1, made.envelope)
		r, err := envelope.Decode(1, made.envelope, true)
		if err != nil || !bytes.Equal(r.Raw, c.Raw()) || !r.ClaimedAt.Equal(c.Time()) {
			t.Errorf("decoded %+v, %v", r, err)
		}
		if got, err := (&Store{indexKeys: hasher}).indexKeysOf(&r); err != nil || got != hasher.OfClaim(plain) {
			t.Errorf("the keys are %v, want %v (%v)", got, hasher.OfClaim(plain), err)
		}
	}
}
