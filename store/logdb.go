package store

import (
	"bytes"
	"crypto/rand"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"mirnode/store/kv"
)

const recordFileName = "log.db"

// The buckets and keys. Their names are stored, so they stay: "places" are log positions, and
// "offered" has issuers and assertions.
var (
	// records: sequence → envelope.
	recordsBucket = []byte("records")
	// unindexed: sequence of an erased record → its three index keys, until they are removed from
	// index.db too.
	unindexedBucket = []byte("unindexed")

	// logs: number of a log → its header.
	logsBucket = []byte("logs")
	// entries: number of a log → bucket of index → entry.
	entriesBucket = []byte("entries")
	// tiles: number of a log → bucket of level, index → hashes.
	tilesBucket = []byte("tiles")
	// cosigned: number of a log → size and checkpoint with cosignatures.
	cosignedBucket = []byte("cosigned")
	// places: sequence, number of a log → index and time there, of the log positions besides the
	// one in the envelope.
	positionsBucket = []byte("places")
	// quarantine: record hash → the body and what it waits for. Indexes of it: by the time when it
	// is due; by the key that it waits for; its log positions; by the issuer or assertion that it
	// is a record of.
	quarantineBucket          = []byte("quarantine")
	quarantineDueBucket       = []byte("quarantine due")
	wantedBucket              = []byte("quarantine wanted")
	quarantinePositionsBucket = []byte("quarantine places")
	quarantineIDsBucket       = []byte("quarantine offered")
	// missing: number of a log, index → attempts and time of the next. Index of it: by that time.
	missingBucket    = []byte("missing")
	missingDueBucket = []byte("missing due")
	// tombstones: record hash → time and reason of the erasure of a record that was never held. The
	// sequence of this bucket, and of the next ones, is the number of its keys.
	tombstonesBucket = []byte("tombstones")
	// forks: hash of a log's name, 8 bytes of the proof's → the proof.
	forksBucket = []byte("forks")
	// descriptors: domain → sequence number of its newest node descriptor, and the record's.
	descriptorsBucket = []byte("descriptors")
	// state: space → bucket of key → value.
	stateBucket = []byte("state")
	// notes: hash in an assertion's ID → this node's own note on it.
	notesBucket = []byte("notes")

	identityKey   = []byte("identity")   // 16 random bytes, kept secret: see indexKeyHasher
	erasedKey     = []byte("erased")     // number of erased records
	statementsKey = []byte("statements") // number of records that are no claims
)

// recordFormat is the history of log.db: docs/storage.md names the commit of each version.
var recordFormat = format{first: 3, steps: []step{createBuckets, addCodes}}

func createBuckets(tx kv.Tx) error {
	for _, name := range [][]byte{
		metaBucket, recordsBucket, unindexedBucket, logsBucket, entriesBucket, tilesBucket, cosignedBucket,
		positionsBucket, quarantineBucket, quarantineDueBucket, wantedBucket, quarantinePositionsBucket,
		quarantineIDsBucket, missingBucket, missingDueBucket, tombstonesBucket, forksBucket, descriptorsBucket,
		stateBucket, notesBucket,
	} {
		if _, err := tx.CreateBucket(name); err != nil {
			return err
		}
	}
	identity := make([]byte, 16)
	_, _ = rand.Read(identity) // never fails
	return tx.Bucket(metaBucket).Put(identityKey, identity)
}

// recordFile is log.db: the records, in order of arrival.
type recordFile struct {
	*file
	identity [16]byte
	damage   damage
}

// openRecordFile opens log.db. It creates a missing one under another name first, so that a crash
// leaves no half file.
func openRecordFile(path string, options Options) (*recordFile, error) {
	switch info, err := os.Stat(path); {
	case options.Shared != nil:
	case err == nil && info.Size() == 0:
		return nil, &CorruptError{File: path, Reason: "it is empty; " + putBack}
	case errors.Is(err, fs.ErrNotExist):
		if err := createRecordFile(path, options); err != nil {
			return nil, err
		}
	}
	opened, err := openWhole(path, options)
	if err != nil {
		return nil, err
	}
	l := &recordFile{file: opened, damage: newDamage(options.Logger)}
	if err := l.upgrade(recordFormat); err != nil {
		return nil, errors.Join(err, l.Close())
	}
	err = l.view(func(tx kv.Tx) error {
		identity := tx.Bucket(metaBucket).Get(identityKey)
		if len(identity) != 16 || tx.Bucket(recordsBucket) == nil || tx.Bucket(unindexedBucket) == nil {
			return &CorruptError{File: path, Reason: "its identity or one of its buckets is missing"}
		}
		l.identity = [16]byte(identity)
		for _, name := range [][]byte{logsBucket, entriesBucket, tilesBucket, positionsBucket, quarantineBucket,
			missingBucket, tombstonesBucket, stateBucket, notesBucket, quarantineIDsBucket, codesBucket} {
			if tx.Bucket(name) == nil {
				return &CorruptError{File: path, Reason: fmt.Sprintf("its bucket %s is missing", name)}
			}
		}
		return nil
	})
	if err == nil {
		err = l.loadMended()
	}
	if err != nil {
		return nil, errors.Join(err, l.Close())
	}
	return l, nil
}

