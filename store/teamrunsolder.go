package store

import (
	"bytes"
	"context"
	"maps"
	"slices"
	"sort"
	"time"

	"mirnode/store/internal/indexkey"
	"mirnode/store/internal/privatedb"
	"mirnode/store/kv"
)

// Releases before 1.0 kept a run of events as ranges of sequences ([privatedb.Part]), so undoing one took a
// walk over all of the issuer's claims. A start makes that walk once, and moves the runs to the buckets of
// teamruns.go.

// movedAtOnce is about how many of the older rows one transaction moves.
const movedAtOnce = 5000

// olderPart is a request of an older run, with the item that lists the claims which it still has.
type olderPart struct {
	privatedb.Part
	item []byte
}

// moveOlderRuns moves all runs that an earlier release has stored. It can be repeated after a crash, because
// each run moves in one transaction.
func (s *Store) moveOlderRuns(ctx context.Context) error {
	for {
		var shelf uint64
		var parts []olderPart
		err := s.view(ctx, func(tx kv.Tx) error {
			shelf, parts = readOlderShelf(tx)
			return nil
		})
		if err != nil || len(parts) == 0 {
			return err
		}
		if err := s.moveOlderShelf(ctx, shelf, parts); err != nil {
			return err
		}
	}
}

// readOlderShelf returns the parts of the first shelf that has any, newest first.
func readOlderShelf(tx kv.Tx) (shelf uint64, parts []olderPart) {
	for of, part := range privatedb.Parts(tx) {
		if parts != nil && of != shelf {
			break
		}
		shelf = of
		parts = append(parts, olderPart{Part: part})
	}
	if parts == nil {
		return 0, nil
	}
	db, _ := privatedb.Open(tx) // every part has stored a claim
	for key := range db.Shelf(indexkey.Key{IndexKey: shelf}) {
		seq := key.At.Seq()
		i := sort.Search(len(parts), func(i int) bool { return parts[i].First <= seq })
		if i < len(parts) && seq < parts[i].First+parts[i].Count && parts[i].UndoneAt.IsZero() {
			parts[i].item = key.At.AppendTo(parts[i].item)
		}
	}
	return shelf, parts
}

func (s *Store) moveOlderShelf(ctx context.Context, shelf uint64, parts []olderPart) error {
	byRun := make(map[RunID][]olderPart)
	for _, part := range parts {
		byRun[part.Run] = append(byRun[part.Run], part)
	}
	// In the order of their keys, the rows fill one page after another.
	waiting := slices.SortedFunc(maps.Keys(byRun), func(a, b RunID) int { return bytes.Compare(a[:], b[:]) })
	for len(waiting) > 0 {
		var keys [][]byte
		for size := 0; size < movedAtOnce && len(keys) < len(waiting); {
			id := waiting[len(keys)]
			keys = append(keys, runKey{shelf, id}.bytes())
			size += len(byRun[id])
		}
		r := &request{weight: MaxBatch, waitForResult: true}
		r.work = func(t *transaction) (refused, failed error) {
			runRows.expect(t.tx, keys)
			for _, id := range waiting[:len(keys)] {
				if err := t.moveOlderRun(runKey{shelf, id}, byRun[id]); err != nil {
					return nil, err
				}
			}
			return nil, nil
		}
		if err := s.submit(ctx, r).err; err != nil {
			return err
		}
		waiting = waiting[len(keys):]
	}
	return nil
}

// moveOlderRun moves the parts of one run, which are sorted newest first.
func (t *transaction) moveOlderRun(key runKey, parts []olderPart) error {
	run, err := readRun(t.tx, key) // it is there if an earlier program has continued it
	if err != nil {
		return err
	}
	if run == nil {
		first := parts[len(parts)-1]
		run = &Run{
			RunRequest: RunRequest{ID: key.id, Kind: EventsRun}, StartedAt: first.At, UndoneAt: parts[0].UndoneAt,
		}
		if err := runOrder.insert(t, run.orderKey(key.shelf, first.First), key.id[:]); err != nil {
			return err
		}
	}
	for _, part := range parts {
		run.Count += int(part.Count)
		if part.UndoneAt.IsZero() {
			run.UndoneAt = time.Time{}
		}
		if err := privatedb.DeletePart(t.tx, key.shelf, part.Part); err != nil {
			return err
		}
		if part.item == nil || run.Kind != EventsRun {
			continue
		}
		if err := runItems.insert(t, key.item(part.First), part.item); err != nil {
			return err
		}
	}
	t.changed = true
	return runRows.set(t, key.bytes(), run.encode())
}
