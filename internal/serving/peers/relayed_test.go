package peers_test

import (
	"crypto/ed25519"
	"fmt"
	"testing"

	"mirnode/internal/serving/peers"
	"mirnode/protocol"
)

func transitive(o *peers.Options) { o.Admission = peers.Transitive }

func (w *world) relayedLog(domain string) peers.RelayedLog {
	return peers.RelayedLog{
		Origin: protocol.Origin{Domain: domain, Network: protocol.Development, Epoch: 1},
		Key:    w.key(domain).Public().(ed25519.PublicKey), Via: "node2.test",
	}
}

// TestRelayedLogs checks when a stored relayed log is followed. Its node is never a peer, so it counts
// in no quorum, and it can be reached only while its log is followed.
func TestRelayedLogs(t *testing.T) {
	w := newWorld()
	w.publish("far.test")
	w.serve("far.test", w.descriptor(t, "far.test", 1))
	log := w.relayedLog("far.test")
	if err := w.registry(t, transitive).Relay(t.Context(), log); err != nil {
		t.Fatal(err)
	}
	for name, c := range map[string]struct {
		change   func(*peers.Options)
		followed bool
	}{
		"after a restart":   {func(*peers.Options) {}, true},
		"with an allowlist": {func(o *peers.Options) { o.Admission = peers.Allowlist }, false},
		"blocked":           {func(o *peers.Options) { o.Block = []string{"far.test"} }, false},
		"revoked":           {func(o *peers.Options) { o.Revoked = func(string, string) bool { return true } }, false},
	} {
		r := w.registry(t, func(o *peers.Options) { transitive(o); c.change(o) })
		_, hasKey := r.OriginKey(log.Origin.String())
		_, hasHash := r.OriginByHash(log.Origin.Hash())
		if hasKey != c.followed || hasHash != c.followed || (len(r.Relayed()) == 1) != c.followed {
			t.Errorf("%s: key %v, hash %v, list %v; want followed: %v", name, hasKey, hasHash, r.Relayed(), c.followed)
		}
		if node, err := r.NodeOf(t.Context(), "far.test"); (err == nil) != c.followed || node.Configured {
			t.Errorf("%s: NodeOf returned %+v and %v, want a node: %v", name, node, err, c.followed)
		}
		if err := r.Observe(t.Context(), w.descriptor(t, "far.test", 1), "test"); err == nil || len(r.Admitted()) > 0 {
			t.Errorf("%s: its node has become a peer", name)
		}
	}
}

func TestOnlyItsOwnDescriptorLeadsToARelayedLogsNode(t *testing.T) {
	w := newWorld()
	w.publish("far.test", "other.test")
	r := w.registry(t, transitive)
	for domain, describes := range map[string]string{"far.test": "other.test", "unpublished.test": "unpublished.test"} {
		w.serve(domain, w.descriptor(t, describes, 1))
		if err := r.Relay(t.Context(), w.relayedLog(domain)); err != nil {
			t.Fatal(err)
		}
		if node, err := r.NodeOf(t.Context(), domain); err == nil {
			t.Errorf("NodeOf(%s) returned %s, want an error", domain, node.URL)
		}
	}
}

func TestStrangersCannotCrowdOutRelayedLogs(t *testing.T) {
	w := newWorld()
	r := w.registry(t, func(o *peers.Options) { transitive(o); o.Max = 16 })
	fill := func(format string, stranger bool) (n int) {
		for ; n < 100 && r.RoomToRelay(fmt.Sprintf(format, n), stranger) == nil; n++ {
			domain := fmt.Sprintf(format, n)
			w.publish(domain)
			if err := r.Relay(t.Context(), w.relayedLog(domain)); err != nil {
				t.Fatal(err)
			}
		}
		return n
	}
	got := [3]int{fill("n%d.cheap.test", true), fill("cheap%d.test", true), fill("named%d.test", false)}
	if got != [3]int{4, 4, 8} {
		t.Errorf("subdomains, strangers and named nodes got %v places", got)
	}
}
