package erasure_test

import (
	"crypto/ed25519"
	"testing"
	"time"

	"mirnode/client"
	"mirnode/protocol"
)

// TestWhenARevokedKeysRequestCounts has a node apply nothing between a request and the end of its key.
func TestWhenARevokedKeysRequestCounts(t *testing.T) {
	const delay = 24 * time.Hour
	for name, c := range map[string]struct {
		revoked, stolen time.Duration // after the request
		linked, erased  bool
	}{
		"the theft came later":             {delay + time.Millisecond, time.Hour, true, true},
		"it is revoked as the delay ends":  {delay, time.Hour, true, false},
		"the theft began with the request": {2 * delay, 0, true, false},
		"the notice does not count":        {2 * delay, time.Hour, false, false},
	} {
		t.Run(name, func(t *testing.T) {
			n := newNode(t, delay)
			claim := n.holds(shop, "old", anna)
			n.asks(shop, "old", "", claim)
			since := n.now().Add(c.stolen)
			n.pass(c.revoked)
			if c.linked {
				n.declares(protocol.KeySuccessionDraft{Domain: shop, Network: network, Issued: n.now()}.Sign(key("old"), key("new")))
			}
			n.declares(protocol.NewKeyRevocation(shop, network, key("old")))
			n.expect(false, claim)
			n.declares(protocol.KeyCompromiseDraft{
				Domain: shop, Network: network, Compromised: claim.KeyFingerprint, Since: since, Issued: n.now(),
			}.Sign(key("new")))
			n.restart()
			n.expect(c.erased, claim)
		})
	}
}

// The node's key source still has the key here, as a cache would.
func TestARequestAfterItsKeysRemovalIsCancelled(t *testing.T) {
	n := newNode(t, time.Hour)
	early, late := n.holds(shop, "old", anna), n.holds(shop, "old", ben)
	n.asks(shop, "old", "", early)
	gone, err := protocol.ObservationDraft{
		Observer: home, Network: network, Domain: shop, FirstSeen: n.now(), LastSeen: n.now(), Gone: true,
		Key: protocol.DomainKey{Public: key("old").Public().(ed25519.PublicKey), Channels: []protocol.Channel{protocol.DNS}},
	}.Sign(key("node"))
	n.must(err)
	_, err = n.store.AppendStatement(t.Context(), gone)
	n.must(err)
	n.pass(time.Minute)
	request := n.asks(shop, "old", "", late)
	n.pass(time.Hour)
	n.expect(true, early)
	n.expect(false, late)
	n.reports(request, client.ErasureCancelled, 0, 0)
}
