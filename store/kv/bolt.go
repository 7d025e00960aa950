package kv

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"go.etcd.io/bbolt"
	berrors "go.etcd.io/bbolt/errors"

	"mirnode/internal/base/atomicfile"
	"mirnode/internal/base/deadlink"
	"mirnode/internal/base/seam"
)

// pageBytes is the page size of new files. An existing file keeps its own.
const pageBytes = 4096

// Bolt is a DB in one bbolt file. It stands between bbolt and damage. bbolt panics on a damaged
// file, and where it does so while it holds its locks, it holds them for good, and the next caller
// waits for ever. So Bolt does not let it into a file whose headers are bad, and a file that it
// panicked on in a write is lost: nothing touches it any more, not even bbolt's Close.
type Bolt struct {
	path     string
	absolute string // the same path, whatever becomes of the working folder
	db       *bbolt.DB
	file     *os.File // the one that db has open
	page     int64    // bytes of a page

	writing     sync.Mutex // one write at a time, so that none waits within bbolt when the file is lost
	txid        int        // of the last transaction that wrote the file since it was opened
	usualCommit int64      // bytes; see commit
	closing     bool

	lost    atomic.Bool
	damaged atomic.Bool
	refusal atomic.Pointer[error] // see Refuse
	astray  atomic.Pointer[error] // the latest verdict of CheckPath
	size    atomic.Int64          // after the last write
	written atomic.Int64
}

// OpenBolt opens or creates a file, and waits at most lockTimeout for another process to close it.
// It creates a file under another name first, so a file of zero bytes is always damaged. A link whose
// target is missing is an error.
// Errors: ErrLocked, *CorruptError, and those of the operating system.
func OpenBolt(path string, lockTimeout time.Duration) (*Bolt, error) {
	return openOrCreate(path, lockTimeout, mapBytes)
}

// OpenSmallBolt is [OpenBolt] for a command's own file. It takes only as much address space as the file
// needs, so a write that grows the file waits for all reads.
func OpenSmallBolt(path string, lockTimeout time.Duration) (*Bolt, error) {
	return openOrCreate(path, lockTimeout, 0)
}

func openOrCreate(path string, lockTimeout time.Duration, mapped int) (*Bolt, error) {
	switch info, err := os.Stat(path); {
	case errors.Is(err, fs.ErrNotExist):
		if err := deadlink.Check(path); err != nil {
			return nil, err
		}
		if err := createBolt(path, lockTimeout); err != nil {
			return nil, err
		}
	case err == nil && info.Size() == 0:
		return nil, &CorruptError{File: path, Reason: "it is empty"}
	}
	return openBolt(path, lockTimeout, mapped)
}

// createBolt creates a file without buckets, whole or not at all.
func createBolt(path string, lockTimeout time.Duration) error {
	unfinished := path + ".new"
	_ = os.Remove(unfinished)   // of an attempt that was killed
	defer os.Remove(unfinished) //nolint:errcheck // it is gone after a success
	db, err := openBolt(unfinished, lockTimeout, 0)
	if err == nil {
		err = db.Close()
	}
	if _, missing := os.Stat(path); missing == nil {
		return nil // another process was faster
	}
	if err == nil {
		err = os.Rename(unfinished, path)
	}
	if err != nil {
		return err
	}
	return atomicfile.SyncDir(filepath.Dir(path))
}

