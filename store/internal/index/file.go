package index

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"sync/atomic"
	"time"

	"mirnode/store/internal/dbfile"
	"mirnode/store/internal/indexkey"
	"mirnode/store/internal/logdb"
	"mirnode/store/kv"
)

// suspectName is an empty file. It marks index.db as found damaged while in use: the next Open
// rebuilds it.
const suspectName = "index.suspect"

var (
	// ids: first 8 bytes of IDHash, sequence → nothing.
	idsBucket = []byte("ids")
	// hashes: first 8 bytes of record hash, sequence → nothing.
	hashesBucket = []byte("hashes")
	// KeysBucket maps an index key to its attribute for subjects and artifacts, and to nothing for
	// others. The name is stored, so it stays.
	KeysBucket = []byte("terms")

	// mark: the high-water mark, which is the last sequence whose keys, and those of all before it,
	// are in the file. reach: the last sequence whose keys may be there. The record's hash follows
	// each: it shows whether log.db is still the one that the index was made from.
	highWaterKey = []byte("mark")
	reachKey     = []byte("reach")
	// log: the fingerprint of log.db.
	logKey = []byte("log")
)

// format is the history of index.db: docs/spec/storage.md names the commit of each version. A step
// returns errRebuild where keys cannot be carried over.
func format(db *logdb.File) dbfile.Format {
	return dbfile.Format{First: 4, Steps: []dbfile.Step{func(tx kv.Tx) error {
		for _, name := range [][]byte{dbfile.MetaBucket, idsBucket, hashesBucket, KeysBucket} {
			if _, err := tx.CreateBucket(name); err != nil {
				return err
			}
		}
		return tx.Bucket(dbfile.MetaBucket).Put(logKey, db.Fingerprint())
	}, separateDenials}}
}

// separateDenials is the step to version 5, in which denials have an index key of their own. The
// keys are hashes, so only the records can tell which of them have to move.
func separateDenials(tx kv.Tx) error {
	keys := tx.Bucket(KeysBucket)
	if keys == nil {
		return nil // File.check reports the damage
	}
	if first, _ := keys.Cursor().First(); first != nil {
		return fmt.Errorf("%w: it does not list denials separately", errRebuild)
	}
	return nil
}

// errRebuild means that the file is useless, for the reason in the error that wraps it.
var errRebuild = errors.New("the index must be rebuilt")

// Options say where index.db is.
type Options struct {
	// Dir is the store's folder. Even with Shared, it has the mark that the index is damaged.
	Dir    string
	Logger *slog.Logger
	// LockTimeout is how long Open waits for another process to close the file.
	LockTimeout time.Duration
	// Shared returns the index in a database. Nil: the index is a file in Dir.
	Shared func() kv.DB
	// Clear empties the index in a database. It is nil unless this process may do that.
	Clear func() error
}

// File is index.db: it leads from a record's properties to its sequence.
type File struct {
	*dbfile.File
	log       *logdb.File // that it is made from
	options   Options
	HighWater uint64 // the last sequence whose keys are all in the file; it belongs to the goroutine that flushes
	// suspect is damage that was found. The file is not read any more, and another replaces it.
	suspect atomic.Pointer[kv.CorruptError]
	Found   func() // called once when damage is found; must not wait
}

// Open opens index.db. It creates it again, empty, if it is missing, damaged, or not of this
// log.
func Open(db *logdb.File, lastSeq uint64, options Options) (*File, error) {
	x := newFile(db, options)
	err := x.open(lastSeq)
	corrupt, _ := errors.AsType[*kv.CorruptError](err)
	if err == nil || errors.Is(err, kv.ErrLocked) || errors.Is(err, dbfile.ErrNewerFormat) ||
		errors.Is(err, fs.ErrPermission) || errors.Is(err, kv.ErrUnavailable) ||
		corrupt != nil && corrupt.File == db.Path {
		return x, err
	}
	options.Logger.Warn("rebuilding the index from log.db", "why", err, "records", lastSeq)
	if err := x.discard(); err != nil {
		return nil, err
	}
	return x, x.open(lastSeq)
}

func newFile(db *logdb.File, options Options) *File {
	return &File{File: &dbfile.File{Path: filepath.Join(options.Dir, logdb.IndexName)}, log: db, options: options}
}

