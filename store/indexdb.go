package store

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"sync/atomic"
	"time"

	"mirnode/store/kv"
)

const (
	indexName = "index.db"
	// suspectName is an empty file. It marks index.db as found damaged while in use: the next Open
	// rebuilds it.
	suspectName = "index.suspect"
)

var (
	// ids: first 8 bytes of IDHash, sequence → nothing.
	idsBucket = []byte("ids")
	// hashes: first 8 bytes of record hash, sequence → nothing.
	hashesBucket = []byte("hashes")
	// terms: index key → attribute for subjects and artifacts, nothing for others. The name is
	// stored, so it stays.
	indexKeysBucket = []byte("terms")

	// mark: the high-water mark, which is the last sequence whose keys, and those of all before it,
	// are in the file. reach: the last sequence whose keys may be there. The record's hash follows
	// each: it shows whether log.db is still the one that the index was made from.
	highWaterKey = []byte("mark")
	reachKey     = []byte("reach")
	// log: the fingerprint of log.db.
	logKey = []byte("log")
)

// indexFormat is the history of index.db: docs/storage.md names the commit of each version. A step
// returns errRebuild where keys cannot be carried over.
func indexFormat(db *recordFile) format {
	return format{first: 4, steps: []step{func(tx kv.Tx) error {
		for _, name := range [][]byte{metaBucket, idsBucket, hashesBucket, indexKeysBucket} {
			if _, err := tx.CreateBucket(name); err != nil {
				return err
			}
		}
		return tx.Bucket(metaBucket).Put(logKey, db.fingerprint())
	}}}
}

// errRebuild means that the file is useless, for the reason in the error that wraps it.
var errRebuild = errors.New("the index must be rebuilt")

// indexFile is index.db: it leads from a record's properties to its sequence.
type indexFile struct {
	*file
	dir       string
	logger    *slog.Logger
	highWater uint64 // see highWaterKey; changed by Open and then by the flush loop alone
	// suspect is damage that was found. The file is not read any more, and another replaces it.
	suspect atomic.Pointer[CorruptError]
	found   func() // called once when damage is found; must not wait
}

// indexed is the index as a whole: the file, and the memtables with what it lacks.
type indexed struct {
	file     *indexFile
	active   *memtable // gets new records; changed by the committer alone
	flushing *memtable // being written to the file, unchanging; nil when there is nothing to flush
}

// indexed returns the current index. Its memtables go on changing.
func (s *Store) indexed() indexed {
	s.state.RLock()
	defer s.state.RUnlock()
	return s.state.indexed
}

// index returns the index file that is in use.
func (s *Store) index() *indexFile { return s.indexed().file }

// memtables returns the memtables; the second may be nil.
func (x *indexed) memtables() [2]*memtable { return [2]*memtable{x.active, x.flushing} }

// openIndex opens index.db. It creates it again, empty, if it is missing, damaged, or not of this
// log.
func openIndex(dir string, db *recordFile, lastSeq uint64, options Options) (*indexFile, error) {
	x := newIndexFile(dir, options.Logger)
	err := x.open(db, lastSeq, options)
	corrupt, _ := errors.AsType[*CorruptError](err)
	if err == nil || errors.Is(err, ErrLocked) || errors.Is(err, ErrNewerFormat) || errors.Is(err, fs.ErrPermission) ||
		errors.Is(err, kv.ErrUnavailable) || corrupt != nil && corrupt.File == db.path {
		return x, err
	}
	options.Logger.Warn("rebuilding the index from log.db", "why", err, "records", lastSeq)
	if err := x.discard(options); err != nil {
		return nil, err
	}
	return x, x.open(db, lastSeq, options)
}

func newIndexFile(dir string, logger *slog.Logger) *indexFile {
	return &indexFile{dir: dir, file: &file{path: filepath.Join(dir, indexName)}, logger: logger}
}

func (x *indexFile) open(db *recordFile, lastSeq uint64, options Options) error {
	if _, err := os.Stat(filepath.Join(x.dir, suspectName)); err == nil { // it may still be mapped and locked
		return fmt.Errorf("%w: it was found damaged while in use", errRebuild)
	}
	if options.Shared != nil { // it is restored together with the log, so it proves no loss
		x.DB, x.path = options.Shared.DB("index"), "index"
		if err := x.upgrade(indexFormat(db)); err != nil {
			return err
		}
		if err := x.check(db); err != nil || x.highWater <= lastSeq {
			return err
		}
		return errNoLeader // it has just flushed
	}
	if _, err := os.Stat(x.path); errors.Is(err, fs.ErrNotExist) && lastSeq > 0 {
		options.Logger.Warn("the index is missing: building it from log.db", "records", lastSeq)
	}
	bolt, err := kv.OpenBolt(x.path, options.LockTimeout)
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
		err = x.upgrade(indexFormat(db))
	}
	if err == nil {
		err = x.check(db)
	}
	if err != nil {
		return errors.Join(err, x.Close())
	}
	return nil
}

