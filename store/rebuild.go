package store

import (
	"context"
	"errors"
	"runtime"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"mirnode/store/kv"
)

// maxReaders bounds the goroutines that read log.db at the start.
const maxReaders = 8

// stopEvery is after how many records a start or a rebuild checks whether the store is being
// closed.
const stopEvery = 4_096

// catchUp reads the records that the index file lacks into a memtable, flushes what is too much for
// memory, and puts the index into use. It returns the number of records. Nothing is appended
// meanwhile. It stops early, with errStopped, when the store is closed.
func (s *Store) catchUp(file *indexFile) (records uint64, err error) {
	x := indexed{file: file, active: newMemtable()}
	from, most := file.highWater+1, uint64(2*s.options.FlushClaims)
	records = s.lastSeq + 1 - from
	if s.options.follower() && records > 2*most {
		return 0, errNoLeader
	}
	for next := from; next <= s.lastSeq; {
		to := min(next+most-1, s.lastSeq)
		t, err := s.readMemtable(&x, next, to)
		if err != nil {
			return 0, err
		}
		if err := s.shift(&x, t); err != nil {
			return 0, err
		}
		if next = to + 1; next <= s.lastSeq {
			s.logger.Info("indexing", "records", to+1-from, "of", records)
		}
	}
	if err := s.indexMended(&x, from); err != nil {
		return 0, err
	}
	if err := s.readUnindexed(x.active.remove); err != nil {
		return 0, err
	}
	file.readers, file.found = &s.readers, s.indexDamaged
	s.state.Lock()
	s.state.indexed = x
	s.state.Unlock()
	if _, lost := s.db.damage.count(); lost > 0 { // before one of them can be appended again
		_, err = s.identify(context.Background())
	}
	return records, err
}

// shift makes t the active memtable, and the active one that which is being flushed. It flushes an
// earlier one itself.
func (s *Store) shift(x *indexed, t *memtable) error {
	if x.flushing != nil {
		if err := s.flush(x.file, x.flushing, func(time.Duration) {}); err != nil {
			return err
		}
		x.flushing = nil
	}
	if x.active.size() > 0 {
		x.flushing = x.active
	}
	x.active = t
	return nil
}

// part is what one goroutine read of log.db.
type part struct {
	names         []names
	entries       []indexEntry // sorted
	deactivations []deactivation
	damaged       []logRecord // what is left of them
}

// readMemtable makes a memtable of the records with these sequences. Several goroutines read a part
// each and sort its keys: a memtable is built much faster from sorted keys.
func (s *Store) readMemtable(x *indexed, from, to uint64) (*memtable, error) {
	count := to + 1 - from
	parts := make([]part, min(runtime.GOMAXPROCS(0), maxReaders))
	var group errgroup.Group
	for i := range parts {
		first, end := from+count*uint64(i)/uint64(len(parts)), from+count*uint64(i+1)/uint64(len(parts))
		group.Go(func() error {
			p := &parts[i]
			p.names, p.entries = make([]names, 0, end-first), make([]indexEntry, 0, 3*(end-first))
			err := s.readRecords(first, end-1, func(r *logRecord) error {
				if r.Seq%stopEvery == 0 && s.stopping() {
					return errStopped
				}
				return p.add(r, s.indexKeysOf)
			})
			slices.SortFunc(p.entries, func(a, b indexEntry) int { return compareKeys(a.key, b.key) })
			return err
		})
	}
	if err := group.Wait(); err != nil {
		return nil, err
	}
	t := newMemtable()
	t.ids, t.hashes = make(map[shortHash]uint64, count), make(map[shortHash]uint64, count)
	for _, p := range parts {
		for i := range p.names {
			t.name(&p.names[i])
		}
	}
	for e, ok := takeLeast(parts); ok; e, ok = takeLeast(parts) {
		t.addToFilter(e.indexKey)
		t.indexKeys.Load(e)
	}
	t.lastSeq = to
	for _, p := range parts {
		if err := s.nameDamaged(t, p.damaged); err != nil {
			return nil, err
		}
	}
	return t, s.deactivateAgain(x, t, parts)
}

func (p *part) add(r *logRecord, indexKeysOf func(*logRecord) (recordIndexKeys, error)) error {
	if r.damaged { // so that a look-up of it returns the damage; its index keys follow when it is mended
		p.damaged = append(p.damaged, *r)
		return nil
	}
	indexKeys, err := indexKeysOf(r)
	if err != nil {
		return err
	}
	p.names = append(p.names, r.names())
	entries := indexKeys.entries(r.Seq)
	p.entries = append(p.entries, entries[:indexKeys.count]...)
	p.noteDeactivation(r)
	return nil
}

