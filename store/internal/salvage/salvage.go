// Package salvage copies what can be read of a damaged bbolt file into a new one.
package salvage

import (
	"errors"
	"os"
	"slices"
	"time"

	"mirnode/store/internal/boltfile"
	"mirnode/store/kv"
)

const batchBytes = 4 << 20

// Flat copies a file whose buckets contain no further buckets. It leaves out the pairs that cannot be
// read, and those for which keep returns false.
func Flat(from, to string, keep func(bucket string, key, value []byte) bool) error {
	source, err := kv.OpenBolt(from, time.Second)
	if err != nil {
		return err
	}
	defer source.Close() //nolint:errcheck // it is only read
	target, err := kv.OpenBolt(to, time.Second)
	if err != nil {
		return err
	}
	c := &Copier{To: target}
	err = source.View(func(tx kv.Tx) error {
		_, err := tx.(boltfile.View).WalkPages(func(item boltfile.Item) error {
			bucket := item.Bucket && len(item.Path) == 0
			pair := !item.Bucket && len(item.Path) == 1
			if bucket || pair && keep(string(item.Path[0]), item.Key, item.Value) {
				return c.Add(item)
			}
			return nil
		})
		return err
	})
	return errors.Join(err, c.Flush(), target.Close())
}

// CutLoops turns each loop among a file's pages into ordinary damage, so that bbolt can read the rest.
// The file must not be open. The errors are those of os.Stat, kv.OpenBolt and writing.
func CutLoops(path string) error {
	if _, err := os.Stat(path); err != nil { // OpenBolt would create it
		return err
	}
	db, err := kv.OpenBolt(path, time.Second)
	if err != nil {
		return err
	}
	defer db.Close() //nolint:errcheck // it only holds the lock, and is read
	return db.View(func(tx kv.Tx) error {
		faults, err := tx.(boltfile.View).WalkPages(nil)
		if err != nil || len(faults) == 0 {
			return err
		}
		file, err := os.OpenFile(path, os.O_WRONLY, 0)
		if err != nil {
			return err
		}
		for _, fault := range faults {
			err = errors.Join(err, fault.CutLoop(file))
		}
		return errors.Join(err, file.Sync(), file.Close())
	})
}

// Copier writes items to a DB in transactions of about batchBytes.
type Copier struct {
	To      kv.DB
	pending []boltfile.Item
	bytes   int
}

// Add queues an item, whose bytes must not change any more. The errors are those of Flush.
func (c *Copier) Add(item boltfile.Item) error {
	c.pending = append(c.pending, item)
	if c.bytes += len(item.Key) + len(item.Value); c.bytes < batchBytes {
		return nil
	}
	return c.Flush()
}

// Flush writes the queued items. The errors are those of the DB.
func (c *Copier) Flush() error {
	items := c.pending
	c.pending, c.bytes = nil, 0
	return c.To.Update(func(tx kv.Tx) error {
		for _, item := range items {
			if err := put(tx, item); err != nil {
				return err
			}
		}
		return nil
	})
}

func put(tx kv.Tx, item boltfile.Item) error {
	path := item.Path
	if item.Bucket {
		path = append(slices.Clip(path), item.Key)
	}
	bucket, err := tx.CreateBucket(path...)
	if err != nil {
		return err
	}
	if item.Bucket {
		return bucket.SetSequence(item.Sequence)
	}
	kv.Ascending(bucket)
	return bucket.Put(item.Key, item.Value)
}
