package store

import (
	"cmp"
	"context"
	"slices"
	"time"

	"mirnode/store/internal/indexkey"
	"mirnode/store/internal/privatedb"
	"mirnode/store/kv"
)

// RunAssertions returns the hashes in the IDs of up to limit of a run's assertions, in the order in which
// they were stored, and the cursor of the next page, or "". Errors: ErrCursor, and those of reading.
func (s *Store) RunAssertions(
	ctx context.Context, issuer string, run *Run, limit int, cursor string,
) (ids [][32]byte, next string, _ error) {
	const seqBytes = 8
	list := run.ID.String() + " of " + issuer
	after, err := s.rowAfter(cursor, list)
	if err != nil || run.Kind != AssertionsRun {
		return nil, "", err
	}
	if after != nil {
		after = after[:seqBytes]
	}
	prefix := s.runKey(issuer, run.ID).bytes()
	var rows []teamRow
	err = s.view(ctx, func(tx kv.Tx) (err error) {
		rows, err = runItems.read(tx, prefix, after, limit+1)
		return err
	})
	if len(rows) > limit {
		rows = rows[:limit]
		var position [sortBytes]byte
		copy(position[:], rows[limit-1].key[len(prefix):])
		next = s.SealCursor(position, list)
	}
	for _, row := range rows {
		ids = append(ids, [32]byte(row.value))
	}
	return ids, next, err
}

// NoteRunUndone records that the assertions of a run have been revoked, and returns the run as it is then.
// seen is the run as it was before the caller checked that. Errors: ErrConflict if the run has grown
// since, and those of writing.
func (s *Store) NoteRunUndone(ctx context.Context, issuer string, seen *Run) (run *Run, _ error) {
	key := s.runKey(issuer, seen.ID)
	r := &request{weight: 1, waitForResult: true}
	r.work = func(t *transaction) (refused, failed error) {
		if run, refused = readRun(t.tx, key); run == nil {
			return cmp.Or(refused, ErrNotFound), nil
		}
		if run.Count != seen.Count {
			return ErrConflict, nil
		}
		return nil, t.markUndone(key, run)
	}
	err := s.submit(ctx, r).err
	return run, err
}

// markUndone gives a run the time of its undoing, unless it has one.
func (t *transaction) markUndone(key runKey, run *Run) error {
	if run.UndoneAt.IsZero() {
		run.UndoneAt = time.UnixMilli(t.store.options.Now().UnixMilli()).UTC()
	}
	return runRows.set(t, key.bytes(), run.encode())
}

// UndoEventsRun deletes the private claims of a run, so that their events can be stored again. It returns
// the run, and how many claims it has deleted. Its time depends only on the size of the run. After an error
// it can be called again. Errors: ErrNotFound, and those of writing.
func (s *Store) UndoEventsRun(ctx context.Context, issuer string, id RunID) (run *Run, removed int, _ error) {
	key := s.runKey(issuer, id)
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
			if deleted, failed = t.removeClaims(key.shelf, items); failed != nil || more {
				return nil, failed
			}
			return nil, t.markUndone(key, run)
		}
		if err := s.submit(ctx, r).err; err != nil {
			return nil, removed, err
		}
		removed += deleted
	}
	return run, removed, nil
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
		for at := range slices.Chunk(item.value, sortBytes) {
			claims = append(claims, indexkey.Key{IndexKey: shelf, At: indexkey.ParseSort(at)})
		}
	}
	if err := runItems.remove(t, keys); err != nil {
		return 0, err
	}
	return db.Remove(claims)
}
