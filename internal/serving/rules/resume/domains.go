package resume

import (
	"context"
	"slices"
	"sync"
	"time"

	"mirnode/internal/base/wait"
	"mirnode/internal/serving/services/observer"
	"mirnode/protocol"
)

const (
	// atOnce bounds the look-ups that run at a time, and the domains that wait in the observer's queue.
	atOnce = 16
	// queuePause is the wait for room in that queue.
	queuePause = 50 * time.Millisecond
	// maxDomains bounds the domains that are remembered as seen, and those that are asked again.
	maxDomains = observer.DefaultMaxDomains
	// giveUpAfter is how long a domain that does not answer holds the bookmark back.
	giveUpAfter = time.Hour
)

// domains are those whose keys may still have to be observed.
type domains struct {
	keys     observer.Keys
	observer *observer.Observer
	began    time.Time

	seen    map[string]bool
	unasked []string
	silent  []string // they did not answer, perhaps because the resolver is starting too
	retryAt time.Time
}

func (d *domains) add(domain string) {
	if d.seen[domain] {
		return
	}
	if len(d.seen) == maxDomains {
		clear(d.seen)
	}
	d.seen[domain] = true
	d.unasked = append(d.unasked, domain)
}

// lookUpNew hands the domains that were added to the observer, no faster than it can take them.
func (d *domains) lookUpNew(ctx context.Context) {
	for batch := range slices.Chunk(d.unasked, atOnce) {
		for d.observer.Stats().Waiting > atOnce {
			if !wait.For(ctx, queuePause) {
				return
			}
		}
		answered := make([]bool, len(batch))
		var asking sync.WaitGroup
		for i, domain := range batch {
			asking.Go(func() { answered[i] = d.observe(ctx, domain) })
		}
		asking.Wait()
		for i, domain := range batch {
			if !answered[i] && len(d.silent) < maxDomains {
				d.silent = append(d.silent, domain)
			}
		}
	}
	d.unasked = nil
}

// observe has the observer log what a domain publishes, and reports whether the domain answered.
func (d *domains) observe(ctx context.Context, domain string) (answered bool) {
	report, err := d.keys.Keys(ctx, domain)
	if err != nil || len(report.Keys) == 0 && report.Silence() != nil {
		return false
	}
	d.observer.Accepted(&protocol.FoundKey{Domain: domain})
	d.observer.Observe(report) // Accepted does nothing for a domain that is already observed
	return true
}

// retrySilent asks the silent domains again, each time after as long as they have been silent so far.
func (d *domains) retrySilent(ctx context.Context) {
	if len(d.silent) == 0 || time.Now().Before(d.retryAt) {
		return
	}
	d.unasked, d.silent = d.silent, nil
	d.lookUpNew(ctx)
	silence := time.Since(d.began)
	d.retryAt = time.Now().Add(silence)
	if silence > giveUpAfter {
		d.silent = nil
	}
}
