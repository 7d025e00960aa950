package view

import (
	"context"
	"fmt"
	"time"
)

// saveRetry is the pause after a write has failed, for example on a full disk.
const saveRetry = 30 * time.Second

// Store keeps tables. A *store.Store is one.
type Store interface {
	State(space string) (map[string][]byte, error)
	PutState(ctx context.Context, space, key string, value []byte) error
}

// Table ties some of a part's memory to a space of the store's state. The part keeps the only copy of
// the values, in whatever form suits it.
type Table struct {
	Space string // a stored name
	// Load takes a saved value. If it is nil, the space is not read.
	Load func(key string, value []byte)
	// Encode returns the present value of a key. An empty value removes the key.
	Encode func(key string) ([]byte, error)
}

// Tables are the tables of one part. They are loaded and saved in the order in which they were added,
// and a table is not saved while an earlier one fails. The methods other than Add are safe for
// concurrent use.
type Tables struct {
	store  Store
	tables []table
	wake   Signal
	turn   chan struct{} // has a token while somebody saves
}

type table struct {
	Table
	unsaved *Pending[string]
}

// NewTables returns a set without tables.
func NewTables(store Store) *Tables { return &Tables{store: store, turn: make(chan struct{}, 1)} }

// Add adds a table, and returns the set in which the part marks each key whose value has changed.
func (t *Tables) Add(added Table) (unsaved *Pending[string]) {
	unsaved = NewPending[string](&t.wake)
	t.tables = append(t.tables, table{added, unsaved})
	return unsaved
}

// Load passes all saved values to their tables. The errors are those of the store.
func (t *Tables) Load() error {
	for _, table := range t.tables {
		if table.Load == nil {
			continue
		}
		saved, err := t.store.State(table.Space)
		if err != nil {
			return fmt.Errorf("loading the state %q: %w", table.Space, err)
		}
		for key, value := range saved {
			table.Load(key, value)
		}
	}
	return nil
}

// Save returns once every key that was marked before the call is in the store. The errors are those of
// the store, the context and [Table.Encode].
func (t *Tables) Save(ctx context.Context) error {
	select {
	case t.turn <- struct{}{}:
		defer func() { <-t.turn }()
	case <-ctx.Done():
		return ctx.Err()
	}
	for _, table := range t.tables {
		err := table.unsaved.Drain(ctx, func(ctx context.Context, key string) error {
			value, err := table.Encode(key)
			if err != nil {
				return err
			}
			return t.store.PutState(ctx, table.Space, key, value)
		})
		if err != nil {
			return fmt.Errorf("saving the state %q: %w", table.Space, err)
		}
	}
	return nil
}

// Discard unmarks all keys. A follower saves nothing, so its marks would only use memory.
func (t *Tables) Discard() {
	for _, table := range t.tables {
		table.unsaved.clear()
	}
}

// Job returns the job that saves marked keys. A [Runtime] runs it for [Part.Tables].
func (t *Tables) Job() Job {
	return Job{
		Failure: "cannot save what the node has found out, so it will try again", Role: Leader,
		Step: Once(t.Save), Wake: &t.wake, Retry: saveRetry,
	}
}
