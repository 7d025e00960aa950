package assertions_test

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"strings"
	"testing"
	"time"

	"mirnode/client"
	"mirnode/protocol"
	"mirnode/store"
	"mirnode/translog"
)

// TestSeenAt mirrors another home's log, whose entries have older times.
func TestSeenAt(t *testing.T) {
	for _, c := range []struct {
		name string
		ago  time.Duration // the age that the home states
		seen string
	}{
		{"now", 0, ""},
		{"a day ago", 24 * time.Hour, ""},
		{"more than a day ago", 24*time.Hour + time.Millisecond, `"seenAt":"` + millis(noon) + `"`},
		{"years ago", 11 * 365 * 24 * time.Hour, `"seenAt":"` + millis(noon) + `"`},
	} {
		t.Run(c.name, func(t *testing.T) {
			h := newTestHome(t)
			stated := h.clock.Now().Add(-c.ago)
			answer := h.mirrored(stated)
			if !strings.Contains(answer, `"createdAt":"`+millis(stated)+`"`) ||
				strings.Contains(answer, "seenAt") != (c.seen != "") || !strings.Contains(answer, c.seen) {
				t.Errorf("answer %s", answer)
			}
		})
	}
}

// mirrored adds an assertion from another home's log, ingested at the stated time, and returns the
// answer to a look-up.
func (h *testHome) mirrored(stated time.Time) string {
	h.t.Helper()
	other := protocol.Origin{Domain: "other.test", Network: protocol.Development, Epoch: 1}
	home := ed25519.NewKeyFromSeed(bytes.Repeat([]byte{5}, ed25519.SeedSize))
	signer := newEd25519(h.t, 77)
	key := signer.key
	key.Created = stated
	record, err := protocol.IssuerDraft{
		Home: other.Domain, Network: other.Network, Nonce: strings.Repeat("0", 32), Name: "Old",
		Status: protocol.IssuerUnverified,
		Keys:   []protocol.IssuerKey{key}, Sequence: 1, Issued: stated,
	}.Sign(home)
	must(h.t, err)
	p := &protocol.AssertionPayload{
		Artifact: artifact(0), Type: protocol.IssuedBy, IssuerID: record.ID, Timestamp: millis(stated),
	}
	a, err := protocol.NewAssertion(p.Encode(), key.Fingerprint, signer.sign(p.Encode()), nil)
	must(h.t, err)
	entries := []protocol.Entry{protocol.NewEntry(record, stated), protocol.NewEntry(a, stated)}
	grown := translog.Grow(translog.Frontier{}, translog.PartialTiles{},
		[]translog.Hash{translog.LeafHash(entries[0].Canonical()), translog.LeafHash(entries[1].Canonical())})
	log, err := translog.NewSigner(other.String(), home)
	must(h.t, err)
	checkpoint, err := translog.SignCheckpoint(log, 2, grown.Root())
	must(h.t, err)
	ctx := context.Background()
	must(h.t, h.store.OpenMirror(ctx, other))
	must(h.t, h.store.AppendEntries(ctx, other.String(), 0, entries, grown.Root(), &checkpoint))
	must(h.t, h.store.Process(ctx, other.String(), 0, []store.Outcome{{Index: 0, State: store.Held, Record: record},
		{Index: 1, State: store.Held, Record: a}}))
	answer, err := h.service.AppendLookup(ctx, nil, artifact(0), client.Filter{}, "")
	must(h.t, err)
	return string(answer)
}