// What to do about a log.db that lacks records which were answered. Only index.db knows of them.
const (
	putBack    = "stop here and put back the newest whole copy of the folder"
	acceptLoss = putBack + ", log.db and " + indexName + " together. If there is none, remove " + indexName +
		" and start again: "
)

// openWhole opens log.db, unless its last commit may be missing.
func openWhole(path string, options Options) (*file, error) {
	if options.Shared != nil {
		return &file{DB: options.Shared.DB("log"), path: "log"}, nil
	}
	for {
		bolt, err := kv.OpenBolt(path, options.LockTimeout)
		if err != nil {
			return nil, err
		}
		reopen, err := bolt.MendHeader(options.Logger)
		if errors.Is(err, kv.ErrHeader) {
			if hasIndex(path) {
				err = &CorruptError{File: path, Reason: fmt.Sprintf(
					"%v, so that what was answered last may be missing; %sthen the node goes on without it",
					err, acceptLoss)}
			} else {
				options.Logger.Warn("log.db has lost a header, and maybe its last commit: going on from what is there",
					"file", path)
				err = bolt.RewriteHeader()
			}
		}
		if err == nil && !reopen {
			return &file{DB: bolt, path: path}, nil
		}
		if err := errors.Join(err, bolt.Close()); err != nil {
			return nil, err
		}
	}
}

// hasIndex reports whether index.db is beside the log.db with this path.
func hasIndex(path string) bool {
	_, err := os.Stat(filepath.Join(filepath.Dir(path), indexName))
	return err == nil
}

func createRecordFile(path string, options Options) error {
	if hasIndex(path) {
		return &CorruptError{File: path, Reason: "the file is missing, though " + indexName +
			", which was made from it, is here; " +
			acceptLoss + "then the node begins anew, with no records"}
	}
	unfinished := path + ".new"
	bolt, err := kv.OpenBolt(unfinished, options.LockTimeout)
	if err != nil {
		return err
	}
	created := file{DB: bolt, path: unfinished}
	if err := errors.Join(created.upgrade(recordFormat), bolt.Close()); err != nil {
		return err
	}
	if err := os.Rename(unfinished, path); err != nil {
		return fmt.Errorf("creating log.db: %w", err)
	}
	return syncDir(filepath.Dir(path))
}

func (l *recordFile) view(fn func(tx kv.Tx) error) error {
	return l.noted(l.View(fn))
}

func (l *recordFile) update(fn func(tx kv.Tx) error) error {
	return l.noted(l.file.update(fn))
}

// logEnd is where log.db ends, and its counts.
type logEnd struct {
	seq                    uint64 // of the last record; 0 when there is none
	erased                 uint64
	statements, tombstones uint64
}

func (l *recordFile) end() (end logEnd, err error) {
	err = l.view(func(tx kv.Tx) error {
		end, err = l.endIn(tx)
		return err
	})
	return end, err
}

func (l *recordFile) endIn(tx kv.Tx) (end logEnd, _ error) {
	if erased := tx.Bucket(metaBucket).Get(erasedKey); len(erased) == 8 {
		end.erased = beUint64(erased)
	}
	if statements := tx.Bucket(metaBucket).Get(statementsKey); len(statements) == 8 {
		end.statements = beUint64(statements)
	}
	end.tombstones = tx.Bucket(tombstonesBucket).Sequence()
	k, _ := tx.Bucket(recordsBucket).Cursor().Last()
	if k == nil {
		return end, nil
	}
	if len(k) != 8 {
		return end, &CorruptError{File: l.path, Reason: "its last record is invalid"}
	}
	end.seq = beUint64(k)
	return end, nil
}

func (s *Store) setEnd(end logEnd) {
	s.lastSeq = end.seq
	s.counts.lastSeq.Store(end.seq)
	s.counts.erased.Store(end.erased)
	s.counts.statements.Store(end.statements)
	s.logs.tombstones.Store(end.tombstones)
}

// recordCursor reads records one after the other. A panic or a fault on a damaged page becomes the
// error of the record that was to be read.
type recordCursor struct {
	db     *recordFile
	tx     kv.Tx
	cursor kv.Cursor
	last   uint64  // the record that the cursor stands at; 0: none
	key    [8]byte // of the record that it looks for
}

// records returns a cursor of the records. No record may be written while it is used.
func (l *recordFile) records(tx kv.Tx) *recordCursor {
	return &recordCursor{db: l, tx: tx, cursor: tx.Bucket(recordsBucket).Cursor()}
}

// record reads a record with a copy of its document.
func (c *recordCursor) record(seq uint64) (r logRecord, err error) {
	err = c.read(&r, seq, true)
	return r, err
}

