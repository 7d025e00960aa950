package problems

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"mirnode/client"
	"mirnode/internal/base/wait"
)

// lookEvery is the pause between two looks of a Watch. With the ten seconds for which a node keeps the results of
// its checks, and the five that they may take, it notices a trouble within 30 seconds.
const lookEvery = 15 * time.Second

// Watch remembers since when a running node has had each trouble. The zero value is ready for use, and it is safe
// for concurrent use.
type Watch struct {
	log atomic.Pointer[Log] // nil until Run is called

	mu      sync.Mutex // guards the fields below
	looked  time.Time  // when the newest status that it has seen was requested
	unready time.Time  // since when the node has not been ready; zero while it is
	began   map[key]time.Time
	list    []client.Problem
}

// Run looks at the node regularly until ctx ends, and takes over the log from any earlier watch. describe must call
// [Watch.See] with the node's status.
func (w *Watch) Run(ctx context.Context, log *Log, describe func(context.Context)) {
	log.writer.Store(w)
	w.log.Store(log)
	for wait.For(ctx, lookEvery) {
		describe(ctx)
	}
}

// See returns the problems in a status that was requested at the given time, and never nil. Without Run, nobody
// looks between two calls, so See then answers like [Of].
func (w *Watch) See(status *client.Status, requested time.Time) []client.Problem {
	log := w.log.Load()
	if log == nil {
		return Of(status)
	}
	found := find(status)
	w.mu.Lock()
	defer w.mu.Unlock()
	if !requested.Before(w.looked) { // a slow request must not bring back an older state
		w.looked = requested
		listed := w.lasting(found, status.Ready)
		if log.writer.Load() == w {
			log.write(found, listed)
		}
		w.list = problemsOf(listed)
	}
	return slices.Clone(w.list)
}

// lasting updates the times of the troubles, and returns those that are problems now. The caller holds mu.
func (w *Watch) lasting(found []trouble, ready bool) []trouble {
	now := time.Now()
	if ready {
		w.unready = time.Time{}
	} else if w.unready.IsZero() {
		w.unready = now
	}
	began := make(map[key]time.Time, len(found))
	var lasting []trouble
	for _, t := range found {
		since, known := w.began[t.key()]
		if !known {
			since = now
		}
		began[t.key()] = since
		if t.blocks && !ready { // one cause may give way to the next
			since = w.unready
		}
		if t.overdue || now.Sub(since) >= Patience(t.Name) {
			lasting = append(lasting, t)
		}
	}
	for _, t := range found {
		if followsFrom(t.Name, lasting) { // it gets its whole time to pass once the cause has ended
			delete(began, t.key())
		}
	}
	w.began = began
	return withoutEffects(lasting)
}
