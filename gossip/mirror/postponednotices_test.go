package mirror_test

import (
	"testing"
	"time"

	"mirnode/gossip/mirror"
	"mirnode/internal/testkit/testtier"
	"mirnode/protocol"
)

// fillsNoticeShare logs as many notices as a peer lets wait, about claims that never arrive.
func (n *node) fillsNoticeShare(t *testing.T) {
	for i := range 500 {
		n.logsErasure(claimOf(t, n.domain, n.domain, 1_000+i), n.domain)
	}
}

func TestANoticeWithoutRoomIsPostponed(t *testing.T) {
	testtier.Long(t)
	for _, then := range []string{"the node keeps running", "the node restarts"} {
		runInBubble(t, then, func(t *testing.T) {
			w := newWorld(t)
			shop, holder := w.node("node1.test"), w.node("holder.test")
			dir, origin := t.TempDir(), protocol.Origin{Domain: "node2.test", Network: protocol.Development, Epoch: 1}
			two := w.nodeAt(origin, dir, true)
			late, tooLate := claimOf(t, "node1.test", "node1.test", 1), claimOf(t, "node1.test", "node1.test", 2)
			foreign := claimOf(t, "shop.test", "shop.test", 3)
			shop.fillsNoticeShare(t)
			for _, c := range []*protocol.Claim{late, tooLate, foreign} {
				shop.logsErasure(c, "node1.test")
			}
			two.pull(shop, shop.origin)
			w.clock.move(time.Hour)
			two.retry() // there is still no room
			if then == "the node restarts" {
				if err := two.store.Close(); err != nil {
					t.Fatal(err)
				}
				two = w.nodeAt(origin, dir, true)
			}

			holder.takes(late, foreign)
			two.pull(holder, holder.origin)
			w.clock.move(24 * time.Hour)
			two.retry()
			if !two.erased(late) {
				t.Error("a day after its arrival, the claim of a postponed notice is served, want it erased")
			}
			two.holds(foreign)

			w.clock.move(90 * 24 * time.Hour)
			two.retry()
			for _, space := range []string{"mirror-notices", "resume"} {
				if kept, err := two.store.State(space); err != nil || len(kept) != 0 {
					t.Errorf("after three months, State(%s) has %d values and the error %v, want none", space, len(kept), err)
				}
			}
		})
	}
}

func TestAPostponedNoticeWaitsForTheDelayFromItsArrival(t *testing.T) {
	testtier.Long(t)
	runInBubble(t, "with more than a page of records between two notices", func(t *testing.T) {
		w := newWorld(t)
		shop := w.node("node1.test")
		two := w.node("node2.test", func(o *mirror.Options) { o.ErasureDelay = 36 * time.Hour })
		claims := make([]*protocol.Claim, 1_100)
		for i := range claims {
			claims[i] = claimOf(t, "node1.test", "node1.test", 10_000+i)
		}
		shop.fillsNoticeShare(t)
		shop.logsErasure(claims[0], "node1.test")
		shop.takes(claims...)
		shop.logsErasure(claims[1], "node1.test")
		two.pull(shop, shop.origin)
		for day, want := range []bool{false, true} {
			w.clock.move(24 * time.Hour)
			two.retry()
			if first, last := two.erased(claims[0]), two.erased(claims[1]); first != want || last != want {
				t.Errorf("after day %d, the two claims are erased: %t and %t, want %t", day+1, first, last, want)
			}
		}
	})
}
