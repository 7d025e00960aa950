package index

import (
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"mirnode/store/internal/dbfile"
	"mirnode/store/internal/indexkey"
	"mirnode/store/internal/logdb"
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

// ErrStopped means that the store is being closed.
var ErrStopped = errors.New("stopped")

// Pace lets the caller of Flush share the disk with appends.
type Pace struct {
	// Stop is asked before each slice. True ends the flush with ErrStopped.
	Stop func() bool
	// Pause is called after each slice, with the time that it took.
	Pause func(took time.Duration)
	// Slices counts the slices that were written.
	Slices *atomic.Uint64
}

// Flush writes the memtable's keys in key order, a slice at a time, and the high-water mark last.
// After a crash in between, the next start writes them again, to the same end. The memtable must not
// change meanwhile.
func (x *File) Flush(t *Memtable, pace Pace) error {
	w := sliceWriter{index: x, Pace: pace, keys: firstSliceKeys}
	highWater := max(t.LastSeq, x.HighWater)
	if err := x.setHighWater(reachKey, highWater); err != nil {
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
	if err := x.setHighWater(highWaterKey, highWater); err != nil {
		return err
	}
	x.HighWater = highWater
	return nil
}

// SetReach notes that log.db has this record, so that the next Open notices an older log.db.
func (x *File) SetReach(seq uint64) error { return x.setHighWater(reachKey, seq) }

// ReloadHighWater reads HighWater again, for a process that leaves flushing to another.
func (x *File) ReloadHighWater() error {
	return x.Glance(func(tx kv.Tx) error {
		if mark := tx.Bucket(dbfile.MetaBucket).Get(highWaterKey); len(mark) > 0 {
			x.HighWater = binary.BigEndian.Uint64(mark)
		}
		return nil
	})
}

// setHighWater writes into the index how far it goes.
func (x *File) setHighWater(name []byte, seq uint64) error {
	if seq == 0 {
		return nil
	}
	record, err := x.log.Record(seq)
	// If the record is damaged, the records after the one before it are indexed again at the next
	// start.
	for ; err != nil; record, err = x.log.Record(seq) {
		if _, damaged := logdb.DamagedSeq(err); !damaged {
			return err
		}
		if seq--; seq == 0 {
			return nil
		}
	}
	return x.Write(func(tx kv.Tx) error {
		return tx.Bucket(dbfile.MetaBucket).Put(name, append(dbfile.Number(seq), record.RecordHash[:]...))
	})
}

// sliceWriter writes keys to index.db in transactions of about sliceBytes.
type sliceWriter struct {
	Pace
	index *File
	keys  int // how many keys the next slice takes
}

func (w *sliceWriter) writeHashes(name []byte, hashes map[shortHash]uint64) error {
	type id struct{ prefix, seq uint64 }
	ids := make([]id, 0, len(hashes))
	for hash, seq := range hashes {
		ids = append(ids, id{binary.BigEndian.Uint64(hash[:]), seq})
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

func (w *sliceWriter) writeIndexKeys(t *Memtable) error {
	entries := make([]indexkey.Entry, 0, t.indexKeys.Len())
	t.indexKeys.Each(func(e indexkey.Entry) { entries = append(entries, e) })
	buffer := make([]byte, 0, indexkey.Bytes)
	return writeSlices(w, KeysBucket, entries, func(bucket kv.Bucket, e indexkey.Entry) error {
		k := e.AppendTo(buffer) // Put copies keys, but not values
		switch e.Attribute {
		case indexkey.Removed:
			return bucket.Delete(k)
		case 0:
			return bucket.Put(k, nil)
		default:
			return bucket.Put(k, dbfile.Number(e.Attribute))
		}
	})
}

// writeSlices puts the items, which are in key order, a slice at a time.
func writeSlices[T any](w *sliceWriter, name []byte, items []T, put func(kv.Bucket, T) error) error {
	for len(items) > 0 {
		if w.Stop() {
			return ErrStopped
		}
		began, n, before := time.Now(), min(w.keys, len(items)), w.index.Written()
		err := w.index.Write(func(tx kv.Tx) error {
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
		w.Slices.Add(1)
		w.adapt(n, w.index.Written()-before)
		w.Pause(time.Since(began))
	}
	return nil
}

// adapt sets the number of keys of the next slice by what this one wrote.
func (w *sliceWriter) adapt(keys int, written int64) {
	if written > 0 {
		w.keys = min(max(int(int64(keys)*sliceBytes/written), minSliceKeys), maxSliceKeys)
	}
}
