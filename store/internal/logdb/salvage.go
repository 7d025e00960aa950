package logdb

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"time"

	"mirnode/store/internal/boltfile"
	"mirnode/store/internal/dbfile"
	"mirnode/store/internal/envelope"
	"mirnode/store/kv"
)

// DamagedPages returns the damaged pages whose contents have a check of their own, and can be mended.
// Any other damaged page is a *kv.CorruptError. A database has no pages.
func (l *File) DamagedPages(ctx context.Context, tx kv.Tx) ([]boltfile.Fault, error) {
	view, file := tx.(boltfile.View)
	if !file {
		return nil, nil
	}
	faults, err := view.WalkPages(func(boltfile.Item) error { return ctx.Err() })
	for _, fault := range faults {
		mendable := within(fault.Path, 1, RecordsBucket, CodesBucket, DeclarationsBucket) ||
			within(fault.Path, 2, TilesBucket, StateBucket)
		if !mendable {
			return nil, &kv.CorruptError{File: l.Path, Reason: fault.String()}
		}
	}
	return faults, err
}

// within reports whether a path begins with one of the buckets, and has at least this depth.
func within(path [][]byte, depth int, buckets ...[]byte) bool {
	return len(path) >= depth && slices.ContainsFunc(buckets, func(b []byte) bool { return bytes.Equal(b, path[0]) })
}

// Salvage replaces a file that has damaged pages by a copy of everything that can be read, because
// bbolt can neither write to such a page nor free it. Damaged records stay damaged. Nothing else may use
// the file meanwhile, and a crash leaves either the old file or the new one.
func (l *File) Salvage() error {
	var faults []boltfile.Fault
	err := l.View(func(tx kv.Tx) (err error) {
		faults, err = l.DamagedPages(context.Background(), tx)
		return err
	})
	if err != nil || len(faults) == 0 {
		return err
	}
	unfinished := l.Path + ".compact"
	_ = os.Remove(unfinished)   // of an attempt that was killed
	defer os.Remove(unfinished) //nolint:errcheck // it is gone after a success
	target, err := kv.OpenBolt(unfinished, time.Second)
	if err != nil {
		return err
	}
	c := &copier{to: target}
	err = l.View(func(tx kv.Tx) error { return l.copyReadable(tx, c, faults) })
	if err := errors.Join(err, c.flush(), target.Close()); err != nil {
		return err
	}
	if err := os.Rename(unfinished, l.Path); err != nil {
		return err
	}
	salvaged, err := kv.OpenBolt(l.Path, time.Second)
	if err != nil {
		return err
	}
	old := l.DB
	l.DB = salvaged
	return errors.Join(dbfile.SyncDir(filepath.Dir(l.Path)), old.Close())
}

func (l *File) copyReadable(tx kv.Tx, c *copier, faults []boltfile.Fault) error {
	end, err := l.ExtentIn(tx)
	if err != nil {
		return err
	}
	copied := make([]bool, end.Seq+1)
	_, err = tx.(boltfile.View).WalkPages(func(item boltfile.Item) error {
		nested := len(item.Path) > 1 || within(item.Path, 1, RecordsBucket, CodesBucket, DeclarationsBucket)
		if item.Bucket && nested { // only damage makes a bucket here
			return nil
		}
		if within(item.Path, 1, RecordsBucket) {
			seq := sealedRecord(item)
			if seq == 0 || seq > end.Seq {
				return nil
			}
			copied[seq] = true
		}
		return c.add(item)
	})
	for seq := uint64(1); seq <= end.Seq && err == nil; seq++ {
		if !copied[seq] { // what is left of the record may identify it
			left := l.RawEnvelope(tx, seq)
			err = c.add(boltfile.Item{Path: [][]byte{RecordsBucket}, Key: dbfile.Number(seq), Value: left})
		}
	}
	derived := func(f boltfile.Fault) bool { return within(f.Path, 1, CodesBucket, DeclarationsBucket) }
	if err == nil && slices.ContainsFunc(faults, derived) {
		err = c.add(boltfile.Item{Path: [][]byte{dbfile.MetaBucket}, Key: DeriveKey, Value: []byte{1}})
	}
	return err
}

// sealedRecord returns the sequence of an item of RecordsBucket, or 0 if the item is damaged.
func sealedRecord(item boltfile.Item) uint64 {
	if len(item.Key) != 8 || len(item.Value) < envelope.FixedBytes {
		return 0
	}
	if seq := binary.BigEndian.Uint64(item.Key); envelope.Sealed(seq, item.Value) {
		return seq
	}
	return 0
}

// copier writes items to a DB in transactions of about rewriteBytes.
type copier struct {
	to      kv.DB
	pending []boltfile.Item
	bytes   int
}

func (c *copier) add(item boltfile.Item) error {
	c.pending = append(c.pending, item)
	if c.bytes += len(item.Key) + len(item.Value); c.bytes < rewriteBytes {
		return nil
	}
	return c.flush()
}

func (c *copier) flush() error {
	items := c.pending
	c.pending, c.bytes = nil, 0
	return c.to.Update(func(tx kv.Tx) error {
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
