package mirror_test

import (
	"testing"
	"testing/synctest"
	"time"

	"mirnode/protocol"
)

// confirms makes the node log which keys of its roster it sees now. With a key, it first lists that
// one of old.test as its last number.
func (n *node) confirms(key string, seen ...bool) *protocol.Confirmation {
	n.t.Helper()
	draft := protocol.ConfirmationDraft{Log: n.origin, Roster: start, SeenAt: n.clock.Now(), Seen: seen}
	if key != "" {
		draft.First, draft.Keys = len(seen)-1, []protocol.ObservationDraft{{
			Domain: "old.test", FirstSeen: start,
			Key: protocol.DomainKey{Public: public(key), Channels: []protocol.Channel{protocol.DNS}},
		}}
	}
	c, err := draft.Sign(n.key)
	if err != nil {
		n.t.Fatal(err)
	}
	n.logs(c)
	return c
}

func TestConfirmationsMakeAQuorumForTheKeysThatTheyNumber(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t)
		one, two := w.node("node1.test"), w.node("node2.test")
		for _, n := range []*node{one, two} {
			n.confirms("kept", true)
			n.confirms("dropped", true, true)
		}
		w.clock.move(30 * 24 * time.Hour)
		one.confirms("", true, true)
		two.confirms("", true, false)
		kept, dropped := datedClaim(t, "kept", start), datedClaim(t, "dropped", start)
		one.takes(kept, dropped)

		late := w.judgingNode("late.test")
		late.pullsAll(one, two)
		w.clock.move(time.Hour)
		late.retry()
		late.holds(kept)
		late.lacks(dropped)
		if first := late.facts(kept).Key.FirstSeenAt; !first.Equal(start) {
			t.Errorf("the key was first seen at %v, want %v", first, start)
		}
	})
}

func TestAQuorumOfConfirmationsVoidsAWithdrawal(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t)
		one, two, mistaken := w.node("node1.test"), w.node("node2.test"), w.node("node3.test")
		one.confirms("old", true)
		two.confirms("old", true)
		w.clock.move(time.Hour)
		mistaken.misses("old", start)
		reader := w.judgingNode("reader.test")
		reader.pullsAll(one, two, mistaken)
		history := reader.restarted()
		for _, n := range []*node{one, two, nil} {
			at, err := history.WithdrawnAt(t.Context(), "old.test", protocol.Fingerprint(public("old")))
			if err != nil || at.IsZero() != (n == nil) {
				t.Fatalf("the key is withdrawn since %v (%v), want it withdrawn until both have confirmed it", at, err)
			}
			if n != nil {
				w.clock.move(time.Hour)
				confirmation := n.confirms("", true)
				reader.pullsAll(n)
				history.Learned(confirmation)
			}
		}
	})
}
