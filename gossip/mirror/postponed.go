package mirror

import (
	"maps"
	"slices"
	"sync"
	"time"
)

// postponedLogs has, by origin, until when a log has postponed assertions. It needs no saving, because
// a node tries all postponed records again after a start. The zero value is empty.
type postponedLogs struct {
	mu    sync.Mutex
	until map[string]time.Time // owned by mu
}

func (p *postponedLogs) add(origin string, until time.Time) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.until == nil {
		p.until = make(map[string]time.Time)
	}
	if until.After(p.until[origin]) {
		p.until[origin] = until
	}
}

// PostponedAssertions returns the origins of the logs with assertions, or their content codes or edits,
// that wait for a storage budget.
func (m *Mirror) PostponedAssertions() []string {
	p, now := &m.postponed, m.now()
	p.mu.Lock()
	defer p.mu.Unlock()
	maps.DeleteFunc(p.until, func(_ string, until time.Time) bool { return now.After(until) })
	return slices.DeleteFunc(slices.Collect(maps.Keys(p.until)), func(origin string) bool {
		status, _ := m.store.LogStatus(origin)
		return status.Missing == 0 // they have arrived early
	})
}
