package mirror

import (
	"context"
	"sync"
)

// originLocks is a lock for each origin. The zero value is ready.
type originLocks struct {
	mu    sync.Mutex
	locks map[string]*originLock // owned by mu; only origins that are locked or waited for
}

type originLock struct {
	held chan struct{} // holds one token while the lock is held
	uses int           // owned by originLocks.mu: the holder and those that wait
}

// lock waits for an origin's lock and returns its release.
func (l *originLocks) lock(ctx context.Context, origin string) (release func(), err error) {
	l.mu.Lock()
	if l.locks == nil {
		l.locks = make(map[string]*originLock)
	}
	one := l.locks[origin]
	if one == nil {
		one = &originLock{held: make(chan struct{}, 1)}
		l.locks[origin] = one
	}
	one.uses++
	l.mu.Unlock()

	leave := func() {
		l.mu.Lock()
		defer l.mu.Unlock()
		if one.uses--; one.uses == 0 {
			delete(l.locks, origin)
		}
	}
	select {
	case one.held <- struct{}{}:
		return func() { <-one.held; leave() }, nil
	case <-ctx.Done():
		leave()
		return nil, ctx.Err()
	}
}
