package partner

import (
	"context"
	"sync"

	"mirnode/internal/serving/services/events"
)

// locks lets one request at a time send or erase the events of a user. Otherwise two requests could both
// find an event new, or one could store an event just after its user was erased. The zero value is ready.
type locks struct {
	mu   sync.Mutex
	held map[events.Subject]chan struct{} // closed when the subject is released
}

// hold waits until it has all the subjects. It takes them at once, so two requests never wait for each
// other. The error is the context's.
func (l *locks) hold(ctx context.Context, subjects []events.Subject) (release func(), _ error) {
	released := make(chan struct{})
	for busy := l.take(subjects, released); busy != nil; busy = l.take(subjects, released) {
		select {
		case <-busy:
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
	return func() {
		l.mu.Lock()
		defer l.mu.Unlock()
		for _, subject := range subjects {
			delete(l.held, subject)
		}
		close(released)
	}, nil
}

// take takes all subjects and returns nil, or else takes none and returns the channel of one that is held.
func (l *locks) take(subjects []events.Subject, released chan struct{}) (busy chan struct{}) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, subject := range subjects {
		if busy = l.held[subject]; busy != nil {
			return busy
		}
	}
	if l.held == nil {
		l.held = make(map[events.Subject]chan struct{})
	}
	for _, subject := range subjects {
		l.held[subject] = released
	}
	return nil
}
