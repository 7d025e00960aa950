package logdb

import (
	"bytes"
	"cmp"
	"slices"

	"mirnode/store/internal/dbfile"
	"mirnode/store/internal/envelope"
	"mirnode/store/kv"
)

const (
	// sealedVersion is the first version of log.db in which notes and tombstones have checksums.
	sealedVersion = 9
	// sealBatch is how many values one transaction of sealOlder reads.
	sealBatch = 10_000
)

// sealingKey is in dbfile.MetaBucket while sealOlder is unfinished. It has the index in olderBuckets (1
// byte) and the key at which to continue.
var sealingKey = []byte("sealing")

// olderBuckets have values without a checksum before version 9.
var olderBuckets = [][]byte{CodesBucket, PositionsBucket, TombstonesBucket, NotesBucket}

// sealOlder is the step to version 9 of log.db, which adds checksums to the values of olderBuckets. There
// may be millions, so it takes many transactions.
func sealOlder(tx kv.Tx) error {
	meta := tx.Bucket(dbfile.MetaBucket)
	progress := meta.Get(sealingKey)
	if len(progress) == 0 {
		progress = []byte{0}
	}
	from := progress[1:]
	for i := int(progress[0]); i < len(olderBuckets); i++ {
		next, err := sealBucket(tx, olderBuckets[i], from)
		if err != nil {
			return err
		}
		if next != nil {
			return cmp.Or(meta.Put(sealingKey, slices.Concat([]byte{byte(i)}, next)), dbfile.ErrUnfinished)
		}
		from = nil
	}
	if kinds := meta.Get(kindsKey); kinds != nil {
		if err := putKinds(meta, bytes.Clone(kinds)); err != nil {
			return err
		}
	}
	return meta.Delete(sealingKey)
}

// sealBucket seals a batch of values, and returns the key of the next batch, or nil after the last.
func sealBucket(tx kv.Tx, name, from []byte) (next []byte, _ error) {
	var keys, values [][]byte
	err := kv.Guard(Name, func() error {
		cursor := tx.Bucket(name).Cursor()
		key, value := cursor.First()
		if len(from) > 0 {
			key, value = cursor.Seek(from)
		}
		for read := 0; key != nil && read < sealBatch; read++ {
			if lacksChecksum(name, key, value) {
				keys = append(keys, bytes.Clone(key))
				values = append(values, Seal(name, key, value))
			}
			previous := bytes.Clone(key)
			if key, value = cursor.Next(); key != nil && bytes.Compare(key, previous) <= 0 {
				return &kv.CorruptError{File: Name, Reason: "its " + string(name) + " are out of order"}
			}
		}
		next = bytes.Clone(key)
		return nil
	})
	if err != nil && bytes.Equal(name, CodesBucket) {
		return nil, tx.Bucket(dbfile.MetaBucket).Put(DeriveKey, []byte{1})
	}
	if err != nil {
		return nil, err
	}
	return next, putAll(tx.Bucket(name), keys, values)
}

// lacksChecksum goes by the length for codes and positions, of which version 8 has sealed the new ones.
func lacksChecksum(bucket, key, value []byte) bool {
	switch {
	case bytes.Equal(bucket, CodesBucket):
		return len(value)%CodeBodyBytes == CodesHeaderBytes
	case bytes.Equal(bucket, PositionsBucket):
		_, plain := envelope.DecodePosition(0, value)
		return plain
	}
	return Unseal(bucket, key, value) == nil // a damaged version number makes the step run again
}
