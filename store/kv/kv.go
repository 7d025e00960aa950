// Package kv is the ordered key-value layer below the store: buckets of keys in ascending order,
// read and written in transactions.
//
//	err := db.Update(func(tx kv.Tx) error {
//		return tx.Bucket([]byte("records")).Put(key, value)
//	})
//
// The store opens a [DB] and works with its interfaces from then on. [OpenBolt] is the engine for
// one file, package postgres that for a server. An engine passes the tests that engine_test.go has for all of them.
//
// Reading returns no errors. An engine that cannot read panics, and so does the operating system on
// a damaged page of a mapped file: View, Update and Begin return that as a *[CorruptError].
package kv

import (
	"errors"
	"fmt"
)

// DB is a set of buckets. It is safe for concurrent use.
type DB interface {
	// View reads in a transaction, which sees one state whatever is written meanwhile.
	View(read func(Tx) error) error
	// Update writes in a transaction, one at a time, and returns when all of it is safe on disk. If
	// write returns an error, nothing is written. After an error of the disk it may be.
	Update(write func(Tx) error) error
	// Begin opens a view that stays open until End, also if use fails.
	Begin(use func(Tx) error) error
	// End ends a view that Begin opened. Nil is none.
	End(view Tx)
	// WaitsForViews reports whether the next Update may have to wait until no view is open.
	WaitsForViews() bool
	// Size is the number of bytes in use, and Written that of all that was written since the DB was
	// opened.
	Size() int64
	Written() int64
	// Close waits for the transactions that are under way. Later ones return ErrClosed.
	Close() error
}

// Tx is a transaction. It is good until the function that it was passed to returns, and so is all
// that comes from it: buckets, cursors, keys and values. It is for one goroutine at a time.
type Tx interface {
	// Bucket returns a bucket; nil if there is none.
	Bucket(name []byte) Bucket
	// CreateBucket returns the last of these buckets, each in the one before, and creates those
	// that are missing.
	CreateBucket(path ...[]byte) (Bucket, error)
	// Paths lists all buckets in ascending order, each before those in it.
	Paths() [][][]byte
}

// Bucket holds keys and values, and further buckets. Callers must not change what it returns.
type Bucket interface {
	Bucket(name []byte) Bucket
	// Get returns a key's value, nil if there is none.
	Get(key []byte) []byte
	// Put sets a key's value. It copies the key; the value must not change until the transaction
	// ends.
	Put(key, value []byte) error
	// Delete removes a key. One that is missing is no error.
	Delete(key []byte) error
	Cursor() Cursor
	// Sequence is a number that is kept beside the keys, 0 at first.
	Sequence() uint64
	SetSequence(n uint64) error
}

// Cursor goes through a bucket's keys in ascending order. Each method returns the key and value
// that it goes to, and a nil key past the end. The bucket must not change between two of them.
type Cursor interface {
	First() (key, value []byte)
	Last() (key, value []byte)
	Next() (key, value []byte)
	// Seek goes to the first key that is not less.
	Seek(key []byte) (found, value []byte)
}

// Each passes all keys and values of a bucket to visit, in ascending order, until that fails.
func Each(b Bucket, visit func(key, value []byte) error) error {
	c := b.Cursor()
	for k, v := c.First(); k != nil; k, v = c.Next() {
		if err := visit(k, v); err != nil {
			return err
		}
	}
	return nil
}

// Ascending is a hint to the engine that this transaction puts only keys after the last one, so
// that no room need be left between them.
func Ascending(b Bucket) {
	if b, can := b.(interface{ Ascending() }); can {
		b.Ascending()
	}
}

var (
	// ErrClosed means that the DB was closed.
	ErrClosed = errors.New("the store is closed")
	// ErrLocked means that another process has the DB open.
	ErrLocked = errors.New("the store is locked by another process")
)

// CorruptError reports that a file does not hold what it must.
type CorruptError struct {
	File   string // the path of the file
	Reason string
	Record uint64 // the number of the one record that is damaged; 0: it is more than that
}

func (e *CorruptError) Error() string { return fmt.Sprintf("%s is damaged: %s", e.File, e.Reason) }
