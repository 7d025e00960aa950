package logdb

import (
	"bytes"
	"encoding/binary"
	"hash/crc32"
	"slices"

	"mirnode/store/internal/dbfile"
	"mirnode/store/kv"
)

const (
	// ChecksumBytes is the length of the checksum that ends a sealed value.
	ChecksumBytes = 4
	// maxMendedValue bounds the values of which each byte is tried, to about a second of work.
	maxMendedValue = 8 << 10
	// checksumVersion is the first version of log.db with these checksums.
	checksumVersion = 8
	// termKeyBytes is the length of a term's key in DeclarationsBucket.
	termKeyBytes = 16 + 8
)

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// identityCopyKey has the identity again, with a checksum.
var identityCopyKey = []byte("identity copy")

func checksum(parts ...[]byte) (sum uint32) {
	for _, part := range parts {
		sum = crc32.Update(sum, castagnoli, part)
	}
	return sum
}

// Seal returns a value followed by the CRC-32C of its bucket's name, its key and itself. An empty value
// stays empty.
func Seal(bucket, key, value []byte) []byte {
	if len(value) == 0 {
		return nil
	}
	return binary.BigEndian.AppendUint32(slices.Clip(value), checksum(bucket, key, value))
}

// Unseal returns the value that Seal was given, or nil if it is damaged.
func Unseal(bucket, key, sealed []byte) []byte {
	end := len(sealed) - ChecksumBytes
	if end <= 0 || binary.BigEndian.Uint32(sealed[end:]) != checksum(bucket, key, sealed[:end]) {
		return nil
	}
	return sealed[:end]
}

// UnsealMended is Unseal, but corrects a single changed byte of the value, and returns a copy.
func UnsealMended(bucket, key, sealed []byte) []byte {
	if len(sealed) == 0 {
		return nil
	}
	if rightKey, value := unsealMending(bucket, key, sealed); bytes.Equal(rightKey, key) {
		return value
	}
	return nil
}

// unsealMending is Unseal for a pair in which one byte may have changed. It returns copies.
func unsealMending(bucket, key, sealed []byte) (rightKey, value []byte) {
	if len(key)+len(sealed) > maxMendedValue && Unseal(bucket, key, sealed) == nil {
		return nil, nil
	}
	pair := slices.Concat(key, sealed)
	rightKey = pair[:len(key)]
	fits := func(int) bool {
		value = Unseal(bucket, rightKey, pair[len(key):])
		return value != nil
	}
	if fits(0) || kv.MendByte(pair, fits) {
		return rightKey, value
	}
	return nil, nil
}

// hasChecksums reports whether a file has been upgraded to a version with checksums.
func hasChecksums(tx kv.Tx) bool { return dbfile.Version(tx) >= checksumVersion }

// HasIdentityOf reports whether a view of another log.db has this file's identity, as every copy of it does.
func (l *File) HasIdentityOf(other kv.Tx) bool {
	meta := other.Bucket(dbfile.MetaBucket)
	return meta != nil && bytes.Equal(identityIn(meta), l.Identity[:])
}

// identityIn returns the file's identity. The copy counts unless it is the one that is damaged.
func identityIn(meta kv.Bucket) []byte {
	if identity := Unseal(dbfile.MetaBucket, identityCopyKey, meta.Get(identityCopyKey)); identity != nil {
		return identity
	}
	return meta.Get(identityKey)
}

// PutTerms writes keys of terms that DeclarationsBucket does not have yet. The bucket's sequence is the
// sum of their checksums, so that a start notices a changed key, which could hide a revocation.
func PutTerms(bucket kv.Bucket, keys [][]byte) error {
	sum := bucket.Sequence()
	for _, key := range keys {
		if err := bucket.Put(key, nil); err != nil {
			return err
		}
		sum += uint64(checksum(key))
	}
	return bucket.SetSequence(sum)
}

func sumOfTerms(bucket kv.Bucket) (sum uint64) {
	cursor := bucket.Cursor()
	for key, _ := cursor.First(); key != nil; key, _ = cursor.Next() {
		if len(key) == termKeyBytes {
			sum += uint64(checksum(key))
		}
	}
	return sum
}

// addChecksums is the step to version 8 of log.db.
func addChecksums(tx kv.Tx) error {
	for _, space := range spaces(tx) {
		bucket := tx.Bucket(StateBucket).Bucket(space)
		var keys, values [][]byte
		_ = kv.Each(bucket, func(key, value []byte) error {
			keys = append(keys, bytes.Clone(key))
			values = append(values, Seal(space, key, value))
			return nil
		})
		if err := putAll(bucket, keys, values); err != nil {
			return err
		}
	}
	declarations := tx.Bucket(DeclarationsBucket)
	if err := declarations.SetSequence(sumOfTerms(declarations)); err != nil {
		return err
	}
	meta := tx.Bucket(dbfile.MetaBucket)
	return meta.Put(identityCopyKey, Seal(dbfile.MetaBucket, identityCopyKey, meta.Get(identityKey)))
}
