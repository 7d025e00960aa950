package private

import (
	"context"
	"encoding/json"
	"time"

	"mirnode/internal/serving/moderation/restore"
	"mirnode/store"
)

// Erasures and undos outlast a restore in two places: in the journal of revocations, and in the log, whose
// end peers return. This file repeats both kinds. Every step does nothing if the store has the removal.

// ReapplyRemovals repeats the undos and erasures in the journal, and returns how many of their events the
// store still held.
func (e *Events) ReapplyRemovals(ctx context.Context) (removed int, _ error) {
	undone, err := e.reapplyUndos(ctx)
	if err != nil {
		return undone, err
	}
	erased, err := e.reapplyErasures(ctx)
	return undone + erased, err
}

// Settle repeats the removals whose entries peers have returned, and logs those that have been waiting for
// the log. It returns how many events it has removed, and costs nothing if nothing waits.
func (e *Events) Settle(ctx context.Context) (removed int, _ error) {
	for {
		found, err := e.Store.RecoveredRemovals(ctx)
		if err != nil {
			return removed, err
		}
		if found == nil {
			return removed, e.Store.LogRemovals(ctx)
		}
		count, err := e.repeat(ctx, found)
		removed += count
		if err != nil {
			return removed, err
		}
	}
}

// Ready returns nil once the node knows of all removals that it can learn of. Call it before events are
// compared with the stored ones, which might otherwise be removed just after they have counted as known.
// The errors are those of [store.Store.Ready], and faults of the store.
func (e *Events) Ready(ctx context.Context) error {
	if e == nil {
		return nil
	}
	if err := e.Store.Recovering(); err != nil {
		return err
	}
	_, err := e.Settle(ctx)
	return err
}

// repeat applies some removals from the log. They stay queued until the last step, so a crash loses none.
func (e *Events) repeat(ctx context.Context, found *store.Recovered) (removed int, _ error) {
	for _, user := range found.Users { // first, because only the claims have the subjects
		if err := e.forget(ctx, user.Domain, user.Subject); err != nil {
			return 0, err
		}
	}
	removed, err := e.erase(ctx, found.Erasures)
	if err != nil {
		return removed, err
	}
	for _, trace := range found.Undos {
		if err := e.recordUndo(ctx, trace); err != nil {
			return removed, err
		}
		count, err := e.Store.RepeatUndo(ctx, trace)
		if err != nil {
			return removed, err
		}
		removed += count
	}
	return removed, e.Store.FinishRemovals(ctx, found)
}

// recordedAfter reports whether the journal has a later erasure or undo of the same thing, which includes
// one at this time.
func (e *Events) recordedAfter(key restore.Key, at time.Time) bool {
	var recorded struct {
		At time.Time `json:"at"`
	}
	return json.Unmarshal([]byte(e.Revocations.State(key)), &recorded) == nil && recorded.At.After(at)
}