// Replace removes a damaged file, and returns an empty one in its place. It does not close the old
// one, which look-ups may still read. lastSeq is the last record of log.db.
func (x *File) Replace(lastSeq uint64) (*File, error) {
	if err := x.discard(); err != nil {
		return nil, err
	}
	next := newFile(x.log, x.options)
	return next, next.open(lastSeq)
}

func (x *File) open(lastSeq uint64) error {
	db, options := x.log, x.options
	if _, err := os.Stat(filepath.Join(x.options.Dir, suspectName)); err == nil { // it may still be mapped and locked
		return fmt.Errorf("%w: it was found damaged while in use", errRebuild)
	}
	if options.Shared != nil { // it is restored together with the log, so it proves no loss
		x.DB, x.Path = options.Shared(), "index"
		if err := x.Upgrade(format(db)); errors.Is(err, errRebuild) && options.Clear == nil {
			return dbfile.ErrNoLeader // only the leader rebuilds
		} else if err != nil {
			return err
		}
		if err := x.check(); err != nil || x.HighWater <= lastSeq {
			return err
		}
		return dbfile.ErrNoLeader // it has just flushed
	}
	if _, err := os.Stat(x.Path); errors.Is(err, fs.ErrNotExist) && lastSeq > 0 {
		options.Logger.Warn("the index is missing: building it from log.db", "records", lastSeq)
	}
	bolt, err := kv.OpenBolt(x.Path, options.LockTimeout)
	if err != nil {
		return err
	}
	x.DB = bolt
	if err = x.checkRecordFile(db, lastSeq); err == nil {
		if err = bolt.CheckHeaders(); err != nil { // its last commit may be missing
			err = fmt.Errorf("%w: %w", errRebuild, err)
		}
	}
	if err == nil {
		err = x.Upgrade(format(db))
	}
	if err == nil {
		err = x.check()
	}
	if err != nil {
		return errors.Join(err, x.Close())
	}
	return nil
}

// check checks whether the index is whole, as far as that is cheap, and was made from this log.
func (x *File) check() error {
	var highWater []byte
	err := x.View(func(tx kv.Tx) error {
		meta := tx.Bucket(dbfile.MetaBucket)
		if !bytes.Equal(meta.Get(logKey), x.log.Fingerprint()) {
			return errors.New("it was built from another log")
		}
		highWater = bytes.Clone(meta.Get(highWaterKey))
		for name, size := range map[string]int{
			string(idsBucket): 16, string(hashesBucket): 16, string(KeysBucket): indexkey.Bytes,
		} {
			if err := checkBucket(tx, name, size, len(highWater) > 0 && name == string(hashesBucket)); err != nil {
				return err
			}
		}
		return nil
	})
	if err == nil && len(highWater) > 0 {
		x.HighWater = binary.BigEndian.Uint64(highWater)
	}
	if err != nil {
		return fmt.Errorf("%w: %w", errRebuild, err)
	}
	return nil
}

// checkBucket checks the first and the last key of a bucket.
func checkBucket(tx kv.Tx, name string, keySize int, filled bool) error {
	bucket := tx.Bucket([]byte(name))
	if bucket == nil {
		return fmt.Errorf("its bucket %s is missing", name)
	}
	first, _ := bucket.Cursor().First()
	last, _ := bucket.Cursor().Last()
	switch {
	case first == nil && last == nil && !filled:
		return nil
	case len(first) != keySize || len(last) != keySize:
		return fmt.Errorf("its bucket %s is not what it should be", name)
	}
	return nil
}

// discard removes the file, and the mark that it is damaged.
func (x *File) discard() error {
	if x.options.Clear != nil {
		if err := x.options.Clear(); err != nil {
			return err
		}
	}
	for _, name := range []string{logdb.IndexName, suspectName} {
		if err := os.Remove(filepath.Join(x.options.Dir, name)); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return fmt.Errorf("removing a damaged index: %w", err)
		}
	}
	x.HighWater = 0
	return dbfile.SyncDir(x.options.Dir)
}

// Read reads the index. After damage the index stays suspect.
func (x *File) Read(fn func(tx kv.Tx) error) error {
	return x.use(x.Glance, fn)
}

// Write writes the index in a transaction. After damage the index stays suspect.
func (x *File) Write(fn func(tx kv.Tx) error) error {
	return x.use(x.File.Write, fn)
}

