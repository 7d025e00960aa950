package store

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"mirnode/store/internal/indexkey"
	"mirnode/store/internal/privatedb"
	"mirnode/store/internal/removal"
	"mirnode/store/kv"
)

// UndoTrace is enough to undo a run of events in any copy of this store. A run can store more after its
// undo, so the trace concerns only the claims that were stored by At, and whose sequences are at most Seq.
// Neither bound is enough alone: claims can share a millisecond, and a restored copy uses sequences again.
type UndoTrace struct {
	Run [32]byte // the run's ID and the beginning of its shelf, followed by zeros
	At  time.Time
	Seq uint64
	// Logged means that the undo gets an entry in the local log.
	Logged bool
}

// undo returns the log's name for the undoing of a run.
func (k runKey) undo() removal.Removal {
	var name [32]byte
	copy(name[:], slices.Concat(k.id[:], k.bytes()[:shelfBytes]))
	return removal.New(removal.UndoRun, name)
}

// TraceUndo returns the trace that undoes all that a run has stored by now. Errors are those of reading.
func (s *Store) TraceUndo(ctx context.Context, issuer string, id RunID) (UndoTrace, error) {
	trace := UndoTrace{Run: s.runKey(issuer, id).undo().Name(), Logged: true}
	err := s.viewPrivate(ctx, func(db privatedb.DB) error {
		trace.Seq = db.LastSeq()
		return nil
	})
	trace.At = time.UnixMilli(max(s.options.Now().UnixMilli(), s.lastIngested.Load())).UTC()
	return trace, err
}

// UndoEventsRun deletes the private claims of a run, so that their events can be stored again, and logs
// that it has. It returns the run, and how many claims it has deleted. Its time depends only on the size of the
// run. After an error it can be called again. Errors: ErrNotFound, and those of writing.
func (s *Store) UndoEventsRun(ctx context.Context, issuer string, id RunID) (run *Run, removed int, _ error) {
	return s.undoEvents(ctx, s.runKey(issuer, id), nil)
}

// RepeatUndo completes an undo that a crash has cut off, or that a restored copy lacks. It returns how many
// claims it has deleted. Errors are those of reading and writing.
func (s *Store) RepeatUndo(ctx context.Context, trace UndoTrace) (removed int, _ error) {
	id := RunID(trace.Run[:])
	shelf := trace.Run[len(id):removal.NameBytes]
	var key *runKey
	err := s.view(ctx, func(tx kv.Tx) error {
		if bucket := tx.Bucket(runRows); bucket != nil {
			if first, _ := kv.SeekWithin(bucket.Cursor(), shelf, len(shelf)); bytes.HasPrefix(first, shelf) {
				key = &runKey{beUint64(first), id}
			}
		}
		return nil
	})
	if err == nil && key != nil {
		_, removed, err = s.undoEvents(ctx, *key, &trace)
	}
	if errors.Is(err, ErrNotFound) { // the run began after the copy was made
		return 0, nil
	}
	return removed, err
}

// undoEvents deletes the claims of a run, a batch at a time. If bound is not nil, it deletes only those that
// the trace concerns. The transaction that deletes a run's last claims marks it as undone, and logs that.
func (s *Store) undoEvents(ctx context.Context, key runKey, bound *UndoTrace) (run *Run, removed int, _ error) {
	for more := true; more; {
		deleted := 0
		r := &request{weight: MaxBatch, waitForResult: true}
		r.work = func(t *transaction) (refused, failed error) {
			if run, refused = readRun(t.tx, key); run == nil || run.Kind != EventsRun {
				return cmp.Or(refused, ErrNotFound), nil
			}
			var items []teamRow
			if items, more, refused = nextItems(t.tx, key); refused != nil {
				return refused, nil
			}
			concerned := bound.concerned(t.tx, key.shelf, items)
			hasLater := len(concerned) < len(items)
			more = more && !hasLater
			deleted, failed = t.removeClaims(key.shelf, concerned)
			if failed != nil || more || hasLater || !run.UndoneAt.IsZero() {
				return nil, failed
			}
			return nil, t.finishUndo(key, run, cmp.Or(bound, &UndoTrace{At: s.options.Now(), Logged: true}))
		}
		if err := s.submit(ctx, r).err; err != nil {
			return nil, removed, err
		}
		removed += deleted
	}
	return run, removed, nil
}

func (t *transaction) finishUndo(key runKey, run *Run, trace *UndoTrace) error {
	if err := t.markUndone(key, run, trace.At); err != nil || !trace.Logged {
		return err
	}
	return t.logRemoval(key.undo(), trace.At)
}

// concerned returns the items up to the first that was stored after the undo. A nil trace concerns all.
func (u *UndoTrace) concerned(tx kv.Tx, shelf uint64, items []teamRow) []teamRow {
	db, exists := privatedb.Open(tx)
	if u == nil || !exists {
		return items
	}
	var claims []indexkey.Key
	var itemOf []int // of each claim
	for i, item := range items {
		if beUint64(item.key[len(item.key)-8:]) > u.Seq {
			items = items[:i]
			break
		}
		for _, key := range claimsOfItem(shelf, item) {
			claims = append(claims, key)
			itemOf = append(itemOf, i)
		}
	}
	db.ExpectClaims(claims)
	for i, key := range claims {
		if claim, err := db.Claim(key); err == nil && claim.IngestedAt.After(u.At) {
			return items[:itemOf[i]]
		}
	}
	return items
}

// claimsOfItem returns the keys of the claims that one request has stored.
func claimsOfItem(shelf uint64, item teamRow) (claims []indexkey.Key) {
	for at := range slices.Chunk(item.value, sortBytes) {
		claims = append(claims, indexkey.Key{IndexKey: shelf, At: indexkey.ParseSort(at)})
	}
	return claims
}

// nextItems returns the first items of a run of events, which together have about MaxBatch claims.
// more is false if the run has no others.
func nextItems(tx kv.Tx, key runKey) (items []teamRow, more bool, _ error) {
	const atOnce = 32 // an item may have a single claim, or MaxBatch
	prefix := key.bytes()
	var after []byte
	for claims := 0; ; {
		rows, err := runItems.read(tx, prefix, after, atOnce)
		for _, row := range rows {
			if claims >= MaxBatch {
				return items, true, nil
			}
			items = append(items, row)
			claims += len(row.value) / sortBytes
			after = row.key[len(prefix):]
		}
		if len(rows) < atOnce {
			return items, false, err
		}
	}
}

// removeClaims deletes some items of a run, and those of their claims that are still held.
func (t *transaction) removeClaims(shelf uint64, items []teamRow) (removed int, _ error) {
	db, exists := privatedb.Open(t.tx)
	if !exists || len(items) == 0 {
		return 0, nil
	}
	var claims []indexkey.Key
	keys := make([][]byte, len(items))
	for i, item := range items {
		keys[i] = item.key
		claims = append(claims, claimsOfItem(shelf, item)...)
	}
	if err := runItems.remove(t, keys); err != nil {
		return 0, err
	}
	return db.Remove(claims)
}