// openBolt opens a file, and fills one that is missing or empty in place. mapped is the least size of
// its memory map, in bytes.
func openBolt(path string, lockTimeout time.Duration, mapped int) (*Bolt, error) {
	absolute, err := filepath.Abs(path)
	if err != nil {
		return nil, err
	}
	var opened *os.File
	var db *bbolt.DB
	options := &bbolt.Options{
		Timeout:         lockTimeout,
		NoFreelistSync:  true, // so that opening writes nothing; each commit decides for itself
		FreelistType:    bbolt.FreelistMapType,
		PageSize:        pageBytes,
		InitialMmapSize: mapped,
		OpenFile: func(name string, flag int, mode os.FileMode) (*os.File, error) {
			file, err := os.OpenFile(name, flag, mode)
			opened = file
			return file, err
		},
	}
	err = Guard(path, func() (err error) {
		trimPadding(path)
		if err := prepareFreeList(path, lockTimeout); err != nil {
			return err
		}
		db, err = bbolt.Open(path, 0o600, options)
		return err
	})
	var corrupt *CorruptError
	switch {
	case err == nil:
		b := &Bolt{path: path, absolute: absolute, db: db, file: opened, page: int64(db.Info().PageSize)}
		if err := b.checkLength(); err != nil {
			return nil, errors.Join(err, b.Close())
		}
		return b, nil
	case errors.As(err, &corrupt) && opened == nil:
		return nil, err
	case errors.As(err, &corrupt):
		// bbolt panicked and left its file open and locked.
		return nil, errors.Join(err, letGo(opened))
	case errors.Is(err, berrors.ErrTimeout):
		return nil, fmt.Errorf("%w: %s is in use (waited %s); stop the other process or choose another folder",
			ErrLocked, path, lockTimeout)
	case errors.Is(err, berrors.ErrInvalid), errors.Is(err, berrors.ErrVersionMismatch),
		errors.Is(err, berrors.ErrChecksum):
		return nil, &CorruptError{File: path, Reason: err.Error()}
	default:
		return nil, fmt.Errorf("opening %s: %w", path, err)
	}
}

// checkLength refuses a file that is shorter than its pages: reading the missing ones would fault.
func (b *Bolt) checkLength() error {
	info, err := b.file.Stat()
	if err != nil {
		return err
	}
	return b.View(func(tx Tx) error {
		size := tx.(*boltTx).Size()
		if b.size.Store(size); info.Size() < size {
			return b.truncated(info.Size(), size)
		}
		return nil
	})
}

func (b *Bolt) truncated(has, needs int64) error {
	return &CorruptError{File: b.path, Reason: fmt.Sprintf("it is truncated: %d bytes of %d", has, needs)}
}

// View reads in a transaction.
func (b *Bolt) View(read func(Tx) error) error {
	seam.Reading(b.path)
	return b.outcome(Guard(b.path, func() error {
		if err := b.usable(); err != nil {
			return err
		}
		tx, err := b.db.Begin(false)
		if err != nil {
			return err
		}
		view := &boltTx{tx: tx, file: b.file}
		defer b.End(view)
		return read(view)
	}))
}

// Begin opens a view that stays open.
func (b *Bolt) Begin(use func(Tx) error) error {
	return b.outcome(Guard(b.path, func() error {
		if err := b.usable(); err != nil {
			return err
		}
		tx, err := b.db.Begin(false)
		if err != nil {
			return err
		}
		return use(&boltTx{tx: tx, file: b.file})
	}))
}

// End ends a view. That of a file that is lost stays: bbolt may hold its locks.
func (b *Bolt) End(view Tx) {
	if view != nil && !b.lost.Load() {
		_ = view.(*boltTx).tx.Rollback() // of a view that is open it never fails
	}
}

// Update writes in a transaction.
func (b *Bolt) Update(write func(Tx) error) error {
	b.writing.Lock()
	defer b.writing.Unlock()
	if b.lost.Load() {
		return b.isLost()
	}
	if err := b.Refusal(); err != nil {
		return err
	}
	ended := false
	defer func() {
		if !ended { // by a panic, guarded or not: bbolt may hold its locks
			b.lost.Store(true)
		}
	}()
	return b.outcome(Guard(b.path, func() error {
		if err := b.usable(); err != nil {
			ended = true
			return err
		}
		tx, err := b.db.Begin(true)
		if err != nil {
			ended = true
			return err
		}
		if tx.ID() <= b.txid { // bbolt went back to the header before, since the newest is bad
			ended = true
			b.lost.Store(true)
			return errors.Join(&CorruptError{File: b.path,
				Reason: "its newest header was damaged while it was in use"}, tx.Rollback())
		}
		if err = write(&boltTx{tx: tx, file: b.file}); err != nil {
			err = errors.Join(err, tx.Rollback())
		} else {
			err = b.commit(tx)
		}
		ended = true
		return err
	}))
}

// WaitsForViews reports whether the next write may outgrow the file's memory map: bbolt waits for
// all views before it maps the file again.
func (b *Bolt) WaitsForViews() bool { return b.size.Load() > mapBytes/2 }

// Size is the size of the part of the file that is in use; 0 after Close. It needs no view, which would
// wait for as long as the write of a header hangs.
func (b *Bolt) Size() int64 { return b.size.Load() }

