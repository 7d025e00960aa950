package store

import (
	"bytes"
	"fmt"
	"math"

	"mirnode/store/internal/logdb"
	"mirnode/store/kv"
)

// teamBucket is one of the buckets with what only an issuer's team sees, such as the names of its
// files. No record and no log has such a row, and no peer gets it. Each value has a checksum, the
// bucket's sequence counts its rows, and the first row creates the bucket.
type teamBucket []byte

var (
	fileNames  = teamBucket(logdb.FileNamesBucket)
	noCodes    = teamBucket(logdb.NoCodesBucket)
	runRows    = teamBucket(logdb.RunsBucket)
	runOrder   = teamBucket(logdb.RunOrderBucket)
	runItems   = teamBucket(logdb.RunItemsBucket)
	savedRules = teamBucket(logdb.SavedRulesBucket)

	erasedUsers = teamBucket(logdb.ErasedUsersBucket)
)

// teamRow is a row of a teamBucket. It outlives its transaction.
type teamRow struct{ key, value []byte }

// get returns a copy of a key's value, or nil if there is none. A damaged value is an error.
func (b teamBucket) get(tx kv.Tx, key []byte) ([]byte, error) {
	bucket := tx.Bucket(b)
	if bucket == nil {
		return nil, nil
	}
	return b.unseal(key, bucket.Get(key))
}

func (b teamBucket) unseal(key, sealed []byte) ([]byte, error) {
	value := logdb.UnsealMended(b, key, sealed)
	if value == nil && sealed != nil {
		return nil, fmt.Errorf("a row of the %s is damaged, and the next start deletes it", b)
	}
	return value, nil
}

// read returns up to limit of the rows whose keys begin with a prefix, in the order of their keys.
// Unless after is nil, it begins behind the key that has after as its rest.
func (b teamBucket) read(tx kv.Tx, prefix, after []byte, limit int) (rows []teamRow, _ error) {
	bucket := tx.Bucket(b)
	if bucket == nil {
		return nil, nil
	}
	from := bytes.Clone(prefix)
	if after != nil {
		from = append(append(from, after...), 0)
	}
	cursor := bucket.Cursor()
	for k, v := kv.SeekWithin(cursor, from, len(prefix)); bytes.HasPrefix(k, prefix); k, v = cursor.Next() {
		value, err := b.unseal(k, v)
		if err != nil {
			return nil, err
		}
		if rows = append(rows, teamRow{bytes.Clone(k), value}); len(rows) == limit {
			break
		}
	}
	return rows, nil
}

// expect lets a database server fetch these keys in one round trip.
func (b teamBucket) expect(tx kv.Tx, keys [][]byte) {
	if bucket := tx.Bucket(b); bucket != nil {
		kv.Expect(bucket, keys...)
	}
}

func (b teamBucket) open(t *transaction) (kv.Bucket, error) {
	if bucket := t.tx.Bucket(b); bucket != nil {
		return bucket, nil
	}
	return t.tx.CreateBucket(b)
}

// set sets a key's value, or removes the key if the value is empty. It writes nothing if nothing changes.
func (b teamBucket) set(t *transaction, key, value []byte) error {
	bucket, err := b.open(t)
	if err != nil {
		return err
	}
	sealed := logdb.Seal(b, key, value)
	if bytes.Equal(bucket.Get(key), sealed) {
		return nil
	}
	_, err = t.setCounted(bucket, key, sealed, math.MaxUint64, string(b)) // the callers bound the rows
	return err
}

// insert is set for a key that is known to be new, which saves a database server the look for it.
func (b teamBucket) insert(t *transaction, key, value []byte) error {
	bucket, err := b.open(t)
	if err != nil {
		return err
	}
	t.changed = true
	if err := bucket.SetSequence(bucket.Sequence() + 1); err != nil {
		return err
	}
	return kv.Insert(bucket, key, logdb.Seal(b, key, value))
}

// remove deletes the rows that have these keys.
func (b teamBucket) remove(t *transaction, keys [][]byte) error {
	b.expect(t.tx, keys)
	for _, key := range keys {
		if err := b.set(t, key, nil); err != nil {
			return err
		}
	}
	return nil
}
