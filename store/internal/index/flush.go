package index

import (
	"encoding/binary"
	"errors"
	"fmt"
	"math/bits"
	"slices"
	"sync/atomic"
	"time"

	"mirnode/store/internal/dbfile"
	"mirnode/store/internal/indexkey"
	"mirnode/store/internal/logdb"
	"mirnode/store/internal/runs"
	"mirnode/store/kv"
)

const (
	// sliceRows is how many entries one transaction writes, which is 1 to 3 MB. The sync of an append may
	// have to wait for it on the same disk, for about 10 ms at 200 MB/s.
	sliceRows = 1 << 17
	// maxRuns is the number of a set's runs above which a flush merges first. A set only has so many if
	// flushes leave no time for merging.
	maxRuns = 12
)

// ErrStopped means that the store is being closed.
var ErrStopped = errors.New("stopped")

// Pace lets the caller of Flush and Merge share the disk with appends. A slice is one transaction.
type Pace struct {
	// Stop is asked before each slice. True ends the work with ErrStopped.
	Stop func() bool
	// Pause is called after each slice, with the time that it took. It may be nil.
	Pause func(took time.Duration)
	// Slices counts the slices that were written.
	Slices *atomic.Uint64
}

// paced returns the function that writes a slice.
func (x *File) paced(pace Pace) runs.Write {
	return func(slice func(kv.Tx) error) error {
		if pace.Stop() {
			return ErrStopped
		}
		began := time.Now()
		if err := x.Write(slice); err != nil {
			return fmt.Errorf("writing index keys: %w", err)
		}
		pace.Slices.Add(1)
		if pace.Pause != nil {
			pace.Pause(time.Since(began))
		}
		return nil
	}
}

// Flush writes the memtable's keys as new runs, cuts those that it has removed out of the older runs,
// and writes the high-water mark last. After a crash in between, the next start writes them again, to
// the same end. The memtable must not change meanwhile.
func (x *File) Flush(t *Memtable, pace Pace) error {
	highWater := max(t.LastSeq, x.HighWater)
	if err := x.SetReach(highWater); err != nil {
		return err
	}
	if err := x.add(&x.sets[ByIDHash], sortedHashes(t.ids), pace); err != nil {
		return err
	}
	if err := x.add(&x.sets[ByRecordHash], sortedHashes(t.hashes), pace); err != nil {
		return err
	}
	entries := make([]indexkey.Entry, 0, t.indexKeys.count)
	var removed []indexkey.Key
	t.indexKeys.Each(func(e indexkey.Entry) {
		if e.Attribute == indexkey.Removed {
			removed = append(removed, e.Key)
		} else {
			entries = append(entries, e)
		}
	})
	if err := x.add(&x.sets[terms], entries, pace); err != nil {
		return err
	}
	// Cutting comes second, so that a reader finds an entry that has moved in at least one place.
	if err := x.sets[terms].Cut(x.paced(pace), removed); err != nil {
		return err
	}
	if err := x.setHighWater(highWaterKey, highWater); err != nil {
		return err
	}
	x.HighWater = highWater
	return nil
}

func (x *File) add(set *runs.Set, entries []indexkey.Entry, pace Pace) (err error) {
	for merged := true; merged && set.Runs() > maxRuns; {
		if merged, err = x.merge(set, pace); err != nil {
			return err
		}
	}
	return set.Add(x.paced(pace), entries)
}

// Merge writes one slice for each set that is due for merging, and returns false if none is. A flush may
// come between two calls.
func (x *File) Merge(pace Pace) (merged bool, _ error) {
	for i := range x.sets {
		some, err := x.merge(&x.sets[i], pace)
		if err != nil {
			return false, err
		}
		merged = merged || some
	}
	return merged, nil
}

func (x *File) merge(set *runs.Set, pace Pace) (merged bool, _ error) {
	if set.LargeMergeIsNext() {
		x.ReadAhead(pace.Stop)
	}
	return set.Merge(x.paced(pace))
}

// sortedHashes returns the entries of a memtable's hashes in order. Hashes are spread evenly, so their
// leading bits divide them into groups that are quick to sort.
func sortedHashes(hashes map[shortHash]uint64) []indexkey.Entry {
	groupBits := bits.Len(uint(len(hashes) / 16))
	groupOf := func(hash shortHash) uint64 { return binary.BigEndian.Uint64(hash[:]) >> (64 - groupBits) }
	ends := make([]int, 1<<groupBits)
	for hash := range hashes {
		ends[groupOf(hash)]++
	}
	total := 0
	for group, size := range ends { // each group is empty at first, and ends where it starts
		ends[group] = total
		total += size
	}
	entries := make([]indexkey.Entry, total)
	for hash, seq := range hashes {
		end := &ends[groupOf(hash)]
		entries[*end].Key = nameKey(hash[:], seq)
		*end++
	}
	start := 0
	for _, end := range ends {
		slices.SortFunc(entries[start:end], func(a, b indexkey.Entry) int { return indexkey.Compare(a.Key, b.Key) })
		start = end
	}
	return slices.Compact(entries)
}

// SetReach notes that log.db has this record, so that the next Open notices an older log.db.
func (x *File) SetReach(seq uint64) error { return x.setHighWater(reachKey, seq) }

// ReloadHighWater reads HighWater again, for a process that leaves flushing to another. Later readers
// see all runs up to it.
func (x *File) ReloadHighWater() error {
	return x.Glance(func(tx kv.Tx) error {
		mark := tx.Bucket(dbfile.MetaBucket).Get(highWaterKey)
		if len(mark) == 0 || binary.BigEndian.Uint64(mark) == x.HighWater {
			return nil
		}
		for i := range x.sets {
			x.sets[i].Load(tx)
		}
		x.HighWater = binary.BigEndian.Uint64(mark)
		return nil
	})
}

// setHighWater writes into the index how far it goes. The marks never go back.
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
	err = x.Write(func(tx kv.Tx) error {
		meta := tx.Bucket(dbfile.MetaBucket)
		if mark := meta.Get(name); len(mark) > 0 && binary.BigEndian.Uint64(mark) >= seq {
			return dbfile.ErrNothingToDo
		}
		return meta.Put(name, append(dbfile.Number(seq), record.RecordHash[:]...))
	})
	if errors.Is(err, dbfile.ErrNothingToDo) {
		return nil
	}
	return err
}
