package store

import (
	"context"
	"errors"
	"time"

	"mirnode/store/internal/dbfile"
	"mirnode/store/internal/index"
	"mirnode/store/internal/logdb"
	"mirnode/store/kv"
)

// flushLoop writes full memtables to index.db. If that fails, it tries again at the probe interval,
// and the store is read-only until it succeeds: memory must stay within its bound. It also rebuilds
// a damaged index.
func (s *Store) flushLoop() {
	defer s.routines.Done()
	retry := time.NewTimer(0)
	defer retry.Stop()
	rebuilds := rebuilds{store: s}
	for {
		select {
		case <-s.quit:
			return
		case <-s.flushWanted:
		case <-retry.C:
		}
		for {
			file := s.index()
			if file.Healthy() != nil {
				if wait := rebuilds.next(); wait > 0 {
					retry.Reset(wait)
					break
				}
				continue
			}
			memtable := s.memtableToFlush()
			if memtable == nil {
				break
			}
			err := s.flush(file, memtable, s.pause)
			if errors.Is(err, index.ErrStopped) {
				return
			}
			if file.Healthy() != nil {
				continue
			}
			s.fault.set(faultFlush, err, s.logger)
			if err != nil {
				retry.Reset(s.options.ProbeInterval)
				break
			}
			s.dropFlushed()
		}
	}
}

// pause leaves the disk and a processor to the appends after a slice: for as long as the slice took
// while the active memtable is empty, for less the fuller it is, and not at all once it is half
// full.
func (s *Store) pause(took time.Duration) {
	half := s.options.FlushClaims / 2
	s.state.RLock()
	quota := half - s.state.Active.Size()
	s.state.RUnlock()
	if quota <= 0 || s.options.Shared != nil { // a server shares its disk by itself
		return
	}
	select {
	case <-time.After(took * time.Duration(quota) / time.Duration(half)):
	case <-s.quit:
	}
}

func (s *Store) stopping() bool {
	select {
	case <-s.quit:
		return true
	default:
		return false
	}
}

// memtableToFlush returns the memtable to flush. If there is none, a full active one becomes it.
func (s *Store) memtableToFlush() *index.Memtable {
	s.state.Lock()
	defer s.state.Unlock()
	if s.state.Flushing == nil && (s.state.Active.Size() >= s.options.FlushClaims || s.state.Active == s.flushEarly) {
		s.state.Flushing, s.state.Active, s.flushEarly = s.state.Active, index.NewMemtable(), nil
		notify(s.flushed)
	}
	return s.state.Flushing
}

// FlushIndex writes the index keys in memory to disk now, and returns when that is done. After many
// removals, this frees the space of their keys. Errors: those of writing, or the context's.
func (s *Store) FlushIndex(ctx context.Context) error {
	s.state.Lock()
	wanted := s.state.Active
	s.flushEarly = wanted
	s.state.Unlock()
	notify(s.flushWanted)
	for {
		if now := s.indexed(); now.Active != wanted && now.Flushing != wanted {
			return nil
		}
		if err := s.writable(); err != nil {
			return err
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(20 * time.Millisecond):
		}
	}
}

// dropFlushed drops the memtable that is on disk now.
func (s *Store) dropFlushed() {
	s.state.Lock()
	s.state.Flushing = nil
	s.state.Unlock()
	notify(s.flushed)
}

// notify wakes the goroutine that reads the channel of capacity one, unless it was woken already.
func notify(c chan struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}

// flush writes the memtable's keys to index.db, or waits for the leader to do so. The memtable must
// not change meanwhile. pause is called after each slice with the time that it took.
func (s *Store) flush(file *index.File, t *index.Memtable, pause func(time.Duration)) error {
	s.ids.AddAll(t)
	if s.options.follower() {
		return s.awaitFlush(file, t)
	}
	began := time.Now()
	if err := file.Flush(t, index.Pace{Stop: s.stopping, Pause: pause, Slices: &s.counts.flushSlice}); err != nil {
		return err
	}
	s.keys.Load().AddAll(t) // a filter that is created later finds these keys in the file
	if err := s.forgetUnindexed(t.Erased); err != nil {
		return err
	}
	s.counts.flushes.Add(1)
	s.counts.flushedClaims.Add(uint64(t.Size()))
	s.counts.lastFlush.Store(int64(time.Since(began)))
	return nil
}

// filterKeys builds the filter of index keys once somebody has asked about many artifacts at once,
// most of which are unknown as a rule. Other nodes save its memory and the reading of their index. A
// follower has no such filter, since the leader may write keys that the follower never sees.
func (s *Store) filterKeys() {
	select {
	case <-s.quit:
		return
	case <-s.keysWanted:
	}
	if s.options.follower() || s.counts.lastSeq.Load() > index.MaxFiltered {
		return
	}
	keys := index.NewKeyFilter()
	s.keys.Store(keys)
	keys.Fill(s.index, s.options.ProbeInterval, s.quit)
}

// forgetUnindexed removes the keys of erased records that index.db does not have any more.
func (s *Store) forgetUnindexed(seqs []uint64) error {
	if len(seqs) == 0 {
		return nil
	}
	return s.db.Write(func(tx kv.Tx) error {
		for _, seq := range seqs {
			if err := tx.Bucket(logdb.UnindexedBucket).Delete(dbfile.Number(seq)); err != nil {
				return err
			}
		}
		return nil
	})
}
