package private

import (
	"context"
	"encoding/json"
	"time"

	"mirnode/internal/serving/moderation/restore"
	"mirnode/store"
)

// undo is the state of an undone run in the journal of revocations. Its JSON is a stored format.
type undo struct {
	At     time.Time `json:"at"`
	Seq    uint64    `json:"seq,string"`
	Logged bool      `json:"logged,omitempty"`
}

// UndoRun removes the events of an issuer's run, and returns the run as it is then and their number. It
// writes the journal first, so that the next start completes an undo that a crash cut off. Errors are
// store.ErrNotFound, and faults of the store.
func (e *Events) UndoRun(ctx context.Context, issuer string, seen *store.Run) (_ *store.Run, removed int, _ error) {
	if e == nil {
		return nil, 0, store.ErrNotFound
	}
	if !seen.UndoneAt.IsZero() {
		return seen, 0, nil
	}
	trace, err := e.Store.TraceUndo(ctx, issuer, seen.ID)
	if err != nil {
		return nil, 0, err
	}
	if err := e.recordUndo(ctx, trace); err != nil {
		return nil, 0, err
	}
	return e.Store.UndoEventsRun(ctx, issuer, seen.ID)
}

func (e *Events) recordUndo(ctx context.Context, trace store.UndoTrace) error {
	key := restore.Key{Kind: restore.Undo, Hash: trace.Run}
	state, err := json.Marshal(undo{trace.At, trace.Seq, trace.Logged})
	if err != nil || e.recordedAfter(key, trace.At) {
		return err
	}
	return e.Revocations.Record(ctx, restore.States{key: string(state)})
}

// reapplyUndos removes the events that the journal says are undone, and returns how many of them the
// store still held.
func (e *Events) reapplyUndos(ctx context.Context) (removed int, _ error) {
	for key, state := range e.Revocations.All(restore.Undo) {
		var recorded undo
		if err := json.Unmarshal([]byte(state), &recorded); err != nil {
			return removed, err
		}
		trace := store.UndoTrace{Run: key.Hash, At: recorded.At, Seq: recorded.Seq, Logged: recorded.Logged}
		count, err := e.Store.RepeatUndo(ctx, trace)
		if err != nil {
			return removed, err
		}
		removed += count
	}
	return removed, nil
}
