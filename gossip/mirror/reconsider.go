package mirror

import (
	"context"
	"sync"
	"time"

	"mirnode/internal/serving/trust/quorum"
)

// reconsiderEvery is how often the observers are compared with those of the last check.
const reconsiderEvery = 5 * time.Second

// reconsidered has the observers with which the quarantined declarations were last checked.
type reconsidered struct {
	mu        sync.Mutex
	observers *quorum.Electorate // owned by mu; at first those of the start
	compared  time.Time          // owned by mu
}

// reconsider checks the quarantined declarations again that wait for no particular record, such as a withdrawal
// whose key has ended. It does so after a start, and when the observers have changed, because their logs date those.
// After a change, all other quarantined records become due, because a new observer may have seen their keys.
func (m *Mirror) reconsider(ctx context.Context) error {
	last := &m.lastCheck
	last.mu.Lock()
	defer last.mu.Unlock()
	now := m.now()
	if now.Sub(last.compared).Abs() < reconsiderEvery {
		return nil
	}
	isFirst := last.compared.IsZero()
	last.compared = now
	observers := m.electorate()
	changed := !last.observers.Equal(observers)
	if changed {
		noWait := func(int) time.Duration { return 0 }
		if err := m.store.CorrectWaits(ctx, now, noWait, m.missingWait); err != nil {
			return storeFailure("making the quarantine due", err)
		}
		m.shelf.noteAll()
		last.observers = observers
	}
	if !changed && !isFirst {
		return nil
	}
	return m.retryBlocked(ctx, "")
}