// Written is the size of the pages that were written.
func (b *Bolt) Written() int64 { return b.written.Load() }

func (b *Bolt) isLost() error {
	return &CorruptError{File: b.path, Reason: "damage was found while writing to it; restart the node"}
}

// usable returns an error unless bbolt may be let into the file: one of the two headers must be
// good.
func (b *Bolt) usable() error {
	if b.lost.Load() {
		return b.isLost()
	}
	for page := range int64(2) {
		switch _, good, err := b.header(page); {
		case good:
			return nil
		case errors.Is(err, fs.ErrClosed):
			return ErrClosed
		}
	}
	if err := b.CheckDisk(); err != nil {
		return err
	}
	return &CorruptError{File: b.path, Reason: "neither of its headers is valid"}
}

// CheckDisk returns the system's error if it refuses to read both of the file's headers. That is no sign of damage: a
// file system that has shut down does so too, and has the whole file again once it is mounted anew.
func (b *Bolt) CheckDisk() (err error) {
	for page := range int64(2) {
		if _, _, err = b.header(page); !errors.As(err, new(syscall.Errno)) {
			return nil
		}
	}
	return err
}

// Damaged reports whether a transaction has met damage since the file was opened.
func (b *Bolt) Damaged() bool { return b.damaged.Load() }

// outcome notes damage in the error of a transaction, and returns ErrClosed for bbolt's own.
func (b *Bolt) outcome(err error) error {
	if corrupt, ok := errors.AsType[*CorruptError](err); ok && corrupt.File == b.path {
		b.damaged.Store(true)
	}
	if errors.Is(err, berrors.ErrDatabaseNotOpen) {
		return ErrClosed
	}
	return err
}

// Close closes the file. One that is lost keeps its memory map, since a goroutine may hang in it,
// until the process ends.
func (b *Bolt) Close() error {
	b.saveFreeList()
	defer b.size.Store(0)
	if b.lost.Load() {
		if err := letGo(b.file); err != nil && !errors.Is(err, fs.ErrClosed) {
			return fmt.Errorf("closing %s: %w", b.path, err)
		}
		return nil
	}
	return b.db.Close()
}

// letGo closes a file that bbolt has mapped and locked: the map alone would keep the lock.
func letGo(file *os.File) error {
	raw, err := file.SyscallConn()
	if err == nil {
		_ = raw.Control(func(fd uintptr) { err = unlock(fd) })
	}
	return errors.Join(file.Close(), err)
}

// boltTx is a transaction, and the open file, to which the path may no longer lead.
type boltTx struct {
	tx   *bbolt.Tx
	file *os.File

	walked bool   // WalkPages has run
	used   []bool // its result, by page; nil unless it has read all pages and found them whole
}

// boltBucket is bbolt's own type with the methods of the interface, so that a conversion costs
// nothing. A cursor of bbolt is one as it is.
type boltBucket bbolt.Bucket

func (t *boltTx) Bucket(name []byte) Bucket { return wrapped(t.tx.Bucket(name)) }

func (t *boltTx) CreateBucket(path ...[]byte) (Bucket, error) {
	bucket, err := t.tx.CreateBucketIfNotExists(path[0])
	for _, name := range path[1:] {
		if err != nil {
			break
		}
		bucket, err = bucket.CreateBucketIfNotExists(name)
	}
	return wrapped(bucket), err
}

func wrapped(b *bbolt.Bucket) Bucket {
	if b == nil {
		return nil
	}
	return (*boltBucket)(b)
}

func (b *boltBucket) bolt() *bbolt.Bucket { return (*bbolt.Bucket)(b) }

func (b *boltBucket) Bucket(name []byte) Bucket   { return wrapped(b.bolt().Bucket(name)) }
func (b *boltBucket) Get(key []byte) []byte       { return b.bolt().Get(key) }
func (b *boltBucket) Put(key, value []byte) error { return b.bolt().Put(key, value) }
func (b *boltBucket) Delete(key []byte) error     { return b.bolt().Delete(key) }
func (b *boltBucket) Cursor() Cursor              { return b.bolt().Cursor() }
func (b *boltBucket) Sequence() uint64            { return b.bolt().Sequence() }
func (b *boltBucket) SetSequence(n uint64) error  { return b.bolt().SetSequence(n) }
func (b *boltBucket) Ascending()                  { b.bolt().FillPercent = 1 }
