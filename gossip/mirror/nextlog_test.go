package mirror_test

import (
	"context"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"mirnode/gossip/mirror"
	"mirnode/protocol"
)

// polledLogs records the logs that polls report as their node's current one.
type polledLogs struct {
	mirror.LogTimes
	logs []protocol.Origin
}

func (p *polledLogs) Polled(_ context.Context, log protocol.Origin, _ uint64, _ bool, _ uint64, _ time.Time) {
	p.logs = append(p.logs, log)
}

// A node that was away still has its peer's old descriptor. If its polls counted, the next log would
// seem to have begun after them, and all its honest entries would look backdated.
func TestAPollWithAnOutdatedDescriptorIsNoEvidence(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w, polled, next := newWorld(t), new(polledLogs), ownOrigin
		next.Epoch = 2
		one := w.nodeAt(next, t.TempDir(), true)
		one.takes(claim(t, 0))
		two := w.node("node2.test", func(o *mirror.Options) { o.Times = polled })
		outdated := one.peer
		outdated.Origin = ownOrigin

		_, cursor, err := two.mirror.LogStatuses(t.Context(), outdated, "")
		if err == nil || cursor != "" || two.registry.reported(one.domain) != nil {
			t.Errorf("the poll gave the cursor %q and %v, want a failure without a complaint", cursor, err)
		}
		if _, _, err := two.mirror.LogStatuses(t.Context(), one.peer, cursor); err != nil {
			t.Fatal(err)
		}
		if !slices.Equal(polled.logs, []protocol.Origin{next}) {
			t.Errorf("the polls counted for %v, want only %v", polled.logs, next)
		}
	})
}

// The pause after many failures would otherwise keep a healthy node unpublished for ten minutes.
func TestAPeersNextLogIsAskedForACosignatureAtOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t)
		earlier, two := w.nodeAt(ownOrigin, t.TempDir(), true), w.node("node2.test")
		earlier.server.Close()
		two.takes(claim(t, 0))
		collect := func(after time.Duration, want int) {
			t.Helper()
			w.clock.move(after)
			if got, err := two.mirror.CollectCosignatures(t.Context()); err != nil || got != want {
				t.Fatalf("CollectCosignatures() = %d, %v, want %d", got, err, want)
			}
		}
		for range 12 {
			collect(time.Hour, 0)
		}
		next := ownOrigin
		next.Epoch = 2
		w.nodeAt(next, t.TempDir(), true)
		collect(time.Minute, 1)
	})
}
