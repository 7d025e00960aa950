package logdb

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"time"

	"mirnode/internal/base/contain"
	"mirnode/internal/format/damage"
	"mirnode/store/internal/backlog"
	"mirnode/store/internal/dbfile"
	"mirnode/store/internal/envelope"
	"mirnode/store/kv"
)

// The names of the files in the store's folder.
const (
	Name      = "log.db"
	IndexName = "index.db"
)

// Options say how log.db is opened.
type Options struct {
	Logger *slog.Logger
	// LockTimeout is how long Open waits for another process to close the file.
	LockTimeout time.Duration
	// Shared is the DB to use in place of a file, or nil.
	Shared kv.DB
	// Follower means that another process leads, so Open refuses to upgrade an older format.
	Follower bool
}

// File is log.db: the records, in order of arrival.
type File struct {
	*dbfile.File
	Identity [16]byte // random, and kept secret: it keys the index, cursors and marks of erasures
	Damage   Damage
	shared   bool // it is in a database

	bug atomic.Pointer[contain.Bug] // see stopped
}

// Open opens log.db. It creates a missing one, unless index.db shows that there was one.
func Open(path string, options Options) (*File, error) {
	if _, err := os.Lstat(path); options.Shared == nil && errors.Is(err, fs.ErrNotExist) && hasIndex(path) {
		return nil, &kv.CorruptError{File: path, Reason: "the file is missing, though " + IndexName +
			", which was built from it, is here; " +
			acceptLoss + "the node then starts from scratch, with no records"}
	}
	opened, err := openWhole(path, options)
	if err != nil {
		return nil, err
	}
	l := &File{File: opened, Damage: newDamage(options.Logger), shared: options.Shared != nil}
	if err := l.upgrade(options.Follower); err != nil {
		return nil, errors.Join(err, l.Close())
	}
	err = l.Read(l.load)
	if err == nil {
		err = l.learnKinds()
	}
	if err == nil {
		err = l.loadDamaged()
	}
	if err != nil {
		return nil, errors.Join(err, l.Close())
	}
	if !l.shared {
		l.catchUpEnd()
	}
	return l, nil
}

// Viewing returns a File that can only read this view, which may be of any release. It checks what Open
// checks. The caller guards against damaged pages.
func Viewing(path string, tx kv.Tx) (*File, error) {
	l := &File{File: &dbfile.File{Path: path}, Damage: newDamage(slog.New(slog.DiscardHandler))}
	if _, err := l.CheckVersion(tx, format); err != nil {
		return nil, err
	}
	if err := l.load(tx); err != nil {
		return nil, err
	}
	_, err := l.usedKinds(tx)
	return l, err
}

// load checks that the buckets are there, and reads what every reader needs.
func (l *File) load(tx kv.Tx) error {
	required := append(backlog.Required(), dbfile.MetaBucket, RecordsBucket, UnindexedBucket, LogsBucket,
		EntriesBucket, TilesBucket, CosignedBucket, PositionsBucket, TombstonesBucket, ForksBucket,
		DescriptorsBucket, StateBucket, NotesBucket)
	if tx.Bucket(dbfile.MetaBucket) != nil && hasChecksums(tx) {
		required = append(required, CodesBucket, DeclarationsBucket)
	}
	for _, name := range required {
		if tx.Bucket(name) == nil {
			return &kv.CorruptError{File: l.Path, Reason: fmt.Sprintf("its bucket %s is missing", name)}
		}
	}
	identity := identityIn(tx.Bucket(dbfile.MetaBucket))
	if len(identity) != len(l.Identity) {
		return &kv.CorruptError{File: l.Path, Reason: "its identity is missing"}
	}
	l.Identity = [16]byte(identity)
	return l.loadMended(tx)
}

