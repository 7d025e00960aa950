package kv

import (
	"bytes"
	"errors"
	"math"
)

// ErrUnavailable is wrapped by the errors of a database server. They pass, and are no damage.
var ErrUnavailable = errors.New("the database is not available")

// Outage is the panic of a read that a server did not answer. Its error wraps ErrUnavailable.
type Outage struct{ Err error }

// PassOutage continues a recovered panic if it is an Outage, which must not be taken for damage.
func PassOutage(recovered any) {
	if outage, ok := recovered.(Outage); ok {
		panic(outage)
	}
}

// Shared is a DB on a server, which other processes write too. Update excludes their writes.
type Shared interface {
	DB
	// Glance is Begin without one state: each read sees at least what was committed before Glance. It holds no
	// connection, needs no End, and shares round trips with other callers.
	Glance(use func(Tx) error) error
	// Clear removes all buckets. After an error, some of their keys may be gone.
	Clear() error
}

// Expect is a hint that these keys will be read, so that one round trip can fetch them.
func Expect(b Bucket, keys ...[]byte) {
	if b, can := b.(interface{ Expect([][]byte) }); can {
		b.Expect(keys)
	}
}

// Insert is Put for a key that is not there, which saves a server the look for it. If it is there, the transaction may
// fail.
func Insert(b Bucket, key, value []byte) error {
	if b, can := b.(interface{ Insert(key, value []byte) error }); can {
		return b.Insert(key, value)
	}
	return b.Put(key, value)
}

// SeekWithin is Seek for a caller who wants only keys that share the first n bytes: the cursor may end after them.
func SeekWithin(c Cursor, key []byte, n int) (found, value []byte) {
	if c, can := c.(interface {
		SeekWithin([]byte, int) ([]byte, []byte)
	}); can {
		return c.SeekWithin(key, n)
	}
	return c.Seek(key)
}

// EachPrefixed passes the keys that begin with each of some prefixes to visit, in ascending order and with
// the prefix's index. The prefixes must be equally long. A server sends all keys in one round trip.
func EachPrefixed(b Bucket, prefixes [][]byte, visit func(i int, key, value []byte)) {
	server, can := b.(interface {
		SeekMany(keys [][]byte, n, most int, found func(i int, key, value []byte))
	})
	if can && len(prefixes) > 0 {
		server.SeekMany(prefixes, len(prefixes[0]), math.MaxInt32, visit)
		return
	}
	cursor := b.Cursor()
	for i, prefix := range prefixes {
		for k, v := cursor.Seek(prefix); bytes.HasPrefix(k, prefix); k, v = cursor.Next() {
			visit(i, k, v)
		}
	}
}
