package logindex_test

import (
	"context"
	"encoding/binary"
	"hash/crc32"
	"sync/atomic"
	"testing"

	"mirnode/internal/serving/logs/logindex"
	"mirnode/store"
)

// countdown is a context that ends when it has been asked for its error a number of times.
type countdown struct {
	context.Context
	cancel context.CancelFunc
	left   atomic.Int64
}

func (c *countdown) Err() error {
	if c.left.Add(-1) < 0 {
		c.cancel()
	}
	return c.Context.Err()
}

func TestAStopWhileTheIndexLoadsLosesNoRows(t *testing.T) {
	home := newNetwork(t).add("home.test").run()
	home.deny("purged") // only its row has its keys, so the row cannot be derived again
	home.must(home.index.Sync(t.Context()))
	_, err := home.store.RemoveRecords(t.Context(), []store.Removal{{Seq: 1, Cause: "spam.test", Reason: "blocked"}})
	home.must(err)

	home.restart(func() {
		for steps := range int64(3) {
			index, err := logindex.New(logindex.Options{Store: home.store, Origin: home.origin, Signer: home.signer()})
			home.must(err)
			ctx, cancel := context.WithCancel(t.Context())
			stopping := &countdown{Context: ctx, cancel: cancel}
			stopping.left.Store(steps)
			index.Run(stopping)
		}
	})
	home.await(home.origin, "purged", seen{size: 1, items: 1})
}

func TestRowsThatAReleaseHasLostAreDerivedAgain(t *testing.T) {
	n := newNetwork(t)
	home := n.add("home.test").run()
	home.deny("fake", "other")
	mirror := n.add("mirror.test", "home.test").open()
	mirror.mirror(home, store.Held)

	// This is what a419a0c0 left behind: a segment without rows, and the blame for the root that follows.
	empty := binary.BigEndian.AppendUint64(make([]byte, 8), 2)
	empty = binary.BigEndian.AppendUint32(empty, crc32.Checksum(empty, crc32.MakeTable(crc32.Castagnoli)))
	n.must(mirror.store.PutIndexRows(t.Context(), home.origin.String(), 0, 2, empty))
	n.must(mirror.store.PutState(t.Context(), "index-heads", home.origin.String(), []byte(`{"fault":{"epoch":1}}`)))

	want := seen{size: 2, items: 1, bodies: 1, checks: 1}
	mirror.run().await(home.origin, "fake", want)
	mirror.restart(func() {})
	mirror.await(home.origin, "fake", want)
}
