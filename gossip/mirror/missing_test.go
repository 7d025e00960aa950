package mirror_test

import (
	"testing"
	"testing/synctest"
	"time"

	"mirnode/protocol"
)

// TestASlowPeerDelaysNoOtherBodies: if a peer hangs when asked for missing bodies, others still
// return theirs, and it is avoided for a while.
func TestASlowPeerDelaysNoOtherBodies(t *testing.T) {
	synctest.Test(t, testASlowPeerDelaysNoOtherBodies)
}

func testASlowPeerDelaysNoOtherBodies(t *testing.T) {
	w := newWorld(t)
	slow, good := w.node("slow.test"), w.node("node1.test")
	two := w.node("node2.test", impatient)
	lost, kept := claim(t, 0), claim(t, 1)
	for n, c := range map[*node]*protocol.Claim{slow: lost, good: kept} {
		n.takes(c)
		n.alters(func(path string, honest []byte) []byte {
			if path == "/records/fetch" {
				return missing(honest, c)
			}
			return honest
		})
		two.pull(n, n.origin)
		two.lacks(c)
		n.alters(nil)
	}
	slow.hangs("/records/fetch")
	asked := slow.requests("/records/fetch")
	w.clock.move(time.Minute)
	if done := two.retry(); done != 1 {
		t.Errorf("%d bodies were found", done)
	}
	two.holds(kept)
	if n := slow.requests("/records/fetch") - asked; n != 1 && n != 2 { // the two logs are processed in parallel
		t.Errorf("the hanging peer was asked %d times", n)
	}
	asked = slow.requests("/records/fetch")
	w.clock.move(5 * time.Minute)
	two.retry()
	if n := slow.requests("/records/fetch") - asked; n != 0 {
		t.Errorf("the avoided peer was asked %d times", n)
	}
	slow.hangs("")
	w.clock.move(24 * time.Hour)
	two.retry()
	two.holds(lost)
}

// hangs makes the node not answer paths with this suffix; "" for none.
func (n *node) hangs(path string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.stall = path
}