// takeLeast takes the least entry of all parts.
func takeLeast(parts []part) (indexEntry, bool) {
	least := -1
	for i := range parts {
		if len(parts[i].entries) > 0 && (least < 0 ||
			compareKeys(parts[i].entries[0].key, parts[least].entries[0].key) < 0) {
			least = i
		}
	}
	if least < 0 {
		return indexEntry{}, false
	}
	e := parts[least].entries[0]
	parts[least].entries = parts[least].entries[1:]
	return e, true
}

// readRecords passes the records with these sequences to add, in order. Their bytes are good until
// add returns. Of a damaged one it passes what is left.
func (s *Store) readRecords(from, to uint64, add func(*logRecord) error) error {
	return s.db.view(func(tx kv.Tx) error { return s.db.readRecords(tx, from, to, add) })
}

// readUnindexed passes the keys of erased records that may still be in the index to remove.
func (s *Store) readUnindexed(remove func(seq uint64, keys [3]key)) error {
	return s.db.view(func(tx kv.Tx) error {
		return kv.Each(tx.Bucket(unindexedBucket), func(k, v []byte) error {
			if len(k) != 8 || len(v) != 3*keyBytes {
				return &CorruptError{File: s.db.path, Reason: "the index keys of an erased record are invalid"}
			}
			remove(beUint64(k), [3]key{parseKey(v), parseKey(v[keyBytes:]), parseKey(v[2*keyBytes:])})
			return nil
		})
	})
}

// rebuilds rebuilds index.db while the store is in use. Until that is done, calls that need the
// index return ErrIndexing.
type rebuilds struct {
	store *Store
	last  time.Time     // when the last one ended, whether it succeeded or not
	wait  time.Duration // how long after that the next one may begin
}

const (
	// maxRebuildWait bounds the pause between two rebuilds, in probe intervals: ten minutes by
	// default.
	maxRebuildWait = 128
	// calmAfter is how many of the longest pauses an index must last, for the next damage to be
	// repaired at once again.
	calmAfter = 6
)

// next rebuilds the index, or returns how long that must wait: a disk that goes on failing is not
// written to without a pause.
func (r *rebuilds) next() (wait time.Duration) {
	s, longest := r.store, maxRebuildWait*r.store.options.ProbeInterval
	since := time.Since(r.last)
	if r.last.IsZero() || since > calmAfter*longest {
		r.wait = 0
	}
	if since < r.wait {
		return r.wait - since
	}
	err := s.rebuildIndex()
	if errors.Is(err, errStopped) {
		return longest // the loop ends
	}
	r.last, r.wait = time.Now(), min(max(2*r.wait, s.options.ProbeInterval), longest)
	if err != nil {
		s.logger.Error("the index could not be rebuilt", "error", err, "next", r.wait)
		return r.wait
	}
	return 0
}

// indexDamaged wakes the flush loop, and a committer that waits for a flush.
func (s *Store) indexDamaged() {
	notify(s.flushWanted)
	notify(s.fault.changed)
}

// rebuildIndex replaces the damaged file by a new one. Nothing is appended meanwhile, since
// duplicates could not be found. The old file is only removed: bbolt may hold its locks for good,
// and look-ups may still read it.
func (s *Store) rebuildIndex() error {
	// The transaction that was under way when the damage was found ends first. Later ones are
	// refused.
	s.writing.Lock()
	lastSeq, dropped := s.lastSeq, s.indexed()
	s.ids.addAll(dropped.active) // a follower goes on with what the leader has flushed of them
	s.ids.addAll(dropped.flushing)
	s.writing.Unlock()
	began, old := time.Now(), s.index()
	if err := old.discard(s.options); err != nil {
		return err
	}
	file := newIndexFile(old.dir, s.logger)
	if err := file.open(s.db, lastSeq, s.options); err != nil {
		return err
	}
	records, err := s.catchUp(file)
	if err != nil {
		return errors.Join(err, file.Close())
	}
	s.readers.renew()
	notify(s.flushed)
	s.fault.set(faultFlush, nil, s.logger)
	s.logger.Info("the index is rebuilt", "records", records, "took", time.Since(began).Round(time.Millisecond))
	go func() { _ = old.Close() }() // when the last look-up has left it, which may be never
	return nil
}