// Healthy is nil, or wraps ErrIndexing and the *kv.CorruptError that ended the use of the file.
func (x *File) Healthy() error {
	if damage := x.suspect.Load(); damage != nil {
		return fmt.Errorf("%w: %w", dbfile.ErrIndexing, damage)
	}
	return nil
}

func (x *File) use(access func(func(kv.Tx) error) error, fn func(kv.Tx) error) error {
	if err := x.Healthy(); err != nil {
		return err
	}
	return x.Noted(access(fn))
}

// Noted returns the outcome of a read or write, and remembers damage of this file.
func (x *File) Noted(err error) error {
	if err == nil {
		return nil
	}
	corrupt, damaged := errors.AsType[*kv.CorruptError](err)
	if x.suspect.Load() == nil && (!damaged || corrupt.File != x.Path) {
		return err
	}
	if x.suspect.CompareAndSwap(nil, corrupt) {
		x.options.Logger.Error("the index is damaged, and is being rebuilt from log.db", "why", corrupt.Reason)
		if err := os.WriteFile(filepath.Join(x.options.Dir, suspectName), nil, 0o600); err != nil {
			x.options.Logger.Error("noting that the index is damaged", "error", err)
		}
		if x.Found != nil {
			x.Found()
		}
	}
	return x.Healthy()
}

// checkRecordFile uses the index to check that log.db is the one that it was made from, and not an
// older copy of it. log.db is synced before the index gets a record, so an index that has a record
// which log.db lacks proves a loss. Then the error is a *kv.CorruptError of log.db; other errors mean
// that the index is useless.
func (x *File) checkRecordFile(db *logdb.File, lastSeq uint64) error {
	var of []byte
	var highWaters [2][]byte
	err := x.View(func(tx kv.Tx) error {
		if meta := tx.Bucket(dbfile.MetaBucket); meta != nil {
			of = bytes.Clone(meta.Get(logKey))
			highWaters = [2][]byte{bytes.Clone(meta.Get(highWaterKey)), bytes.Clone(meta.Get(reachKey))}
		}
		return nil
	})
	if err != nil {
		return fmt.Errorf("%w: %w", errRebuild, err)
	}
	known := uint64(0)
	for _, highWater := range highWaters {
		if len(highWater) != 0 && len(highWater) != 8+32 {
			return fmt.Errorf("%w: its high-water mark is invalid", errRebuild)
		}
		if len(highWater) > 0 {
			known = max(known, binary.BigEndian.Uint64(highWater))
		}
	}
	if !bytes.Equal(of, db.Fingerprint()) {
		// A copy that replaces a new log has more records than that.
		if len(of) > 0 && known > lastSeq {
			return x.lost(db, fmt.Sprintf(
				"it is not the log that %s was built from, and has %d records where that log had %d or more",
				logdb.IndexName, lastSeq, known))
		}
		return nil // upgrade and check handle it
	}
	for _, highWater := range highWaters {
		if len(highWater) == 0 {
			continue
		}
		lacks, err := db.Lacks(binary.BigEndian.Uint64(highWater), [32]byte(highWater[8:]), lastSeq)
		if err != nil {
			return err
		}
		if lacks == "" {
			continue
		}
		// Usually both are the same. If they differ in one part alone, that part is damaged.
		if len(highWaters[0]) == len(highWaters[1]) &&
			bytes.Equal(highWaters[0][:8], highWaters[1][:8]) != bytes.Equal(highWaters[0][8:], highWaters[1][8:]) {
			return fmt.Errorf("%w: its high-water marks contradict each other", errRebuild)
		}
		return x.lost(db, lacks)
	}
	return nil
}

// lost returns the error for a log.db that lacks records which its index has.
func (x *File) lost(db *logdb.File, lacks string) error {
	written := ""
	if info, err := os.Stat(x.Path); err == nil {
		written = ", which was last written at " + info.ModTime().UTC().Format(time.RFC3339)
	}
	return db.Loss(lacks + written)
}

// HashesOf is Memtable.HashesOf for the file.
func (x *File) HashesOf(seqs map[uint64]bool, named map[uint64]uint64) error {
	return x.Read(func(tx kv.Tx) error {
		return kv.Each(tx.Bucket(hashesBucket), func(k, _ []byte) error {
			if len(k) == 16 && seqs[binary.BigEndian.Uint64(k[8:])] {
				named[binary.BigEndian.Uint64(k)] = binary.BigEndian.Uint64(k[8:])
			}
			return nil
		})
	})
}
