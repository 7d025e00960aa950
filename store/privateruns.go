package store

import (
	"cmp"
	"context"
	"slices"
	"sort"
	"time"

	"mirnode/store/internal/indexkey"
	"mirnode/store/internal/privatedb"
	"mirnode/store/kv"
)

// PrivateRun is the private claims that an issuer has sent under one name, in one or more requests.
type PrivateRun struct {
	ID     [16]byte
	At     time.Time // of its first request that stored anything
	Claims int       // that it has stored, including any that have been erased since
	// UndoneAt is zero unless all of the run has been undone.
	UndoneAt time.Time
}

// addToRun records the claims that a request has just stored.
func (t *transaction) addToRun(shelf uint64, run string, results []PrivateResult) error {
	part := privatedb.Part{Run: privatedb.RunID(t.store.mark("run %s", run)), At: t.time()}
	for i := range results {
		if r := &results[i]; r.Err == nil && !r.Duplicate {
			part.First, part.Count = cmp.Or(part.First, r.Seq), part.Count+1
		}
	}
	if run == "" || part.Count == 0 {
		return nil
	}
	return privatedb.PutPart(t.tx, shelf, part)
}

// PrivateRuns returns up to limit of an issuer's runs, beginning with the one that stored a claim last.
func (s *Store) PrivateRuns(ctx context.Context, issuer string, limit int) (runs []PrivateRun, _ error) {
	err := s.view(ctx, func(tx kv.Tx) error {
		runs = nil
		places := make(map[privatedb.RunID]int)
		for part := range privatedb.Parts(tx, s.privateShelf(issuer)) {
			i, listed := places[part.Run]
			if !listed && len(runs) == limit {
				continue
			}
			if !listed {
				i, places[part.Run] = len(runs), len(runs)
				runs = append(runs, PrivateRun{ID: part.Run, UndoneAt: part.UndoneAt})
			}
			runs[i].add(part)
		}
		return nil
	})
	return runs, err
}

// add adds a part that is older than those before it.
func (r *PrivateRun) add(part privatedb.Part) {
	r.At, r.Claims = part.At, r.Claims+int(part.Count)
	if part.UndoneAt.IsZero() {
		r.UndoneAt = time.Time{}
	}
}

// UndoPrivateRun deletes the claims of one of an issuer's runs, so that their events can be stored again.
// It returns the run, and how many claims it has deleted. After an error it can be called again. Errors:
// ErrNotFound, and those of writing.
func (s *Store) UndoPrivateRun(ctx context.Context, issuer string, id [16]byte) (_ PrivateRun, removed int, _ error) {
	shelf := s.privateShelf(issuer)
	var parts []privatedb.Part
	err := s.view(ctx, func(tx kv.Tx) error {
		parts = nil
		for part := range privatedb.Parts(tx, shelf) {
			if part.Run == id {
				parts = append(parts, part)
			}
		}
		return nil
	})
	if err != nil || len(parts) == 0 {
		return PrivateRun{}, 0, cmp.Or(err, ErrNotFound)
	}
	open := slices.DeleteFunc(slices.Clone(parts), func(p privatedb.Part) bool { return !p.UndoneAt.IsZero() })
	if removed, err = s.removeParts(ctx, shelf, open); err != nil {
		return PrivateRun{}, removed, err
	}
	now := s.options.Now().UTC().Truncate(time.Millisecond)
	run := PrivateRun{ID: id, UndoneAt: cmp.Or(parts[0].UndoneAt, now)}
	for _, part := range parts {
		part.UndoneAt = now
		run.add(part)
	}
	return run, removed, s.markUndone(ctx, shelf, open, now)
}

// removeParts walks a shelf, and deletes the claims of some parts, which are sorted newest first.
func (s *Store) removeParts(ctx context.Context, shelf uint64, parts []privatedb.Part) (removed int, _ error) {
	inParts := func(seq uint64) bool {
		i := sort.Search(len(parts), func(i int) bool { return parts[i].First <= seq })
		return i < len(parts) && seq < parts[i].First+parts[i].Count
	}
	for from, more := (indexkey.Key{IndexKey: shelf}), len(parts) > 0; more; {
		var keys []indexkey.Key
		start := from
		err := s.viewPrivate(ctx, func(db privatedb.DB) error {
			keys, more = nil, false
			for key := range db.Shelf(start) {
				if len(keys) == MaxBatch {
					from, more = key, true
					break
				}
				if inParts(key.At.Seq()) {
					keys = append(keys, key)
				}
			}
			return nil
		})
		if err != nil || len(keys) == 0 {
			return removed, err
		}
		deleted := 0
		r := &request{weight: len(keys), waitForResult: true}
		r.work = func(t *transaction) (refused, failed error) {
			db, _ := privatedb.Open(t.tx) // the keys are from there
			deleted, failed = db.Remove(keys)
			t.changed = t.changed || deleted > 0
			return nil, failed
		}
		if err := s.submit(ctx, r).err; err != nil {
			return removed, err
		}
		removed += deleted
	}
	return removed, nil
}

func (s *Store) markUndone(ctx context.Context, shelf uint64, parts []privatedb.Part, now time.Time) error {
	if len(parts) == 0 {
		return nil
	}
	r := &request{weight: 1, waitForResult: true}
	r.work = func(t *transaction) (refused, failed error) {
		t.changed = true
		for _, part := range parts {
			part.UndoneAt = now
			if err := privatedb.PutPart(t.tx, shelf, part); err != nil {
				return nil, err
			}
		}
		return nil, nil
	}
	return s.submit(ctx, r).err
}