// check checks whether the index is whole, as far as that is cheap, and was made from this log.
func (x *indexFile) check(db *recordFile) error {
	var highWater []byte
	err := x.View(func(tx kv.Tx) error {
		meta := tx.Bucket(metaBucket)
		if !bytes.Equal(meta.Get(logKey), db.fingerprint()) {
			return errors.New("it was made from another log")
		}
		highWater = bytes.Clone(meta.Get(highWaterKey))
		for name, size := range map[string]int{
			string(idsBucket): 16, string(hashesBucket): 16, string(indexKeysBucket): keyBytes,
		} {
			if err := checkBucket(tx, name, size, len(highWater) > 0 && name == string(hashesBucket)); err != nil {
				return err
			}
		}
		return nil
	})
	if err == nil && len(highWater) > 0 {
		x.highWater = beUint64(highWater)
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
func (x *indexFile) discard(options Options) error {
	if options.Shared != nil && !options.follower() {
		if err := options.Shared.clearIndex(); err != nil {
			return err
		}
	}
	for _, path := range []string{filepath.Join(x.dir, indexName), filepath.Join(x.dir, suspectName)} {
		if err := os.Remove(path); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return fmt.Errorf("removing a damaged index: %w", err)
		}
	}
	x.highWater = 0
	return syncDir(x.dir)
}

// view reads the index. After damage the index stays suspect.
func (x *indexFile) view(fn func(tx kv.Tx) error) error {
	return x.use(x.glance, fn)
}

func (x *indexFile) update(fn func(tx kv.Tx) error) error {
	return x.use(x.file.update, fn)
}

// healthy is nil, or wraps ErrIndexing and the *CorruptError that ended the use of the file.
func (x *indexFile) healthy() error {
	if damage := x.suspect.Load(); damage != nil {
		return fmt.Errorf("%w: %w", ErrIndexing, damage)
	}
	return nil
}

func (x *indexFile) use(access func(func(kv.Tx) error) error, fn func(kv.Tx) error) error {
	if err := x.healthy(); err != nil {
		return err
	}
	return x.noted(access(fn))
}

// noted returns the outcome of a read or write, and remembers damage of this file.
func (x *indexFile) noted(err error) error {
	if err == nil {
		return nil
	}
	corrupt, damaged := errors.AsType[*CorruptError](err)
	if x.suspect.Load() == nil && (!damaged || corrupt.File != x.path) {
		return err
	}
	if x.suspect.CompareAndSwap(nil, corrupt) {
		x.logger.Error("the index is damaged; it is rebuilt from log.db", "why", corrupt.Reason)
		if err := os.WriteFile(filepath.Join(x.dir, suspectName), nil, fileMode); err != nil {
			x.logger.Error("noting that the index is damaged", "error", err)
		}
		if x.found != nil {
			x.found()
		}
	}
	return x.healthy()
}

// checkRecordFile uses the index to check that log.db is the one that it was made from, and not an
// older copy of it. log.db is synced before the index gets a record, so an index that has a record
// which log.db lacks proves a loss. Then the error is a *CorruptError of log.db; other errors mean
// that the index is useless.
func (x *indexFile) checkRecordFile(db *recordFile, lastSeq uint64) error {
	var of []byte
	var highWaters [2][]byte
	err := x.View(func(tx kv.Tx) error {
		if meta := tx.Bucket(metaBucket); meta != nil {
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
			known = max(known, beUint64(highWater))
		}
	}
	if !bytes.Equal(of, db.fingerprint()) {
		// A copy that replaces a new log has more records than that.
		if len(of) > 0 && known > lastSeq {
			return x.lost(db, fmt.Sprintf(
				"it is another log than the one that %s was made from, and has %d records where that had %d or more",
				indexName, lastSeq, known))
		}
		return nil // upgrade and check handle it
	}
	for _, highWater := range highWaters {
		if len(highWater) == 0 {
			continue
		}
		lacks, err := db.lacks(beUint64(highWater), [32]byte(highWater[8:]), lastSeq)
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
func (x *indexFile) lost(db *recordFile, lacks string) error {
	written := ""
	if info, err := os.Stat(x.path); err == nil {
		written = ", which was last written at " + info.ModTime().UTC().Format(time.RFC3339)
	}
	return &CorruptError{File: db.path, Reason: lacks + written + "; " + acceptLoss +
		"then the node goes on from this log.db, and what it lacks is lost here"}
}

// lacks describes what log.db lacks if it does not have the record with this sequence and hash; ""
// if it has it.
func (l *recordFile) lacks(seq uint64, hash [32]byte, lastSeq uint64) (how string, err error) {
	err = l.view(func(tx kv.Tx) error {
		records := tx.Bucket(recordsBucket)
		if seq > lastSeq {
			last := ""
			if v := records.Get(beBytes(lastSeq)); len(v) >= fixedBytes {
				last = " of " + time.UnixMilli(int64(beUint64(v[ingestedOffset:]))).UTC().Format(time.RFC3339)
			}
			how = fmt.Sprintf("%d or more records are missing: it ends with record %d%s, and record %d stands in %s",
				seq-lastSeq, lastSeq, last, seq, indexName)
			return nil
		}
		// A damaged record says nothing about log.db as a whole. The next reader of it finds the
		// damage.
		var r logRecord
		if err := l.records(tx).read(&r, seq, false); err == nil && r.RecordHash != hash {
			how = fmt.Sprintf("it is an older copy that has gone on by itself: record %d is another one than in %s",
				seq, indexName)
		}
		return nil
	})
	return how, err
}
