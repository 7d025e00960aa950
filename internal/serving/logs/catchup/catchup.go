// Package catchup decides when a mirror has finished its first catch-up, and tells its user how it is doing.
//
// A mirror is ready once it holds a named node's log, no log that counts is missing, and no domain awaits
// its first check. Some logs never arrive, and a flood of names under one domain is checked very slowly,
// so it stops waiting after half a minute without progress. Its answers then still mention those logs and
// domains. A mirror that has been ready once stays so, even after a restart without a network.
package catchup

import (
	"context"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"mirnode/client"
	"mirnode/internal/serving/view"
)

const (
	// space and readyKey name the time at which the mirror was first ready, in the store's state.
	space, readyKey = "mirror", "ready"

	stepEvery = 250 * time.Millisecond
	// It takes time to count the waiting domains, so each of them lengthens the pause, up to longestPause.
	pausePerDomain, longestPause = 5 * time.Millisecond, 3 * time.Second
	// patience is how long the mirror waits while nothing arrives and no domain answers.
	patience = 30 * time.Second
)

// Facts are what the node knows at one moment.
type Facts struct {
	Coverage *client.CoverageDetails
	// Domains await their first check, which takes about DomainsTake more. Checking is set while any check is due.
	Domains     int
	DomainsTake time.Duration
	Checking    bool

	// History returns how many entries of a log the named nodes held when they first answered.
	History func(origin string) uint64
	// Received counts the bytes that peers have sent, and Stored those of the store.
	Received, Stored int64
	AssertionsOnly   bool // the mirror keeps no claims
	StoreIsLimited   bool // limits.store_mb is set

	// Missing says, by origin, why a log is not held in full and what to do about it.
	Missing map[string]string

	Budgets *client.StorageBudgets // nil if there are none
	// Voices is how many independent nodes are named, and Quorum how many it takes to vouch for the past.
	Voices, Quorum int
	Clock          error // why the machine's clock seems wrong, or nil
}

// Store keeps the mark that the mirror has been ready. A *store.Store is one.
type Store interface {
	State(space string) (map[string][]byte, error)
	PutState(ctx context.Context, space, key string, value []byte) error
}

// Watcher follows a mirror's first catch-up. It is safe for concurrent use.
type Watcher struct {
	store Store
	facts func() Facts
	ready atomic.Bool
	first atomic.Pointer[sample] // taken by Status when the mirror was last up to date, or had started

	// Only the job uses these.
	count      tally
	domains    int
	progressAt time.Time
	wasDone    bool
}

// Open reads whether the mirror has been ready before. The error is the store's.
func Open(s Store, facts func() Facts) (*Watcher, error) {
	saved, err := s.State(space)
	if err != nil {
		return nil, fmt.Errorf("reading whether the mirror has caught up: %w", err)
	}
	w := &Watcher{store: s, facts: facts, progressAt: time.Now()}
	w.ready.Store(saved[readyKey] != nil)
	return w, nil
}

// CatchingUp reports whether the mirror has never been ready.
func (w *Watcher) CatchingUp() bool { return !w.ready.Load() }

// Job watches until the mirror is ready.
func (w *Watcher) Job() view.Job {
	return view.Job{Failure: "cannot save that the mirror has caught up", Step: w.step}
}

func (w *Watcher) step(ctx context.Context) (time.Duration, error) {
	if !w.CatchingUp() {
		return time.Hour, nil
	}
	f := w.facts()
	count := tallyOf(f)
	fetching := isFetching(f.Coverage, count.processed != w.count.processed) || count.history < w.count.history
	if fetching || f.Domains < w.domains {
		w.progressAt = time.Now()
	}
	w.count, w.domains = count, f.Domains
	logs := f.Coverage.Logs
	hasNamed := slices.ContainsFunc(logs, func(l client.CoveredLog) bool {
		return l.Source == client.SourceNamed && l.Size > 0
	})
	isStuck := time.Since(w.progressAt) >= patience
	// The checks of domains follow the records by a moment, so one look is not enough.
	wasDone := w.wasDone
	w.wasDone = hasNamed && (isStuck || (f.Coverage.Coverage.Missing == 0 && f.Domains == 0 && !f.Checking))
	if !wasDone || !w.wasDone {
		return min(stepEvery+time.Duration(f.Domains)*pausePerDomain, longestPause), nil
	}
	w.ready.Store(true)
	return stepEvery, w.store.PutState(ctx, space, readyKey, f.Coverage.Time.AppendFormat(nil, time.RFC3339))
}

// isFetching reports whether entries have arrived while some log is still on its way. A log that is complete
// may grow for ever, which is no reason to wait for one that never arrives.
func isFetching(details *client.CoverageDetails, grew bool) bool {
	return grew && slices.ContainsFunc(details.Logs, func(l client.CoveredLog) bool {
		return l.Health == client.HealthCatchingUp
	})
}

// tally counts the entries of all logs.
type tally struct {
	processed, known uint64
	waiting          uint64 // processed, but their records are missing, postponed or in quarantine
	history          uint64 // not processed yet, although a named node held them when it first answered
}

func tallyOf(f Facts) (t tally) {
	for _, l := range f.Coverage.Logs {
		held := max(l.Size, f.History(l.Origin))
		t.processed += l.Size
		t.known += max(held, l.KnownSize)
		t.waiting += l.Waiting
		t.history += held - l.Size
	}
	return t
}
