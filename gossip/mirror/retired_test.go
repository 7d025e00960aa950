package mirror_test

import (
	"testing"
	"testing/synctest"

	"mirnode/gossip/mirror"
	"mirnode/internal/serving/peers"
)

// retiring is a registry that knows one retired log.
type retiring struct {
	mirror.Registry
	log peers.RetiredLog
}

func (r retiring) Retired(origin string) (peers.RetiredLog, bool) {
	return r.log, origin == r.log.Checkpoint.Origin
}

// TestARetiredLogCannotGrow: a thief of the key signs a longer log, and a peer passes it on.
func TestARetiredLogCannotGrow(t *testing.T) {
	synctest.Test(t, testARetiredLogCannotGrow)
}

func testARetiredLogCannotGrow(t *testing.T) {
	w := newWorld(t)
	old, relay := w.node("node1.test"), w.node("relay.test")
	list := claims(t, 0, 30)
	old.takes(list[:20]...)
	end := peers.RetiredLog{Key: public("node1.test"), Checkpoint: old.logStatus(old.origin).Checkpoint}
	old.takes(list[20:]...)
	relay.pull(old, old.origin)

	late := w.node("node2.test", func(o *mirror.Options) { o.Registry = retiring{o.Registry, end} })
	for range 2 {
		if result, err := late.mirror.Pull(t.Context(), relay.peer, old.origin, 30); err != nil || result.Size != 20 {
			t.Fatalf("the pull returned %+v, %v", result, err)
		}
	}
	late.holds(list[:20]...)
	late.lacks(list[20])
	if complaint := late.registry.reported("relay.test"); complaint != nil {
		t.Errorf("the relay is accused: %v", complaint)
	}
}
