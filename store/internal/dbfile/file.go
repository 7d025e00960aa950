package dbfile

import (
	"encoding/binary"
	"errors"
	"fmt"

	"mirnode/store/kv"
)

// The errors that package store hands on under the same names, and describes.
var (
	ErrReadOnly    = errors.New("the store is read-only")
	ErrIndexing    = errors.New("the index is being rebuilt")
	ErrNewerFormat = errors.New("the store has a newer format than this program supports")
)

// ErrNoLeader means that a follower cannot use the database yet.
var ErrNoLeader = fmt.Errorf("%w: the leader has not prepared the store yet", kv.ErrUnavailable)

// File is log.db or index.db.
type File struct {
	kv.DB
	Path  string
	Views Views // nil until the store is open
}

// Views are the read transactions that somebody keeps open between look-ups.
type Views interface {
	// Renew closes the views that are kept, and those in use when they come back.
	Renew()
	// Pause does the same, and keeps no views until Resume.
	Pause()
	Resume()
}

// Write writes the file in a transaction. After it no view is kept that shows an earlier state.
func (f *File) Write(write func(tx kv.Tx) error) error {
	if f.Views != nil {
		if f.WaitsForViews() {
			f.Views.Pause()
			defer f.Views.Resume()
		}
		defer f.Views.Renew()
	}
	return f.Update(write)
}

// Hold opens the view of a reader, which needs no single state.
func (f *File) Hold(use func(kv.Tx) error) error {
	if shared, ok := f.DB.(kv.Shared); ok {
		return shared.Glance(use)
	}
	return f.Begin(use)
}

// Glance is View for reads that need no single state.
func (f *File) Glance(read func(kv.Tx) error) error {
	if shared, ok := f.DB.(kv.Shared); ok {
		return shared.Glance(read)
	}
	return f.View(read)
}

// Number returns the 8 big-endian bytes of a number, which sort as the numbers do.
func Number(n uint64) []byte { return binary.BigEndian.AppendUint64(nil, n) }
