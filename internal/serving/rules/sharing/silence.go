package sharing

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"mirnode/internal/base/wait"
	"mirnode/internal/serving/view"
)

const (
	// silentAfter is how long a request must have hung before it failed, for its node to count as
	// silent. A node that fails sooner holds nobody up, so every history tries it.
	silentAfter = callTime / 2
	// checkPause is the pause between two rounds of checks.
	checkPause = time.Second
)

// silences remembers the nodes whose latest request has not been answered. It is safe for concurrent use.
type silences struct {
	mu sync.Mutex
	// nodes has the nodes to check. The value is true for a silent node, and false for one whose request
	// has only been cut short.
	nodes map[string]bool
	added view.Signal
}

// has reports whether a node counts as silent.
func (s *silences) has(node string) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.nodes[node]
}

// note records the end of a request, which was sent with ctx.
func (s *silences) note(ctx context.Context, node string, took time.Duration, err error) {
	unanswered := err != nil && causeOf(err) == CauseSilent
	hung := took >= silentAfter && !isCutShort(ctx)
	s.mu.Lock()
	defer s.mu.Unlock()
	if !unanswered || (!hung && ctx.Err() == nil) {
		delete(s.nodes, node)
		return
	}
	if s.nodes == nil {
		s.nodes = map[string]bool{}
	}
	s.nodes[node] = s.nodes[node] || hung
	s.added.Send()
}

func (s *silences) toCheck() []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Collect(maps.Keys(s.nodes))
}

// SilenceChecker returns the job that finds out when a silent node is back. It also checks a node for
// which a caller could not wait, so that a hung node is noticed even if every caller is in a hurry.
func (e *Exchange) SilenceChecker() view.Job {
	return view.Job{
		Failure: "silent nodes cannot be checked", Role: view.Leader, Wake: &e.silent.added,
		Step: view.Once(view.Infallible(e.checkSilentNodes)),
	}
}

// checkSilentNodes is one round. A check that fails wakes the job for the next one.
func (e *Exchange) checkSilentNodes(ctx context.Context) {
	nodes := e.silent.toCheck()
	inParallel(len(nodes), func(i int) {
		_, _ = e.call(ctx, nodes[i], request{Action: actionPages}) // it changes nothing, and call notes the result
	})
	wait.For(ctx, checkPause)
}
