package partner

import (
	"context"
	"slices"
	"sync"
	"time"

	"mirnode/internal/serving/services/events"
)

// locks lets one request at a time send or erase the same events of a user. Otherwise two requests could both
// find an event new, or one could store an event just after its user was erased. Events that cannot be the same
// go side by side, so a customer's live order does not wait for the import of their old ones. The zero value
// is ready.
type locks struct {
	mu   sync.Mutex
	held map[lockName][]*lock
}

// lockName stands for a user's events by their times, or for the one event whose ID has this digest.
type lockName struct {
	subject events.Subject
	digest  string
}

// lock reserves some users' events for one request: those in a span of time, and those with certain IDs.
type lock struct {
	names       []lockName
	first, last time.Time // the times of the request's earliest and latest event
	always      bool      // it covers all times, as an erasure does
	released    chan struct{}
}

// lockOfUsers returns the lock on all events of some subjects.
func lockOfUsers(subjects []events.Subject) *lock {
	l := &lock{always: true}
	for _, subject := range subjects {
		l.names = append(l.names, lockName{subject: subject})
	}
	return l
}

// lockOfRows returns the lock on all events that the rows may repeat. users are those of the rows.
func lockOfRows(rows []*row, users []*user) *lock {
	l := &lock{}
	for _, u := range users {
		for _, subject := range u.subjects {
			l.names = append(l.names, lockName{subject: subject})
		}
	}
	for i, r := range rows {
		if i == 0 || r.at.Before(l.first) {
			l.first = r.at
		}
		if i == 0 || r.at.After(l.last) {
			l.last = r.at
		}
		for at, digest := range r.digests {
			l.names = append(l.names, lockName{r.user.subjects[at], digest})
		}
	}
	return l
}

// meets reports whether the times of two locks are close enough to be those of one event.
func (l *lock) meets(other *lock) bool {
	coarsest := units[0]
	return l.always || other.always || l.first.Sub(other.last) <= coarsest && other.first.Sub(l.last) <= coarsest
}

// hold waits until it has the whole lock. It takes all names at once, so two requests never wait for each
// other. The error is the context's.
func (all *locks) hold(ctx context.Context, l *lock) (release func(), _ error) {
	l.released = make(chan struct{})
	for busy := all.take(l); busy != nil; busy = all.take(l) {
		select {
		case <-busy.released:
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
	return func() { all.release(l) }, nil
}

// take takes all names of a lock and returns nil, or else takes none and returns a lock that is in the way.
func (all *locks) take(l *lock) (busy *lock) {
	all.mu.Lock()
	defer all.mu.Unlock()
	for _, name := range l.names {
		for _, other := range all.held[name] {
			if name.digest != "" || l.meets(other) {
				return other
			}
		}
	}
	if all.held == nil {
		all.held = make(map[lockName][]*lock)
	}
	for _, name := range l.names {
		all.held[name] = append(all.held[name], l)
	}
	return nil
}

func (all *locks) release(l *lock) {
	all.mu.Lock()
	defer all.mu.Unlock()
	for _, name := range l.names {
		all.held[name] = slices.DeleteFunc(all.held[name], func(other *lock) bool { return other == l })
		if len(all.held[name]) == 0 {
			delete(all.held, name)
		}
	}
	close(l.released)
}
