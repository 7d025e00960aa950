package kv

import (
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
	"slices"

	"go.etcd.io/bbolt"

	"mirnode/internal/base/atomicfile"
	"mirnode/store/internal/boltfile"
)

// Snapshot is a DB's file as a view sees it. The views of a Bolt are one.
type Snapshot interface {
	io.WriterTo
	Size() int64
}

func (t *boltTx) WriteTo(w io.Writer) (int64, error) { return t.tx.WriteTo(w) }
func (t *boltTx) Size() int64                        { return t.tx.Size() }

// WalkPages makes a view a [boltfile.View].
func (t *boltTx) WalkPages(visit func(boltfile.Item) error) ([]boltfile.Fault, error) {
	tx := t.tx
	page := uint64(tx.DB().Info().PageSize)
	root := uint64(tx.Cursor().Bucket().Root())
	tree := boltfile.Tree{File: t.file, PageBytes: page, Root: root, Pages: uint64(tx.Size()) / page}
	used, faults, err := tree.Survey(visit)
	t.walked, t.used = true, used
	return faults, err
}

// CheckPages is [Bolt.Walk] for the state of a view. It also fails when ctx ends.
func (t *boltTx) CheckPages(ctx context.Context) error {
	faults, err := t.WalkPages(boltfile.Counting(ctx, t.tx.DB().Path()))
	if len(faults) > 0 {
		return &CorruptError{File: t.tx.DB().Path(), Reason: faults[0].String()}
	}
	return err
}

// Walk reads every key and value, and so returns a *CorruptError for any page that cannot be read.
func (b *Bolt) Walk() error {
	return b.View(func(tx Tx) error { return tx.(*boltTx).CheckPages(context.Background()) })
}

// Compact replaces the file by one without free pages, in one step. Nothing may write meanwhile, and afterwards b must
// only be closed.
func (b *Bolt) Compact() error {
	if err := b.Walk(); err != nil { // a copy would hide that keys are missing
		return err
	}
	unfinished := b.path + ".compact"
	_ = os.Remove(unfinished)   // of an attempt that was killed
	defer os.Remove(unfinished) //nolint:errcheck // it is gone after a success
	to, err := bbolt.Open(unfinished, 0o600, &bbolt.Options{PageSize: pageBytes, NoSync: true})
	if err != nil {
		return err
	}
	const transactionBytes = 32 << 20
	err = Guard(b.path, func() error { return bbolt.Compact(to, b.db, transactionBytes) })
	if err = errors.Join(err, to.Sync(), to.Close()); err != nil {
		return err
	}
	if err := os.Rename(unfinished, b.path); err != nil {
		return err
	}
	return atomicfile.SyncDir(filepath.Dir(b.path))
}

func (t *boltTx) Paths() (paths [][][]byte) {
	var walk func(*bbolt.Bucket, [][]byte) error
	walk = func(b *bbolt.Bucket, above [][]byte) error {
		return b.ForEachBucket(func(name []byte) error {
			paths = append(paths, append(slices.Clip(above), name))
			return walk(b.Bucket(name), paths[len(paths)-1])
		})
	}
	_ = walk(t.tx.Cursor().Bucket(), nil) // it fails only after the transaction's end
	return paths
}
