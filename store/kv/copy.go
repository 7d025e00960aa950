package kv

import (
	"bytes"
	"context"
	"fmt"
	"io"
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
	return from.View(func(source Tx) (err error) {
		for _, path := range source.Paths() {
			for more := true; more && err == nil; {
				err = to.Update(func(tx Tx) error {
					target, err := tx.CreateBucket(path...)
					if err != nil {
						return err
					}
					if more, err = copySome(bucketAt(source, path), target); err != nil {
						return err
					}
					return ctx.Err()
				})
			}
		}
		return err
	})
}

func copySome(from, to Bucket) (more bool, _ error) {
	Ascending(to)
	last, _ := to.Cursor().Last()
	c := from.Cursor()
	k, v := c.Seek(append(bytes.Clone(last), 0))
	for size := 0; k != nil && size < copyBytes; k, v = c.Next() {
		if size += len(k) + len(v); v == nil {
			continue // bbolt lists a bucket so
		}
		if err := to.Put(k, v); err != nil {
			return false, err
		}
	}
	return k != nil, to.SetSequence(from.Sequence())
}
