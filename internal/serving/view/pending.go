package view

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"sync"
)

// Signal wakes one job. A signal that arrives during a step causes one more step, and several such
// signals count as one. The zero value is ready to use, and is safe for concurrent use.
type Signal struct {
	once sync.Once
	c    chan struct{}
}

// Send never blocks.
func (s *Signal) Send() {
	select {
	case s.channel() <- struct{}{}:
	default:
	}
}

// C returns the channel on which the signals arrive. That of a nil Signal never delivers.
func (s *Signal) C() <-chan struct{} {
	if s == nil {
		return nil
	}
	return s.channel()
}

func (s *Signal) channel() chan struct{} {
	s.once.Do(func() { s.c = make(chan struct{}, 1) })
	return s.c
}

// Pending is a set of keys that wait for a job. It holds no values, so it adds little to the memory of
// a part. It is safe for concurrent use, and its methods other than Drain may be called under any lock.
type Pending[K comparable] struct {
	wake *Signal

	mu   sync.Mutex
	keys map[K]struct{}
}

// NewPending returns an empty set, which sends the signal whenever a key is added.
func NewPending[K comparable](wake *Signal) *Pending[K] {
	return &Pending[K]{wake: wake, keys: make(map[K]struct{})}
}

// Add marks a key.
func (p *Pending[K]) Add(key K) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.keys[key] = struct{}{}
	p.wake.Send()
}

// Has reports whether a key is marked. While Drain works on a key, that means it was added again.
func (p *Pending[K]) Has(key K) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	_, marked := p.keys[key]
	return marked
}

// Drain does the work for each key that is marked when it is called, and returns the first error. A key
// is unmarked before its work begins, so a change during the work marks it again. A key whose work fails
// stays marked, and does not hold up the others.
func (p *Pending[K]) Drain(ctx context.Context, work func(context.Context, K) error) (first error) {
	p.mu.Lock()
	keys := slices.Collect(maps.Keys(p.keys))
	p.mu.Unlock()
	for _, key := range keys {
		if err := ctx.Err(); err != nil {
			return cmp.Or(first, err)
		}
		p.mu.Lock()
		delete(p.keys, key)
		p.mu.Unlock()
		if err := work(ctx, key); err != nil {
			first = cmp.Or(first, err)
			p.Add(key)
		}
	}
	return first
}

func (p *Pending[K]) clear() {
	p.mu.Lock()
	defer p.mu.Unlock()
	clear(p.keys)
}