// upgrade brings the file to the newest format. A follower leaves that to the leader. A leader of
// an earlier release would go on skipping the kinds of records that the upgrade has just marked to
// be fetched, and none of that release's processes could start again.
func (l *File) upgrade(follower bool) error {
	if follower {
		outdated, err := l.Outdated(format)
		if err != nil {
			return err
		}
		if outdated {
			return fmt.Errorf("%w: it still has the format of an earlier release; stop all processes of "+
				"that release before you start this one", dbfile.ErrNoLeader)
		}
	}
	return l.Upgrade(format)
}

// Advice for the operator whose log.db lacks records which were answered. Only index.db knows of them.
const (
	PutBack    = damage.Restore
	acceptLoss = PutBack + ", or put back a copy of log.db and " + IndexName + " together. " +
		"If there is none, remove " + IndexName + " and start again: "
)

// openWhole opens log.db, unless its last commit may be missing.
func openWhole(path string, options Options) (*dbfile.File, error) {
	if options.Shared != nil {
		return &dbfile.File{DB: options.Shared, Path: "log"}, nil
	}
	for {
		bolt, err := kv.OpenBolt(path, options.LockTimeout)
		if err != nil {
			return nil, err
		}
		reopen, err := bolt.MendHeader(options.Logger)
		if errors.Is(err, kv.ErrHeader) {
			if hasIndex(path) {
				err = &kv.CorruptError{File: path, Reason: fmt.Sprintf(
					"%v, so the last acknowledged writes may be missing; %sthe node then continues without them",
					err, acceptLoss)}
			} else {
				options.Logger.Warn("log.db has lost a header, and possibly its last commit; continuing with the "+
					"remaining data",
					"file", path)
				err = bolt.RewriteHeader()
			}
		}
		if err == nil && !reopen {
			return &dbfile.File{DB: bolt, Path: path}, nil
		}
		if err := errors.Join(err, bolt.Close()); err != nil {
			return nil, err
		}
	}
}

// hasIndex reports whether index.db is beside the log.db with this path.
func hasIndex(path string) bool {
	_, err := os.Stat(filepath.Join(filepath.Dir(path), IndexName))
	return err == nil
}

// Read reads the file in a transaction, and remembers damage.
func (l *File) Read(fn func(tx kv.Tx) error) error {
	return l.Noted(l.View(fn))
}

// Write writes the file in a transaction, and remembers damage. A panic of our own code is a
// *contain.Bug.
func (l *File) Write(fn func(tx kv.Tx) error) error {
	if err := l.stopped(); err != nil {
		return err
	}
	err := l.File.Write(func(tx kv.Tx) error { return kv.NameBug(tx, fn) })
	bug, isBug := errors.AsType[*contain.Bug](err)
	if !isBug {
		return l.Noted(err)
	}
	if l.bug.CompareAndSwap(nil, bug) {
		contain.Log(l.Damage.logger, bug)
		l.Damage.logger.Error("read-only: a bug in the program has ended a write; upgrade the node")
	}
	return fmt.Errorf("%w: %w", dbfile.ErrReadOnly, bug)
}

// stopped returns nil, or wraps ErrReadOnly and contain.Stopped once a bug has ended a write. That write
// was rolled back, but the memory may no longer match the file, so there are no more writes.
func (l *File) stopped() error {
	if bug := l.bug.Load(); bug != nil {
		return fmt.Errorf("%w: %w", dbfile.ErrReadOnly, contain.Stopped{By: bug})
	}
	return nil
}

// Extent is where log.db ends, and its counts.
type Extent struct {
	Seq                    uint64 // of the last record; 0 when there is none
	Erased                 uint64
	Statements, Tombstones uint64
	Torn                   bool // the last page of records is damaged, so the file must be salvaged before an append
}

// Extent returns where the file ends now.
func (l *File) Extent() (end Extent, err error) {
	err = l.Read(func(tx kv.Tx) error {
		end, err = l.ExtentIn(tx)
		return err
	})
	return end, err
}

