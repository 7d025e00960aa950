package logtime

import (
	"context"
	"fmt"
	"slices"
	"time"

	"mirnode/internal/serving/view"
	"mirnode/protocol"
	"mirnode/store"
)

// The findings of a past or inherited observer count only within a part of its log. The store's hook does not
// say where a record was logged, so this file reads those findings from the store.

// rereadRetry is the pause after the store could not be read.
const rereadRetry = 5 * time.Second

// ObserversChanged has the findings of other nodes read again. It does not block.
func (t *Times) ObserversChanged() { t.wake.Send() }

// Job returns the job that reads the findings again. It calls changed whenever that has changed any.
func (t *Times) Job(changed func()) view.Job {
	step := func(ctx context.Context) error {
		before := t.learned.Load()
		err := t.Reread(ctx)
		if t.learned.Load() != before {
			changed()
		}
		return err
	}
	return view.Job{
		Failure: "cannot read what observers have found about late entries", Step: view.Once(step), Wake: &t.wake,
		Retry: rereadRetry,
	}
}

// Reread takes the findings that the store holds, as far as they count now. The error is the store's.
func (t *Times) Reread(ctx context.Context) error {
	observers := t.options.Observers.Get()
	var counting []*protocol.LateEntries
	err := t.store.EachDeclaration(ctx, protocol.KindLateEntries, func(d store.LoggedDeclaration) error {
		late, ok := d.Declaration.(*protocol.LateEntries)
		counts := func(p store.LogPosition) bool { return !observers.Excludes(late.Observer, p.Origin, p.Index) }
		if ok && (!observers.Limited(late.Observer) || slices.ContainsFunc(d.Positions, counts)) {
			counting = append(counting, late)
		}
		return nil
	})
	if err != nil {
		return fmt.Errorf("reading the statements about late entries: %w", err)
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, byObserver := range t.floors {
		for observer := range byObserver {
			if observers.Limited(observer) {
				delete(byObserver, observer)
				delete(t.logs, observer)
				t.learned.Add(1)
			}
		}
	}
	for _, late := range counting {
		t.addFloor(late.Observer, late.Log.String(), floor{late.From, late.NotBefore})
	}
	return nil
}
