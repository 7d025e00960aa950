package accounts

import (
	"sync"
	"time"

	lru "github.com/hashicorp/golang-lru/v2/simplelru"

	"mirnode/internal/base/recent"
)

const maxPending = 10_000 // of each kind: ceremonies of passkeys, and programs that wait for their owner

// pending holds what waits for a person for some minutes, under a random name. It is in memory: after
// a restart people begin anew. The oldest give way.
type pending[T any] struct {
	mu  sync.Mutex
	all recent.Unlocked[string, waiting[T]]
}

type waiting[T any] struct {
	value   T
	expires time.Time
}

func newPending[T any]() *pending[T] {
	all, err := lru.NewLRU[string, waiting[T]](maxPending, nil)
	if err != nil {
		panic(err) // for sizes below one
	}
	return &pending[T]{all: all}
}

func (p *pending[T]) put(name string, value T, expires time.Time) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.all.Add(name, waiting[T]{value, expires})
}

// get returns what waits; ok is false once it has expired.
func (p *pending[T]) get(name string, now time.Time) (value T, ok bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	w, ok := p.all.Peek(name)
	return w.value, ok && now.Before(w.expires)
}

// take returns what waits, once.
func (p *pending[T]) take(name string, now time.Time) (value T, ok bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	w, ok := p.all.Peek(name)
	p.all.Remove(name)
	return w.value, ok && now.Before(w.expires)
}