// read reads a record. Without copyRaw its document lies in the file's pages, and is good until the
// transaction ends.
func (c *recordCursor) read(r *logRecord, seq uint64, copyRaw bool) (err error) {
	defer func() {
		if reason := recover(); reason != nil {
			kv.PassOutage(reason)
			*r, c.last = logRecord{}, 0
			err = c.db.corrupt(seq, fmt.Errorf("its page cannot be read: %v", reason))
		}
	}()
	if v := c.db.mendedEnvelope(c.tx, seq); v != nil {
		c.last = 0
		return c.db.decodeInto(r, seq, v, copyRaw)
	}
	binary.BigEndian.PutUint64(c.key[:], seq)
	var k, v []byte
	if c.last != 0 && c.last+1 == seq {
		k, v = c.cursor.Next()
	} else {
		k, v = c.cursor.Seek(c.key[:])
	}
	if c.last = 0; !bytes.Equal(k, c.key[:]) {
		*r = logRecord{}
		return c.db.corrupt(seq, errors.New("it is missing"))
	}
	c.last = seq
	return c.db.decodeInto(r, seq, v, copyRaw)
}

// record reads the record with this sequence. An index named it, so that a missing one is damage.
func (l *recordFile) record(seq uint64) (r logRecord, err error) {
	err = l.view(func(tx kv.Tx) error {
		r, err = l.records(tx).record(seq)
		return err
	})
	return r, err
}

func (l *recordFile) decodeInto(r *logRecord, seq uint64, envelope []byte, copyRaw bool) error {
	if err := r.decode(seq, envelope, copyRaw); err != nil {
		*r = logRecord{}
		return l.corrupt(seq, err)
	}
	return nil
}

// corrupt returns the error for a record that is damaged.
func (l *recordFile) corrupt(seq uint64, why error) error {
	return &CorruptError{File: l.path, Reason: fmt.Sprintf("record %d: %v", seq, why), Record: seq}
}

// fingerprint identifies this log without revealing its identity.
func (l *recordFile) fingerprint() []byte {
	sum := sha256.Sum256(append([]byte("mirnode index of log\n"), l.identity[:]...))
	return sum[:]
}

func beUint64(b []byte) uint64 { return binary.BigEndian.Uint64(b) }

func beBytes(n uint64) []byte { return binary.BigEndian.AppendUint64(nil, n) }

func (l *recordFile) readRecords(tx kv.Tx, from, to uint64, add func(*logRecord) error) error {
	c := l.records(tx)
	var record logRecord
	for seq := from; seq <= to; seq++ {
		err := c.read(&record, seq, false)
		if err == nil {
			err = add(&record)
		}
		if err == nil {
			continue
		}
		if err := l.passOver(err); err != nil {
			return err
		}
		record = l.remains(tx, seq)
		if err := add(&record); err != nil {
			return err
		}
	}
	return nil
}

const fileMode = 0o600

// file is log.db or index.db.
type file struct {
	kv.DB
	path    string
	readers *readers // which keep views of the file open; nil until the store is open
}

// update writes the file in a transaction. After it no view is kept that shows an earlier state.
func (f *file) update(write func(tx kv.Tx) error) error {
	if f.readers != nil {
		if f.WaitsForViews() {
			f.readers.pause()
			defer f.readers.resume()
		}
		defer f.readers.renew()
	}
	return f.Update(write)
}

// syncDir makes the creation, renaming or removal of a file in the folder durable.
func syncDir(dir string) error {
	f, err := os.Open(dir)
	if err != nil {
		return err
	}
	return errors.Join(f.Sync(), f.Close())
}

// step upgrades a file's contents to the next format version, within the transaction that it gets.
type step func(tx kv.Tx) error

var (
	metaBucket = []byte("meta")
	versionKey = []byte("version")
)

// format is the history of a file's format. The first step fills an empty file in the version that
// the first release had; each further one leads to the next version.
type format struct {
	first uint64
	steps []step
}

// upgrade runs the steps from the file's version on, each in a transaction of its own, so that a
// crash leaves a known version. It refuses versions outside of the format's history.
func (f *file) upgrade(format format) error {
	newest := format.first + uint64(len(format.steps)) - 1
	for {
		done := false
		err := f.update(func(tx kv.Tx) error {
			version := format.first - 1 // of an empty file
			if meta := tx.Bucket(metaBucket); meta != nil {
				value := meta.Get(versionKey)
				if len(value) != 8 {
					return &CorruptError{File: f.path, Reason: "it has no format version"}
				}
				if version = beUint64(value); version < format.first {
					return fmt.Errorf("%s has version %d, which no release wrote", f.path, version)
				}
			}
			if version > newest {
				return fmt.Errorf("%w: %s has version %d, this program supports up to %d",
					ErrNewerFormat, f.path, version, newest)
			}
			if done = version == newest; done {
				return errNothingToDo
			}
			if err := format.steps[version+1-format.first](tx); err != nil {
				return fmt.Errorf("upgrading %s from version %d: %w", f.path, version, err)
			}
			return tx.Bucket(metaBucket).Put(versionKey, beBytes(version+1))
		})
		if done {
			return nil
		}
		if err != nil {
			return err
		}
	}
}

// errNothingToDo rolls back a transaction that found nothing to write.
var errNothingToDo = errors.New("nothing to do")
