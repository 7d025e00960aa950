package mirror

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"mirnode/internal/base/dormant"
	"mirnode/store"
)

// clockSetBack is how far the clock must go back for the stored waits to be checked.
const clockSetBack = 10 * time.Second

// latestTime is the latest time that the clock has shown since the stored waits were checked. The
// zero value means that they were not.
type latestTime struct {
	mu sync.Mutex
	at time.Time // owned by mu
	// shortages is the ledger's count at that check; owned by mu
	shortages uint64
	// outdated is set when the history has grown since that check.
	outdated atomic.Bool
}

// correctWaits makes the quarantined and missing records due that were postponed while the clock
// was ahead or the disk was full. It looks for them after a start, when the clock has gone back, when
// the disk has room again, and when the history has grown.
func (m *Mirror) correctWaits(ctx context.Context) error {
	m.clock.mu.Lock()
	defer m.clock.mu.Unlock()
	now := m.now().Round(0) // without the monotonic reading, which hides that the clock was set
	shortages := m.ledger.Shortages()
	if m.clock.outdated.Swap(false) {
		m.clock.at = time.Time{}
	}
	if m.clock.at.IsZero() || m.clock.at.Sub(now) > clockSetBack || shortages != m.clock.shortages {
		longest := func(attempts int) time.Duration { return m.quarantineWait(attempts, false) }
		if err := m.store.CorrectWaits(ctx, now, longest, m.missingWait); err != nil {
			return storeFailure("correcting the times of retries", err)
		}
		m.clock.at, m.clock.shortages = now, shortages
	} else if now.After(m.clock.at) {
		m.clock.at = now
	}
	return nil
}

// nextAttempt returns when a quarantined record is due again after so many attempts.
func (m *Mirror) nextAttempt(ctx context.Context, hash [32]byte, attempts int, unanswered bool) time.Time {
	now := m.now()
	wait := m.quarantineWait(attempts, unanswered)
	if m.resolver.isDown(now) {
		wait = min(wait, outageWait)
	}
	if unanswered && wait == maxQuarantineWait {
		if q, err := m.store.Waiting(ctx, hash); err == nil && dormant.Is(q.Since, now) {
			wait = dormant.AskEvery
		}
	}
	return now.Add(wait)
}

// checkResolverFor checks the resolver if another failure could postpone one of some records by more than outageWait.
func (m *Mirror) checkResolverFor(ctx context.Context, waiting []store.QuarantinedRecord) {
	mayWaitLong := func(q store.QuarantinedRecord) bool { return m.quarantineWait(q.Attempts+1, false) > outageWait }
	if slices.ContainsFunc(waiting, mayWaitLong) {
		m.resolver.refresh(ctx, m.now())
	}
}

// quarantineWait returns how long a quarantined record waits after so many attempts.
func (m *Mirror) quarantineWait(attempts int, unanswered bool) time.Duration {
	first := m.limits.QuarantineBackoff
	if unanswered {
		first = min(first, store.QuickRetry)
	}
	return backoff(first, 2, attempts, maxQuarantineWait)
}

// missingWait is the same for a missing body. All store.MissingAttempts take four days.
func (m *Mirror) missingWait(attempts int) time.Duration {
	return backoff(m.limits.MissingBackoff, 4, attempts, maxMissingWait)
}

// backoff returns the wait after so many attempts. It begins with first and grows by factor, up to
// most.
func backoff(first time.Duration, factor, attempts int, most time.Duration) time.Duration {
	wait := first
	for range attempts {
		if wait >= most {
			break
		}
		wait *= time.Duration(factor)
	}
	return min(wait, most)
}
