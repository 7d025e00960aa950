package limit

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/semaphore"
)

// ErrBusy says that a semaphore stayed full for as long as a request may wait.
var ErrBusy = errors.New("the node is busy")

// Semaphore bounds how much work of one kind is under way, how many requests wait, and for
// how long. It is safe for concurrent use.
type Semaphore struct {
	slots      chan struct{}
	waiting    atomic.Int64
	maxWaiting int64
	patience   time.Duration
}

func newSemaphore(slots, maxWaiting int, patience time.Duration) *Semaphore {
	return &Semaphore{
		slots: make(chan struct{}, max(1, slots)), maxWaiting: int64(maxWaiting), patience: patience,
	}
}

// Acquire takes a slot. It returns ErrBusy when too many requests wait already or none became free
// in time, or the context's error. After nil, release must be called.
func (s *Semaphore) Acquire(ctx context.Context) error {
	select {
	case s.slots <- struct{}{}:
		return nil
	default:
	}
	if s.waiting.Add(1) > s.maxWaiting {
		s.waiting.Add(-1)
		return ErrBusy
	}
	defer s.waiting.Add(-1)
	timer := time.NewTimer(s.patience)
	defer timer.Stop()
	select {
	case s.slots <- struct{}{}:
		return nil
	case <-timer.C:
		return ErrBusy
	case <-ctx.Done():
		return ctx.Err()
	}
}

// Wait takes a slot however long that takes: it is for a request whose answer has begun. Its error
// is the context's. After nil, release must be called.
func (s *Semaphore) Wait(ctx context.Context) error {
	select {
	case s.slots <- struct{}{}:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

// Release frees a slot.
func (s *Semaphore) Release() { <-s.slots }

// Quota shares an amount, of bytes or of slots, between clients, which K identifies. No client gets
// more than its part, so that one that keeps what it has takes nothing from the others. It is safe for
// concurrent use.
type Quota[K comparable] struct {
	all        *semaphore.Weighted
	each       int64 // the most for one client
	patience   time.Duration
	maxWaiting int64
	waiting    atomic.Int64

	mu sync.Mutex
	// of the clients that hold or wait for something; at most as many as there are requests
	parts map[K]*clientPart
}

// clientPart is what one client can have.
type clientPart struct {
	left  *semaphore.Weighted
	users int // requests that hold or wait for something
}

func newQuota[K comparable](all, each int64, maxWaiting int, patience time.Duration) *Quota[K] {
	each = min(each, all)
	return &Quota[K]{
		all: semaphore.NewWeighted(all), each: each, patience: patience, maxWaiting: int64(maxWaiting),
		parts: make(map[K]*clientPart),
	}
}

// Share is what one request holds of a quota. It is for one goroutine.
type Share struct {
	all    *semaphore.Weighted
	part   *clientPart
	leave  func() // tells the quota that the request has ended
	amount int64
}

// Acquire takes n, or a client's whole part where that is less. It returns ErrBusy when too many
// requests wait already or the amount did not become free in time, or the context's error. After
// nil, release must be called.
func (q *Quota[K]) Acquire(ctx context.Context, client K, n int64) (*Share, error) {
	n = min(n, q.each)
	s := q.newShare(client)
	if err := q.acquirePart(ctx, s.part, n); err != nil {
		s.leave()
		return nil, err
	}
	s.amount = n
	return s, nil
}

// TryAcquire takes n, or a client's whole part where that is less, or returns nil if that is not
// free now.
func (q *Quota[K]) TryAcquire(client K, n int64) *Share {
	n = min(n, q.each)
	s := q.newShare(client)
	if !s.part.left.TryAcquire(n) {
		s.leave()
		return nil
	}
	if !q.all.TryAcquire(n) {
		s.part.left.Release(n)
		s.leave()
		return nil
	}
	s.amount = n
	return s
}

func (q *Quota[K]) acquirePart(ctx context.Context, p *clientPart, n int64) error {
	if p.left.TryAcquire(n) {
		if q.all.TryAcquire(n) {
			return nil
		}
		p.left.Release(n)
	}
	defer q.waiting.Add(-1)
	if q.waiting.Add(1) > q.maxWaiting {
		return ErrBusy
	}
	patient, cancel := context.WithTimeout(ctx, q.patience)
	defer cancel()
	err := p.left.Acquire(patient, n)
	if err == nil {
		if err = q.all.Acquire(patient, n); err != nil {
			p.left.Release(n)
		}
	}
	if err != nil && ctx.Err() == nil {
		return ErrBusy
	}
	return err
}

// newShare returns a share that holds nothing yet.
func (q *Quota[K]) newShare(client K) *Share {
	q.mu.Lock()
	defer q.mu.Unlock()
	p := q.parts[client]
	if p == nil {
		p = &clientPart{left: semaphore.NewWeighted(q.each)}
		q.parts[client] = p
	}
	p.users++
	return &Share{all: q.all, part: p, leave: func() { q.removeUser(client, p) }}
}

func (q *Quota[K]) removeUser(client K, p *clientPart) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if p.users--; p.users == 0 {
		delete(q.parts, client)
	}
}

// Shrink releases what exceeds n.
func (s *Share) Shrink(n int64) {
	if over := s.amount - n; over > 0 {
		s.all.Release(over)
		s.part.left.Release(over)
		s.amount = n
	}
}

// Release releases everything.
func (s *Share) Release() {
	s.Shrink(0)
	s.leave()
}
