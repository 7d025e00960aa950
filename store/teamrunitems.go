package store

import (
	"cmp"
	"context"
	"time"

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
		return nil, t.markUndone(key, run, s.options.Now())
	}
	err := s.submit(ctx, r).err
	return run, err
}

// markUndone gives a run the time of its undoing, unless it has one.
func (t *transaction) markUndone(key runKey, run *Run, at time.Time) error {
	if run.UndoneAt.IsZero() {
		run.UndoneAt = time.UnixMilli(at.UnixMilli()).UTC()
	}
	return runRows.set(t, key.bytes(), run.encode())
}
