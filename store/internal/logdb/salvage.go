package logdb

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"mirnode/internal/base/atomicfile"
	"mirnode/internal/format/damage"
	"mirnode/store/internal/boltfile"
	"mirnode/store/internal/dbfile"
	"mirnode/store/internal/envelope"
	"mirnode/store/internal/salvage"
	"mirnode/store/kv"
)

// flatBuckets contain no further buckets, and each of their values can be checked.
var flatBuckets = append(
	[][]byte{RecordsBucket, CodesBucket, DeclarationsBucket, TombstonesBucket, sparesBucket, ErasedTimesBucket},
	teamBuckets...)

// DamagedPages returns the damaged pages whose contents have a check of their own, and can be mended.
// Any other damaged page, and a loop, is a *kv.CorruptError. A database has no pages.
func (l *File) DamagedPages(ctx context.Context, tx kv.Tx) ([]boltfile.Fault, error) {
	view, file := tx.(boltfile.View)
	if !file {
		return nil, nil
	}
	faults, err := view.WalkPages(boltfile.Counting(ctx, l.Path))
	for _, fault := range faults {
		mendable := within(fault.Path, 1, flatBuckets...) || within(fault.Path, 1, EntriesBucket, TilesBucket) ||
			within(fault.Path, 2, StateBucket)
		corrupt := &kv.CorruptError{File: l.Path, Reason: fault.String()}
		if fault.Loop != 0 {
			return nil, fmt.Errorf("%w; %w. If that fails, %s", corrupt, damage.ErrLoop, PutBack)
		}
		if !mendable {
			return nil, corrupt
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
//
// torn has the file copied even if all pages look whole. copyLogs supplies the entries and the tiles.
func (l *File) Salvage(torn bool, copyLogs func(kv.Tx, func(boltfile.Item) error) error) error {
	if l.shared {
		return nil
	}
	var faults []boltfile.Fault
	err := l.View(func(tx kv.Tx) (err error) {
		faults, err = l.DamagedPages(context.Background(), tx)
		return err
	})
	if err != nil || len(faults) == 0 && !torn {
		return err
	}
	l.Damage.logger.Warn("copying log.db without its damaged pages; check the disk")
	unfinished := l.Path + ".compact"
	_ = os.Remove(unfinished)   // of an attempt that was killed
	defer os.Remove(unfinished) //nolint:errcheck // it is gone after a success
	target, err := kv.OpenBolt(unfinished, time.Second)
	if err != nil {
		return err
	}
	c := &salvage.Copier{To: target}
	err = l.View(func(tx kv.Tx) error {
		if err := l.copyReadable(tx, c, faults); err != nil {
			return err
		}
		return copyLogs(tx, c.Add)
	})
	if err := errors.Join(err, c.Flush(), target.Close()); err != nil {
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
	return errors.Join(atomicfile.SyncDir(filepath.Dir(l.Path)), old.Close())
}

func (l *File) copyReadable(tx kv.Tx, c *salvage.Copier, faults []boltfile.Fault) error {
	end, err := l.ExtentIn(tx)
	if err != nil {
		return err
	}
	copied := make([]bool, end.Seq+1)
	_, err = tx.(boltfile.View).WalkPages(func(item boltfile.Item) error {
		if within(item.Path, 1, EntriesBucket, TilesBucket) {
			return nil
		}
		nested := len(item.Path) > 1 || within(item.Path, 1, flatBuckets...)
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
		return c.Add(item)
	})
	lost := 0
	for seq := uint64(1); seq <= end.Seq && err == nil; seq++ {
		if !copied[seq] { // what is left of the record may identify it
			if lost++; lost > maxDamaged {
				return &kv.CorruptError{File: l.Path, Reason: "too many of its records cannot be read"}
			}
			left := l.RawEnvelope(tx, seq)
			err = c.Add(boltfile.Item{Path: [][]byte{RecordsBucket}, Key: dbfile.Number(seq), Value: left})
		}
	}
	derived := func(f boltfile.Fault) bool { return within(f.Path, 1, CodesBucket, DeclarationsBucket) }
	if err == nil && slices.ContainsFunc(faults, derived) {
		err = c.Add(boltfile.Item{Path: [][]byte{dbfile.MetaBucket}, Key: DeriveKey, Value: []byte{1}})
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
