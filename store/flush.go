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

// flushLoop is the only goroutine that writes index.db. It flushes full memtables, merges runs in the
// time between two flushes, and rebuilds a damaged index.
func (s *Store) flushLoop() {
	defer s.routines.Done()
	retry := time.NewTimer(0)
	defer retry.Stop()
	w := indexWriter{store: s, rebuilds: rebuilds{store: s}}
	for {
		select {
		case <-s.quit:
			return
		case <-s.flushWanted:
		case <-retry.C:
		}
		more, wait := true, time.Duration(0)
		for more && !s.stopping() {
			more, wait = w.step()
		}
		if wait > 0 {
			retry.Reset(wait)
		}
	}
}

// indexWriter is the state of the flush loop.
type indexWriter struct {
	store      *Store
	rebuilds   rebuilds
	mergeAfter time.Time // after a merge has failed
}

// step does the most urgent piece of work, and returns whether more may follow at once. If not, a
// wait above zero is the time until something that has failed is tried again.
func (w *indexWriter) step() (more bool, wait time.Duration) {
	s, file := w.store, w.store.index()
	if file.Healthy() != nil {
		wait = w.rebuilds.next()
		return wait == 0, wait
	}
	memtable := s.memtableToFlush()
	if memtable == nil {
		if more, wait = w.merge(file); !more {
			s.settled.Add(1)
		}
		return more, wait
	}
	err := s.flush(file, memtable, s.pace(s.pause))
	if errors.Is(err, index.ErrStopped) || file.Healthy() != nil {
		return true, 0
	}
	// The store is read-only until the flush succeeds, since memory must stay within its bound.
	if s.fault.set(faultFlush, err, s.logger); err != nil {
		return false, s.options.ProbeInterval
	}
	s.dropFlushed()
	return true, 0
}

// merge writes the next slices of the merges that are due, and returns as step does. The store goes on
// if that fails, because the index is whole without it.
func (w *indexWriter) merge(file *index.File) (more bool, wait time.Duration) {
	s := w.store
	if wait = time.Until(w.mergeAfter); wait > 0 || s.options.follower() {
		return false, wait
	}
	more, err := file.Merge(s.pace(s.pause))
	switch {
	case errors.Is(err, index.ErrStopped) || file.Healthy() != nil:
		return true, 0
	case err == nil:
		w.mergeAfter = time.Time{}
		return more, 0
	case w.mergeAfter.IsZero():
		s.logger.Warn("cannot merge the runs of the index; look-ups are slower until that succeeds", "error", err)
	}
	w.mergeAfter = time.Now().Add(s.options.ProbeInterval)
	return false, s.options.ProbeInterval
}

// pace returns the pace of work that ends when the store is closed. pause may be nil.
func (s *Store) pace(pause func(time.Duration)) index.Pace {
	return index.Pace{Stop: s.stopping, Pause: pause, Slices: &s.counts.flushSlice}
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
	s.state.RLock()
	now, size := s.state.Index, s.state.Active.Size()
	due := size >= s.options.FlushClaims || now.Active == s.flushEarly
	s.state.RUnlock()
	if now.Flushing != nil || !due {
		return now.Flushing
	}
	next := index.NewMemtable(min(size, s.options.FlushClaims)) // this takes too long to hold the lock
	s.state.Lock()
	defer s.state.Unlock()
	s.state.Flushing, s.state.Active, s.flushEarly = now.Active, next, nil
	notify(s.flushed)
	return s.state.Flushing
}

// FlushIndex writes the index keys in memory to disk now, and returns when that and the merges that
// follow are done. After many removals, this frees the space of their keys. Errors: those of writing, or
// the context's.
func (s *Store) FlushIndex(ctx context.Context) error {
	s.state.Lock()
	wanted := s.state.Active
	s.flushEarly = wanted
	s.state.Unlock()
	err := s.awaitFlushLoop(ctx, func() bool {
		now := s.indexed()
		return now.Active != wanted && now.Flushing != wanted
	})
	if err != nil {
		return err
	}
	before := s.settled.Load()
	return s.awaitFlushLoop(ctx, func() bool { return s.settled.Load() > before })
}

// awaitFlushLoop wakes the flush loop, and waits until done returns true.
func (s *Store) awaitFlushLoop(ctx context.Context, done func() bool) error {
	notify(s.flushWanted)
	for !done() {
		if err := s.writable(); err != nil {
			return err
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(5 * time.Millisecond):
		}
	}
	return nil
}

const (
	// fewToReplay is a number of records that the next start reads in a moment.
	fewToReplay = 10_000
	// closingTime bounds the time that Close spends on flushing, also if a database does not answer.
	closingTime = 3 * time.Second
)

// flushAtClose flushes the memtables, so that the next start has little to read from log.db. Nothing is
// lost if that fails. The flush loop and the committer have ended.
func (s *Store) flushAtClose() {
	now, records := s.indexed(), 0
	memtables := []*index.Memtable{now.Active}
	if now.Flushing != nil {
		memtables = []*index.Memtable{now.Flushing, now.Active}
	}
	for _, memtable := range memtables {
		records += memtable.Size()
	}
	healthy := errors.Join(now.File.Healthy(), s.db.Healthy(), s.fault.err()) == nil
	if records < fewToReplay || s.options.follower() || !healthy {
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), closingTime)
	defer cancel()
	pace := index.Pace{Stop: func() bool { return ctx.Err() != nil }, Slices: &s.counts.flushSlice}
	go func() {
		defer cancel()
		for _, memtable := range memtables {
			if err := s.flush(now.File, memtable, pace); err != nil {
				s.logger.Info("the next start will index the newest records again", "why", err)
				return
			}
		}
	}()
	<-ctx.Done()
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
// not change meanwhile.
func (s *Store) flush(file *index.File, t *index.Memtable, pace index.Pace) error {
	s.ids.AddAll(t)
	if s.options.follower() {
		return s.awaitFlush(file, t)
	}
	began := time.Now()
	if err := file.Flush(t, pace); err != nil {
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
