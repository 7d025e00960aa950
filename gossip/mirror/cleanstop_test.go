package mirror_test

import (
	"errors"
	"path/filepath"
	"testing"
	"time"

	"mirnode/gossip/mirror"
)

// rebooting is a node that has stopped cleanly, and whose only peer has cosigned its log and is away.
type rebooting struct {
	*world
	peer     *node
	dir      string
	restored bool
}

func newRebooting(t *testing.T) *rebooting {
	r := &rebooting{world: newWorld(t), dir: t.TempDir()}
	r.peer = r.node("peer.test")
	r.signedFile = filepath.Join(t.TempDir(), "signed")
	n := r.nodeAt(ownOrigin, r.dir, true)
	n.takes(claims(t, 0, 3)...)
	r.peer.pull(n, ownOrigin)
	_, err := n.mirror.CollectCosignatures(t.Context())
	if err := errors.Join(err, n.mirror.RecordStop(t.Context()), n.store.Close()); err != nil {
		t.Fatal(err)
	}
	r.peer.isBusy("/checkpoint")
	return r
}

// start starts the node, and reports whether its log opens after the short wait.
func (r *rebooting) start() (_ *node, opens bool) {
	r.t.Helper()
	n := r.nodeAt(ownOrigin, r.dir, false, func(o *mirror.Options) { o.Restored = r.restored })
	if err := n.mirror.Confirm(r.t.Context(), ownOrigin, false); !errors.Is(err, mirror.ErrUnconfirmed) {
		r.t.Fatalf("Confirm = %v at once, want ErrUnconfirmed", err)
	}
	r.clock.move(mirror.DefaultConfirmPatience)
	return n, n.mirror.Confirm(r.t.Context(), ownOrigin, false) == nil
}

// runAndCrash lets the node log one more claim, and ends it without a clean stop.
func (r *rebooting) runAndCrash() {
	n, _ := r.start()
	n.takes(claim(r.t, 3))
	r.peer.pull(n, ownOrigin)
	n.store.Close()
}

func TestOnlyARecentCleanStopOpensTheLogWithoutPeers(t *testing.T) {
	for name, c := range map[string]struct {
		meanwhile func(*testing.T, *rebooting)
		opens     bool
	}{
		"59 minutes later":   {func(_ *testing.T, r *rebooting) { r.clock.move(59 * time.Minute) }, true},
		"61 minutes later":   {func(_ *testing.T, r *rebooting) { r.clock.move(61 * time.Minute) }, false},
		"the clock is reset": {func(_ *testing.T, r *rebooting) { r.clock.move(-time.Hour) }, false},
		"a restore":          {func(_ *testing.T, r *rebooting) { r.restored = true }, false},
		"another machine":    {func(_ *testing.T, r *rebooting) { r.signedFile += ".new" }, false},
		"a later crash":      {func(_ *testing.T, r *rebooting) { r.runAndCrash() }, false},
		"an older copy of the data": {func(t *testing.T, r *rebooting) {
			old := backup(t, r.dir)
			r.runAndCrash()
			r.dir = old
		}, false},
		"a snapshot, while the peer shows a longer copy": {func(t *testing.T, r *rebooting) {
			data, machine := backup(t, r.dir), backup(t, filepath.Dir(r.signedFile))
			r.runAndCrash()
			r.dir, r.signedFile = data, filepath.Join(machine, "signed")
			r.peer.isBusy("/entries")
		}, false},
	} {
		runInBubble(t, name, func(t *testing.T) {
			r := newRebooting(t)
			c.meanwhile(t, r)
			if _, opens := r.start(); opens != c.opens {
				t.Errorf("the log opens: got %v, want %v", opens, c.opens)
			}
		})
	}
}
