package protocol_test

import (
	"bytes"
	"crypto/ed25519"
	"testing"
	"time"

	"mirnode/protocol"
)

func FuzzDomainSighting(f *testing.F) {
	key := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	at := time.Date(2026, 3, 2, 9, 0, 0, 0, time.UTC)
	draft := protocol.DomainSightingDraft{
		Observer: "node.test", Network: protocol.Development, IssuerID: protocol.IssuerID("home.test", "1"),
		Domain: "herald.test", Since: at, Until: at.Add(time.Hour), Issued: at.Add(time.Hour),
	}
	seed, err := draft.Sign(key)
	if err != nil {
		f.Fatal(err)
	}
	f.Add(seed.Raw())
	f.Add(bytes.Replace(seed.Raw(), []byte(`"until":"2026`), []byte(`"until":"2036`), 1))
	f.Fuzz(func(t *testing.T, data []byte) {
		s, err := protocol.ParseDomainSighting(data)
		if err == nil && (s.Until.Before(s.Since) || s.Until.After(s.Issued) || !protocol.IsIssuerID(s.IssuerID)) {
			t.Errorf("%q was accepted", data)
		}
	})
}
