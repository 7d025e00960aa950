package store

import (
	"context"
	"errors"
	"runtime"
	"time"

	"golang.org/x/sync/errgroup"

	"mirnode/store/internal/dbfile"
	"mirnode/store/internal/envelope"
	"mirnode/store/internal/index"
	"mirnode/store/internal/indexkey"
	"mirnode/store/internal/logdb"
	"mirnode/store/kv"
)

// maxReaders bounds the goroutines that read log.db at the start.
const maxReaders = 8

// stopEvery is after how many records a start or a rebuild checks whether the store is being
// closed.
const stopEvery = 4_096

// catchUp reads the records that the index file lacks into a memtable, flushes what is too much for
// memory, and puts the index into use. It returns the number of records. Nothing is appended
// meanwhile. It stops early, with index.ErrStopped, when the store is closed.
func (s *Store) catchUp(file *index.File) (records uint64, err error) {
	x := index.Index{File: file, Active: index.NewMemtable(0)}
	from, most := file.HighWater+1, uint64(2*s.options.FlushClaims)
	records = s.lastSeq + 1 - from
	if s.options.follower() && records > 2*most {
		return 0, dbfile.ErrNoLeader
	}
	if records > 2*most && records > s.lastSeq/2 {
		s.db.ReadAhead(s.stopping)
	}
	for next := from; next <= s.lastSeq; {
		to := min(next+most-1, s.lastSeq)
		t, err := s.readMemtable(&x, next, to)
		if err != nil {
			return 0, err
		}
		s.saveDamaged() // before a flush moves the index past them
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
	if err := s.readUnindexed(x.Active.Remove); err != nil {
		return 0, err
	}
	file.Views, file.Found = &s.readers, s.indexDamaged
	s.state.Lock()
	s.state.Index = x
	s.state.Unlock()
	if damaged, _ := s.db.Damage.Count(); damaged > 0 { // before one of them can be appended again
		_, err = s.identify(context.Background())
	}
	return records, err
}

// shift makes t the active memtable, and the active one that which is being flushed. It flushes an
// earlier one itself.
func (s *Store) shift(x *index.Index, t *index.Memtable) error {
	if x.Flushing != nil {
		if err := s.flush(x.File, x.Flushing, s.pace(nil)); err != nil {
			return err
		}
		x.Flushing = nil
	}
	if x.Active.Size() > 0 {
		x.Flushing = x.Active
	}
	x.Active = t
	return nil
}

// part is what one goroutine read of log.db.
type part struct {
	records       []indexed
	deactivations []deactivation
	damaged       []envelope.Decoded // what is left of them
}

// indexed is what the index has of a record.
type indexed struct {
	names     index.Names
	indexKeys indexkey.Set
}

// readMemtable makes a memtable of the records with these sequences. Several goroutines read a part
// each and derive its keys.
func (s *Store) readMemtable(x *index.Index, from, to uint64) (*index.Memtable, error) {
	count := to + 1 - from
	parts := make([]part, min(runtime.GOMAXPROCS(0), maxReaders))
	var group errgroup.Group
	for i := range parts {
		first, end := from+count*uint64(i)/uint64(len(parts)), from+count*uint64(i+1)/uint64(len(parts))
		group.Go(func() error {
			p := &parts[i]
			p.records = make([]indexed, 0, end-first)
			return s.readRecords(first, end-1, func(r *envelope.Decoded) error {
				if r.Seq%stopEvery == 0 && s.stopping() {
					return index.ErrStopped
				}
				return p.add(r, s.indexKeysOf)
			})
		})
	}
	if err := group.Wait(); err != nil {
		return nil, err
	}
	t := index.NewMemtable(int(count))
	t.LastSeq = to
	for _, p := range parts {
		for i := range p.records {
			t.Add(&p.records[i].names, &p.records[i].indexKeys)
		}
		if err := s.nameDamaged(t, p.damaged); err != nil {
			return nil, err
		}
	}
	return t, s.deactivateAgain(x, t, parts)
}

func (p *part) add(r *envelope.Decoded, indexKeysOf func(*envelope.Decoded) (indexkey.Set, error)) error {
	if r.Damaged { // so that a look-up of it returns the damage; its index keys follow when it is mended
		p.damaged = append(p.damaged, *r)
		return nil
	}
	indexKeys, err := indexKeysOf(r)
	if err != nil {
		return err
	}
	p.records = append(p.records, indexed{index.NamesOf(&r.Record), indexKeys})
	p.noteDeactivation(r)
	return nil
}

// readRecords passes the records with these sequences to add, in order. Their bytes are good until
// add returns. Of a damaged one it passes what is left.
func (s *Store) readRecords(from, to uint64, add func(*envelope.Decoded) error) error {
	return s.db.Read(func(tx kv.Tx) error { return s.db.EachRecord(tx, from, to, add) })
}

// readUnindexed passes the keys of erased records that may still be in the index to remove.
func (s *Store) readUnindexed(remove func(seq uint64, keys [3]indexkey.Key)) error {
	return s.db.Read(func(tx kv.Tx) error {
		return kv.Each(tx.Bucket(logdb.UnindexedBucket), func(k, v []byte) error {
			if len(k) != 8 || len(v) != 3*indexkey.Bytes {
				return &CorruptError{File: s.db.Path, Reason: "the index keys of an erased record are invalid"}
			}
			remove(beUint64(k), [3]indexkey.Key{
				indexkey.Parse(v), indexkey.Parse(v[indexkey.Bytes:]), indexkey.Parse(v[2*indexkey.Bytes:]),
			})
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
	if errors.Is(err, index.ErrStopped) {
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
	s.ids.AddAll(dropped.Active) // a follower goes on with what the leader has flushed of them
	s.ids.AddAll(dropped.Flushing)
	s.writing.Unlock()
	began, old := time.Now(), s.index()
	if s.options.follower() {
		if err := s.reportDamagedIndex(); err != nil {
			return err
		}
	}
	file, err := old.Replace(lastSeq)
	if err != nil {
		return err
	}
	records, err := s.catchUp(file)
	if err != nil {
		return errors.Join(err, file.Close())
	}
	s.readers.Renew()
	notify(s.flushed)
	s.fault.set(faultFlush, nil, s.logger)
	s.logger.Info("the index has been rebuilt", "records", records, "took", time.Since(began).Round(time.Millisecond))
	go func() { _ = old.Close() }() // when the last look-up has left it, which may be never
	return nil
}
