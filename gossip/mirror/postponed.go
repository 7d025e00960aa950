package mirror

import (
	"context"
	"slices"
	"sync/atomic"
	"time"

	"mirnode/store"
)

// This file fetches the bodies that have waited for a storage budget. There may be millions, so it
// works in rounds of several batches, as a pull does.

const (
	// maxPostponedShare bounds the bodies of one log in a round. All logs together have twice as many.
	maxPostponedShare = bodiesAhead * batchBodies
	// postponedRoundTime is how long a round should take, which is well within a source's patience.
	postponedRoundTime = 2 * time.Second
	// postponedRetry is the wait after no peer has returned a postponed body.
	postponedRetry = 10 * time.Minute
)

// PostponedAssertions returns the origins of the logs with assertions, or their codes or edits, that
// wait for a storage budget.
func (m *Mirror) PostponedAssertions() []string { return m.store.PostponedStatements() }

// retryPostponed fetches one round of the postponed bodies that are due, statements before claims.
// It returns how many it has tried, and how many of them no longer wait.
func (m *Mirror) retryPostponed(ctx context.Context) (tried, resolved int, _ error) {
	share := max(int(m.postponedShare.Load()), retryShare)
	due, err := m.store.PostponedDue(ctx, m.now(), 2*share, share)
	if err != nil || len(due) == 0 {
		m.postponedShare.Store(0) // the link may be another one next time
		return 0, 0, storeFailure("reading what is postponed", err)
	}
	var batches [][]store.MissingRecord
	for _, list := range byOrigin(due) {
		size := max(share/bodiesAhead, retryShare)
		if slices.ContainsFunc(list, mayDependOnOthers) {
			size = len(list)
		}
		batches = slices.AppendSeq(batches, slices.Chunk(list, size))
	}
	began := time.Now()
	var done atomic.Int64
	err = inParallelBy(bodiesAhead, len(batches), func(i int) error {
		if time.Since(began) > retryRound {
			return nil
		}
		count, err := m.retryMissing(ctx, batches[i][0].Origin, batches[i])
		done.Add(int64(count))
		return err
	})
	m.postponedShare.Store(int64(m.nextShare(share, time.Since(began), done.Load() > 0)))
	return len(due), int(done.Load()), err
}

func mayDependOnOthers(r store.MissingRecord) bool {
	return store.HomeLogOnly(r.Kind) || r.Kind.Declared()
}

// nextShare sizes the next round to the pace of the last. Only a body names its payer, so bodies that
// still do not fit have to be fetched too, but they must not fill the link.
func (m *Mirror) nextShare(share int, took time.Duration, someFit bool) int {
	const growth = 4
	next := min(int(time.Duration(share)*postponedRoundTime/max(took, time.Millisecond)), growth*share)
	switch {
	case someFit:
		return min(next, maxPostponedShare)
	case m.ledger.DiskIsFull():
		return retryShare
	}
	return min(next, batchBodies)
}
