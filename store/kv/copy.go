package kv

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"io"

	"mirnode/internal/base/progress"
)

func bucketAt(tx Tx, path [][]byte) Bucket {
	b := tx.Bucket(path[0])
	for _, name := range path[1:] {
		b = b.Bucket(name)
	}
	return b
}

// Dump writes all that a DB holds, in a form that is the same for each engine; nothing for an empty one.
func Dump(ctx context.Context, db DB, w io.Writer) error {
	return db.View(func(tx Tx) error {
		for _, path := range tx.Paths() {
			b := bucketAt(tx, path)
			fmt.Fprintf(w, "%x %d\n", path, b.Sequence())
			err := Each(b, func(k, v []byte) error {
				if v != nil {
					fmt.Fprintf(w, "%d %d %s%s", len(k), len(v), k, v)
				}
				return ctx.Err()
			})
			if err != nil {
				return err
			}
		}
		return nil
	})
}

// copyBytes is what one transaction of Copy writes.
const copyBytes = 4 << 20

// Copy copies into an empty DB, or continues a copy of the same state.
func Copy(ctx context.Context, from, to DB) error {
	return from.View(func(source Tx) error { return CopyView(ctx, source, to) })
}

// CopyView is Copy for the state of an open view.
func CopyView(ctx context.Context, source Tx, to DB) error {
	stage := progress.Begin(ctx, "copying the data", 0)
	for _, path := range source.Paths() {
		if err := copyBucket(ctx, bucketAt(source, path), to, path, stage); err != nil {
			return err
		}
	}
	return nil
}

// copyBucket reads only between its writes, because a read that fails would end a write with a panic.
func copyBucket(ctx context.Context, from Bucket, to DB, path [][]byte, stage *progress.Stage) error {
	var last []byte
	sequence := from.Sequence()
	err := to.Update(func(tx Tx) error {
		target, err := tx.CreateBucket(path...)
		if err != nil {
			return err
		}
		key, _ := target.Cursor().Last()
		last = bytes.Clone(key)
		return target.SetSequence(sequence)
	})
	cursor := from.Cursor()
	for k, v := cursor.Seek(append(last, 0)); k != nil && err == nil; {
		var pairs [][2][]byte
		for size := 0; k != nil && size < copyBytes; k, v = cursor.Next() {
			stage.Add(len(k) + len(v))
			if size += len(k) + len(v); v != nil { // bbolt lists a bucket without a value
				pairs = append(pairs, [2][]byte{k, v})
			}
		}
		err = to.Update(func(tx Tx) error { return cmp.Or(ctx.Err(), putAll(bucketAt(tx, path), pairs)) })
	}
	return cmp.Or(err, ctx.Err())
}

func putAll(b Bucket, ascending [][2][]byte) error {
	Ascending(b)
	for _, pair := range ascending {
		if err := b.Put(pair[0], pair[1]); err != nil {
			return err
		}
	}
	return nil
}
