package planner_test

import (
	"testing"
	"time"

	"mirnode/gossip/planner"
)

// TestARelayedLogIsPulledFromItsHolder: the peer that relays a log may lack its newest entries, and a
// pull of the log does not hold up that peer's own.
func TestARelayedLogIsPulledFromItsHolder(t *testing.T) {
	p, infos := newHarness(t, planner.Options{}, "ab"), infosOf("ab")
	infos[1].Relayed = []planner.OriginID{originOf('x')}
	p.SetPeers(p.now, infos)
	infos[0].Relayed, infos[1].Relayed = infos[1].Relayed, nil // it moves from b to a
	p.SetPeers(p.now, infos)
	p.pass(time.Second)
	for _, hint := range []struct {
		from planner.PeerID
		log  rune
	}{{"b", 'x'}, {"a", 'a'}} {
		p.Hinted(p.now, hint.from, hintOf(hint.log, 5))
		pulls := only[planner.Pull](p.pass(time.Second))
		if len(pulls) != 1 || pulls[0].Peer != hint.from || pulls[0].Origin != originOf(hint.log) {
			t.Errorf("a hint of %s about %c leads to %+v", hint.from, hint.log, pulls)
		}
	}
}
