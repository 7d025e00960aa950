package protocol_test

import (
	"bytes"
	"crypto/ed25519"
	"testing"
	"time"

	"mirnode/protocol"
)

func FuzzParseDecision(f *testing.F) {
	key, now := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize)), time.Unix(1_800_000_000, 0)
	signed, err := protocol.DecisionDraft{
		Node: "Node.test", Network: "production", Topic: "block", Action: "purge", Target: "spam.test",
		Reason: `It sends "spam".`, DecidedAt: now, Issued: now,
	}.Sign(key)
	if err != nil {
		f.Fatal(err)
	}
	if !ed25519.Verify(key.Public().(ed25519.PublicKey), signed.Canonical(), signed.Signature()) {
		f.Fatal("the signature does not cover the canonical form")
	}
	f.Add(signed.Raw())
	f.Fuzz(func(t *testing.T, data []byte) {
		if d, err := protocol.ParseDecision(data); err == nil && !bytes.Equal(d.Raw(), bytes.TrimSpace(data)) {
			t.Errorf("%q is a second encoding of %q", data, d.Raw())
		}
	})
}
