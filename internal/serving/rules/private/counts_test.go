package private_test

import (
	"context"
	"crypto/ed25519"
	"strings"
	"testing"

	"mirnode/internal/serving/rules/private"
	"mirnode/protocol"
	"mirnode/store"
	"mirnode/translog"
)

// asked is a public counter that remembers the subjects, as a peer of a partial node could.
type asked map[string]bool

func (a asked) Counts(_ context.Context, subject string) (store.Counts, error) {
	a[subject] = true
	return store.Counts{}, nil
}

func TestCountingDoesNotPassOnPrivateSubjects(t *testing.T) {
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	key := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	origin := protocol.Origin{Domain: "node.example", Network: protocol.Development, Epoch: 1}
	signer, err := translog.NewSigner(origin.String(), key)
	must(err)
	s, err := store.Open(t.TempDir(), store.Options{Log: &store.LogOptions{Origin: origin, Signer: signer}})
	must(err)
	t.Cleanup(func() { must(s.Close()) })
	hidden, other := strings.Repeat("a", 64), strings.Repeat("b", 64)
	claimOf := func(domain string) *protocol.Claim {
		draft := protocol.Draft{Type: "mir.account.created", Domain: domain, Subject: hidden, Timestamp: "2026-01-02T03:04:05Z"}
		claim, err := draft.Sign(key)
		must(err)
		return claim
	}
	_, err = s.AppendPrivate(t.Context(), "shop", nil, []store.ClaimToAppend{{Claim: claimOf("shop.example")}})
	must(err)
	_, err = s.AppendClaim(t.Context(), claimOf("stranger.example"), store.Provenance{})
	must(err)

	peer := asked{}
	counter := (&private.Events{Store: s}).Counter(peer)
	counts, err := counter.Counts(t.Context(), hidden)
	if must(err); counts.Owner != "shop.example" || len(counts.Counts) != 2 {
		t.Errorf("a private event and a stranger's public claim: %+v", counts)
	}
	_, err = counter.Counts(t.Context(), other)
	if must(err); peer[hidden] || !peer[other] {
		t.Errorf("the public counter was asked about %v", peer)
	}
}
