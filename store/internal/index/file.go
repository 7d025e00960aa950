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

	"mirnode/internal/base/atomicfile"
	"mirnode/internal/base/deadlink"
	"mirnode/store/internal/dbfile"
	"mirnode/store/internal/indexkey"
	"mirnode/store/internal/logdb"
	"mirnode/store/internal/runs"
	"mirnode/store/kv"
)

// suspectName is an empty file. It marks index.db as found damaged while in use: the next Open
// rebuilds it.
const suspectName = "index.suspect"

var (
	// mark: the high-water mark, which is the last sequence whose keys, and those of all before it,
	// are in the file. reach: the last sequence whose keys may be there. The record's hash follows
	// each: it shows whether log.db is still the one that the index was made from.
	highWaterKey = []byte("mark")
	reachKey     = []byte("reach")
	// log: the fingerprint of log.db.
	logKey = []byte("log")
)

// format is that of index.db. It has no history, since a file of an earlier version is rebuilt.
func (x *File) format() dbfile.Format {
	return dbfile.Format{First: 6, Steps: []dbfile.Step{func(tx kv.Tx) error {
		for i := range x.sets {
			if err := x.sets[i].Create(tx); err != nil {
				return err
			}
		}
		meta, err := tx.CreateBucket(dbfile.MetaBucket)
		if err != nil {
			return err
		}
		return meta.Put(logKey, x.log.Fingerprint())
	}}}
}

// upgrade fills an empty file, and returns errRebuild for one of an earlier version.
func (x *File) upgrade() error {
	outdated, err := x.Outdated(x.format())
	if err != nil {
		return err
	}
	if outdated {
		return fmt.Errorf("%w: it has the format of an earlier release", errRebuild)
	}
	return x.Upgrade(x.format())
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
	// FlushRecords is about how many records one flush brings. It must be positive.
	FlushRecords int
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
	sets      [setCount]runs.Set
	HighWater uint64 // the last sequence whose keys are all in the file; it belongs to the goroutine that flushes
	// suspect is damage that was found. The file is not read any more, and another replaces it.
	suspect atomic.Pointer[kv.CorruptError]
	Found   func() // called once when damage is found; must not wait
}

// Open opens index.db. It creates it again, empty, if it is missing, damaged, of an earlier version,
// or not of this log.
func Open(db *logdb.File, lastSeq uint64, options Options) (*File, error) {
	x := newFile(db, options)
	if _, err := os.Stat(x.Path); errors.Is(err, fs.ErrNotExist) && options.Shared == nil {
		if err := deadlink.Check(x.Path); err != nil { // a new index might fill the wrong disk
			return nil, err
		}
		if lastSeq > 0 {
			options.Logger.Warn("the index is missing: building it from log.db", "records", lastSeq)
		}
	}
	err := x.open(lastSeq)
	corrupt, _ := errors.AsType[*kv.CorruptError](err)
	if err == nil || errors.Is(err, kv.ErrLocked) || errors.Is(err, dbfile.ErrNewerFormat) ||
		errors.Is(err, fs.ErrPermission) || errors.Is(err, kv.ErrUnavailable) ||
		corrupt != nil && corrupt.File == db.Path {
		return x, err
	}
	options.Logger.Warn("rebuilding the index from log.db", "why", err, "records", lastSeq)
	return x.Replace(lastSeq)
}

func newFile(db *logdb.File, options Options) *File {
	x := &File{File: &dbfile.File{Path: filepath.Join(options.Dir, logdb.IndexName)}, log: db, options: options}
	records := uint64(options.FlushRecords)
	x.sets = [setCount]runs.Set{
		ByIDHash:     {Bucket: []byte("ids"), Unit: records, SliceRows: sliceRows},
		ByRecordHash: {Bucket: []byte("hashes"), Unit: records, SliceRows: sliceRows},
		terms:        {Bucket: []byte("terms"), Unit: 3 * records, SliceRows: sliceRows},
	}
	return x
}

// Replace removes a damaged file, and returns an empty one in its place. It does not close the old
// one, which look-ups may still read. lastSeq is the last record of log.db.
func (x *File) Replace(lastSeq uint64) (*File, error) {
	if err := x.discard(); err != nil {
		return nil, err
	}
	next := newFile(x.log, x.options)
	if err := next.open(lastSeq); err != nil || x.options.Shared != nil {
		return next, err
	}
	// The old file would have shown an older log.db, and so must the new one while it is still empty.
	if err := next.SetReach(lastSeq); err != nil {
		return nil, errors.Join(err, next.Close())
	}
	return next, nil
}

func (x *File) open(lastSeq uint64) error {
	db, options := x.log, x.options
	if _, err := os.Stat(filepath.Join(x.options.Dir, suspectName)); err == nil { // it may still be mapped and locked
		return fmt.Errorf("%w: it was found damaged while in use", errRebuild)
	}
	if options.Shared != nil { // it is restored together with the log, so it proves no loss
		x.DB, x.Path = options.Shared(), "index"
		err := x.upgrade()
		if err == nil {
			err = x.check()
		}
		if errors.Is(err, errRebuild) && options.Clear == nil { // only the leader rebuilds
			return fmt.Errorf("%w: %w", dbfile.ErrNoLeader, err)
		}
		if err != nil || x.HighWater <= lastSeq {
			return err
		}
		return dbfile.ErrNoLeader // it has just flushed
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
		err = x.upgrade()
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
		for i := range x.sets {
			x.sets[i].Load(tx)
			var c runs.Cursor
			c.Open(&x.sets[i], tx)
			for _, indexKey := range []uint64{0, runs.End().IndexKey} { // the first and the last block of each run
				seekWithin(&c, indexkey.Key{IndexKey: indexKey})
				c.Next()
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
	return atomicfile.SyncDir(x.options.Dir)
}

// Read reads the index. After damage the index stays suspect. Read also fails if somebody else finds
// damage meanwhile, because in a database the rebuild empties the tables that fn is reading.
func (x *File) Read(fn func(tx kv.Tx) error) error {
	if err := x.use(x.Glance, fn); err != nil {
		return err
	}
	return x.Healthy()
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
