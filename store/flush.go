package store

import (
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"mirnode/store/kv"
)

const (
	// sliceBytes is how much one transaction of a flush should write. The sync of an append may
	// have to wait for it on the same disk: 4 MiB take about 20 ms at 200 MB/s.
	sliceBytes = 4 << 20
	// The number of keys in a slice follows from what the last ones wrote, within these bounds.
	firstSliceKeys = 2_000
	minSliceKeys   = 200
	maxSliceKeys   = 50_000
)

// errStopped means that the store is being closed.
var errStopped = errors.New("stopped")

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
			if file.healthy() != nil {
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
			if errors.Is(err, errStopped) {
				return
			}
			if file.healthy() != nil {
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
	quota := half - s.state.active.size()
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
func (s *Store) memtableToFlush() *memtable {
	s.state.Lock()
	defer s.state.Unlock()
	if s.state.flushing == nil && s.state.active.size() >= s.options.FlushClaims {
		s.state.flushing, s.state.active = s.state.active, newMemtable()
		notify(s.flushed)
	}
	return s.state.flushing
}

// dropFlushed drops the memtable that is on disk now.
func (s *Store) dropFlushed() {
	s.state.Lock()
	s.state.flushing = nil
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

// flush writes the memtable's keys to index.db in key order, a slice at a time, and the high-water
// mark last. After a crash in between, the next start writes them again, to the same end. The
// memtable must not change meanwhile. pause is called after each slice with the time that it took.
func (s *Store) flush(file *indexFile, t *memtable, pause func(time.Duration)) error {
	s.ids.addAll(t)
	if s.options.follower() {
		return s.awaitFlush(file, t)
	}
	began := time.Now()
	w := sliceWriter{index: file, stop: s.stopping, pause: pause, keys: firstSliceKeys, slices: &s.counts.flushSlice}
	highWater := max(t.lastSeq, file.highWater)
	if err := s.setHighWater(file, reachKey, highWater); err != nil {
		return err
	}
	if err := w.writeHashes(idsBucket, t.ids); err != nil {
		return err
	}
	if err := w.writeHashes(hashesBucket, t.hashes); err != nil {
		return err
	}
	if err := w.writeIndexKeys(t); err != nil {
		return err
	}
	if err := s.setHighWater(file, highWaterKey, highWater); err != nil {
		return err
	}
	file.highWater = highWater
	if err := s.forgetUnindexed(t.erased); err != nil {
		return err
	}
	s.counts.flushes.Add(1)
	s.counts.flushedClaims.Add(uint64(t.size()))
	s.counts.lastFlush.Store(int64(time.Since(began)))
	return nil
}

// setHighWater writes into the index how far it goes.
func (s *Store) setHighWater(file *indexFile, name []byte, seq uint64) error {
	if seq == 0 {
		return nil
	}
	record, err := s.db.record(seq)
	// If the record is damaged, the records after the one before it are indexed again at the next
	// start.
	for ; err != nil; record, err = s.db.record(seq) {
		if _, damaged := damagedRecord(err); !damaged {
			return err
		}
		if seq--; seq == 0 {
			return nil
		}
	}
	return file.update(func(tx kv.Tx) error {
		return tx.Bucket(metaBucket).Put(name, append(beBytes(seq), record.RecordHash[:]...))
	})
}

// forgetUnindexed removes the keys of erased records that index.db does not have any more.
func (s *Store) forgetUnindexed(seqs []uint64) error {
	if len(seqs) == 0 {
		return nil
	}
	return s.db.update(func(tx kv.Tx) error {
		for _, seq := range seqs {
			if err := tx.Bucket(unindexedBucket).Delete(beBytes(seq)); err != nil {
				return err
			}
		}
		return nil
	})
}

// sliceWriter writes keys to index.db in transactions of about sliceBytes.
type sliceWriter struct {
	index  *indexFile
	stop   func() bool
	pause  func(took time.Duration)
	keys   int // how many keys the next slice takes
	slices *atomic.Uint64
}

func (w *sliceWriter) writeHashes(name []byte, hashes map[shortHash]uint64) error {
	type id struct{ prefix, seq uint64 }
	ids := make([]id, 0, len(hashes))
	for hash, seq := range hashes {
		ids = append(ids, id{beUint64(hash[:]), seq})
	}
	slices.SortFunc(ids, func(a, b id) int {
		return cmp.Or(cmp.Compare(a.prefix, b.prefix), cmp.Compare(a.seq, b.seq))
	})
	var k [16]byte
	return writeSlices(w, name, ids, func(bucket kv.Bucket, i id) error {
		binary.BigEndian.PutUint64(k[:], i.prefix)
		binary.BigEndian.PutUint64(k[8:], i.seq)
		return bucket.Put(k[:], nil)
	})
}

func (w *sliceWriter) writeIndexKeys(t *memtable) error {
	entries := make([]indexEntry, 0, t.indexKeys.Len())
	t.indexKeys.Scan(func(e indexEntry) bool {
		entries = append(entries, e)
		return true
	})
	buffer := make([]byte, 0, keyBytes)
	return writeSlices(w, indexKeysBucket, entries, func(bucket kv.Bucket, e indexEntry) error {
		k := e.appendTo(buffer) // Put copies keys, but not values
		switch e.attribute {
		case removed:
			return bucket.Delete(k)
		case 0:
			return bucket.Put(k, nil)
		default:
			return bucket.Put(k, beBytes(e.attribute))
		}
	})
}

// writeSlices puts the items, which are in key order, a slice at a time.
func writeSlices[T any](w *sliceWriter, name []byte, items []T, put func(kv.Bucket, T) error) error {
	for len(items) > 0 {
		if w.stop() {
			return errStopped
		}
		began, n, before := time.Now(), min(w.keys, len(items)), w.index.Written()
		err := w.index.update(func(tx kv.Tx) error {
			bucket := tx.Bucket(name)
			for _, item := range items[:n] {
				if err := put(bucket, item); err != nil {
					return err
				}
			}
			return nil
		})
		if err != nil {
			return fmt.Errorf("writing index keys: %w", err)
		}
		items = items[n:]
		w.slices.Add(1)
		w.adapt(n, w.index.Written()-before)
		w.pause(time.Since(began))
	}
	return nil
}

// adapt sets the number of keys of the next slice by what this one wrote.
func (w *sliceWriter) adapt(keys int, written int64) {
	if written > 0 {
		w.keys = min(max(int(int64(keys)*sliceBytes/written), minSliceKeys), maxSliceKeys)
	}
}
