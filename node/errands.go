package node

import (
	"context"
	"sync"
	"time"

	"mirnode/internal/base/wait"
	"mirnode/protocol"
)

// Some look-ups make a node check a domain in the background, and only the leader checks domains. A
// follower that answers such a look-up therefore repeats it at the leader, and drops the answer.

const (
	// maxErrands bounds the look-ups that wait. A further one is dropped, and a later reader repeats it.
	maxErrands = 1_024
	// errandPause is the least time between two of them.
	errandPause   = 50 * time.Millisecond
	errandTimeout = 5 * time.Second
)

// errands are the look-ups that a follower has yet to repeat. The zero value has none. It is safe for
// concurrent use.
type errands struct {
	mu  sync.Mutex
	ids map[string]bool // of issuers and assertions
}

// add never waits.
func (e *errands) add(id string) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.ids == nil {
		e.ids = make(map[string]bool)
	}
	if len(e.ids) < maxErrands {
		e.ids[id] = true
	}
}

func (e *errands) take() (id string, found bool) {
	e.mu.Lock()
	defer e.mu.Unlock()
	for id := range e.ids {
		delete(e.ids, id)
		return id, true
	}
	return "", false
}

// runErrands is the step of the errand loop. After a failure, such as a missing leader, the next step
// tries again.
func (p *process) runErrands(ctx context.Context) error {
	for id, found := p.errands.take(); found; id, found = p.errands.take() {
		path := "/assertions/" + id
		if protocol.IsIssuerID(id) {
			path = "/issuers/" + id
		}
		visiting, cancel := context.WithTimeout(ctx, errandTimeout)
		done := p.relay.Visit(visiting, p.lease.Leader().Address, path)
		cancel()
		if !done {
			p.errands.add(id)
		}
		if !done || !wait.For(ctx, errandPause) {
			break
		}
	}
	return nil
}
