package logdb

import (
	"bytes"
	"encoding/binary"

	"mirnode/store/internal/envelope"
	"mirnode/store/kv"
)

// rewriteBytes is how much one transaction of Tidy reads.
const rewriteBytes = 4 << 20

// Tidy packs the public claims that a salvaged file has stored as text. It also moves mended records
// back to their places, whose damaged bytes could otherwise outlive an erasure. It leaves records that
// are still damaged as they are.
//
// Nothing else may use the file meanwhile. Each transaction leaves the same records readable, so a
// call that was interrupted can be repeated.
func (l *File) Tidy() error {
	if err := l.Write(returnMended); err != nil {
		return err
	}
	return l.RewriteEach(RecordsBucket, func(key, value []byte) []byte {
		if len(key) != 8 {
			return nil
		}
		return envelope.Repack(binary.BigEndian.Uint64(key), value)
	})
}

// returnMended moves each mended envelope to the records.
func returnMended(tx kv.Tx) error {
	mended, records := tx.Bucket(mendedBucket), tx.Bucket(RecordsBucket)
	if mended == nil {
		return nil
	}
	var returned [][]byte
	err := kv.Each(mended, func(key, value []byte) error {
		returned = append(returned, bytes.Clone(key))
		return records.Put(key, bytes.Clone(value))
	})
	if err != nil {
		return err
	}
	for _, key := range returned {
		if err := mended.Delete(key); err != nil {
			return err
		}
	}
	return nil
}

// RewriteEach replaces each value of a bucket for which change returns a new one. The rules of [File.Tidy] apply.
func (l *File) RewriteEach(name []byte, change func(key, value []byte) []byte) error {
	for next := []byte{0}; next != nil; {
		var keys, values [][]byte
		err := l.Read(func(tx kv.Tx) error {
			bucket := tx.Bucket(name)
			if bucket == nil {
				next = nil
				return nil
			}
			cursor := bucket.Cursor()
			k, v := cursor.Seek(next)
			for read := 0; k != nil && read < rewriteBytes; k, v = cursor.Next() {
				read += len(k) + len(v)
				if value := change(k, v); value != nil {
					keys, values = append(keys, bytes.Clone(k)), append(values, value)
				}
			}
			if k != nil && bytes.Compare(k, next) <= 0 { // or damaged keys could make this loop endless
				return &kv.CorruptError{File: l.Path, Reason: "its records are out of order"}
			}
			next = bytes.Clone(k)
			return nil
		})
		if err == nil && keys != nil {
			err = l.Write(func(tx kv.Tx) error { return putAll(tx.Bucket(name), keys, values) })
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func putAll(bucket kv.Bucket, keys, values [][]byte) error {
	for i, key := range keys {
		if err := bucket.Put(key, values[i]); err != nil {
			return err
		}
	}
	return nil
}