// ExtentIn returns where the file ends in a transaction.
func (l *File) ExtentIn(tx kv.Tx) (end Extent, err error) {
	if erased := tx.Bucket(dbfile.MetaBucket).Get(ErasedKey); len(erased) == 8 {
		end.Erased = binary.BigEndian.Uint64(erased)
	}
	if statements := tx.Bucket(dbfile.MetaBucket).Get(StatementsKey); len(statements) == 8 {
		end.Statements = binary.BigEndian.Uint64(statements)
	}
	end.Tombstones = tx.Bucket(TombstonesBucket).Sequence()
	end.Seq, end.Torn, err = l.lastRecord(tx)
	return end, err
}

// mayBeLast reports whether the last key of the records can be believed. If the record is damaged, its key
// may be too, so it has to follow the one before it.
func mayBeLast(records kv.Bucket, seq uint64, encoded []byte) bool {
	if seq == 1 || len(encoded) >= envelope.FixedBytes && envelope.Sealed(seq, encoded) {
		return true
	}
	cursor := records.Cursor()
	before, _ := cursor.Seek(dbfile.Number(seq - 1))
	cursor.Next()
	after, _ := cursor.Next()
	return bytes.Equal(before, dbfile.Number(seq-1)) && after == nil
}

// Loss returns the error for a log.db that lacks records which its index has, with advice for the
// operator. lacks describes what is missing.
func (l *File) Loss(lacks string) error {
	return &kv.CorruptError{File: l.Path, Reason: lacks + "; " + acceptLoss +
		"the node then continues from this log.db, and any records that it lacks are lost here"}
}

// Fingerprint identifies this log without revealing its identity.
func (l *File) Fingerprint() []byte {
	sum := sha256.Sum256(append([]byte("mirnode index of log\n"), l.Identity[:]...))
	return sum[:]
}

// Backlog returns the quarantined and the missing bodies, as a transaction of this file has them.
func (l *File) Backlog(tx kv.Tx) backlog.Backlog { return backlog.In(tx, l.Path) }

// Advised adds advice to an error of opening or scrubbing log.db that has none.
func Advised(path string, err error) error {
	if errors.Is(err, dbfile.ErrNewerFormat) || errors.Is(err, dbfile.ErrOlderFormat) {
		return fmt.Errorf("%w; if no other version has used the file, it is damaged, so %s", err, PutBack)
	}
	corrupt, ok := errors.AsType[*kv.CorruptError](err)
	if !ok || corrupt.File != path && corrupt.File != Name || strings.Contains(err.Error(), PutBack) {
		return err
	}
	return fmt.Errorf("%w; neither the node nor its peers can repair this, so %s", err, PutBack)
}

// Lacks describes what log.db lacks if it does not have the record with this sequence and hash; ""
// if it has it.
func (l *File) Lacks(seq uint64, hash [32]byte, lastSeq uint64) (how string, err error) {
	err = l.Read(func(tx kv.Tx) error {
		records := tx.Bucket(RecordsBucket)
		if seq > lastSeq {
			last := ""
			if v := records.Get(dbfile.Number(lastSeq)); len(v) >= envelope.FixedBytes {
				last = " of " + envelope.IngestedIn(v).Format(time.RFC3339)
			}
			how = fmt.Sprintf("%d or more records are missing: it ends with record %d%s, but record %d is in %s",
				seq-lastSeq, lastSeq, last, seq, IndexName)
			return nil
		}
		// A damaged record says nothing about log.db as a whole. The next reader of it finds the
		// damage. A record that was given up has no hash left to compare.
		var r envelope.Decoded
		if err := l.Records(tx).Read(&r, seq, false); err == nil && !r.IsBlank() && r.RecordHash != hash {
			how = fmt.Sprintf("it is an older copy that has diverged: record %d differs from the one in %s",
				seq, IndexName)
		}
		return nil
	})
	return how, err
}
