package mirror

import (
	"context"
	"sync"
	"time"

	"mirnode/internal/trust/quorum"
)

// reconsiderEvery is how often the observers are compared with those of the last check.
const reconsiderEvery = 30 * time.Second

// reconsidered has the observers with which the quarantined declarations were last checked.
type reconsidered struct {
	mu        sync.Mutex
	observers *quorum.Electorate // owned by mu; nil after a start
	compared  time.Time          // owned by mu
}

// reconsider checks the quarantined declarations again that wait for no particular record, such as a withdrawal
// whose key has ended. It does so after a start, and when the observers have changed, because their logs date those.
func (m *Mirror) reconsider(ctx context.Context) error {
	last := &m.lastCheck
	last.mu.Lock()
	defer last.mu.Unlock()
	now := m.now()
	if now.Sub(last.compared).Abs() < reconsiderEvery {
		return nil
	}
	last.compared = now
	observers := m.electorate()
	if last.observers != nil && last.observers.Equal(observers) {
		return nil
	}
	last.observers = observers
	return m.retryBlocked(ctx, "")
}
