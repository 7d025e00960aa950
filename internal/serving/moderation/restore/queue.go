package restore

import (
	"maps"
	"sync"
)

// queue lets the callers that wait for a write share the next one, since each write syncs the store and the file.
// The zero value is ready.
type queue struct {
	mu   sync.Mutex
	next *group // nil if nobody waits
}

// group is the states that one write records.
type group struct {
	states States
	err    error // guarded by the journal's lock for writing
}

// join adds states to the next write. Of two states of one thing, the later counts.
func (q *queue) join(states States) *group {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.next == nil {
		q.next = &group{states: States{}}
	}
	maps.Copy(q.next.states, states)
	return q.next
}

// take reports whether the caller has to write a group, which nobody can join afterwards. It reports false if
// another member has written it.
func (q *queue) take(g *group) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.next != g {
		return false
	}
	q.next = nil
	return true
}
