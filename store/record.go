package store

import (
	"errors"
	"fmt"

	"mirnode/protocol"
	"mirnode/store/internal/dbfile"
	"mirnode/store/internal/envelope"
	"mirnode/store/internal/logdb"
	"mirnode/store/kv"
	"mirnode/translog"
)

// Record is a claim, a record that an issuer signed, or a node's statement, as the store has it: the
// document exactly as it was received (Raw, which callers must not change), its hashes and times, how
// it was verified, and its positions in logs.
type Record = envelope.Record

// Provenance is how a claim was verified. It is kept beside the claim in a few bytes.
type Provenance = envelope.Provenance

// Bounds of Provenance.
const (
	MaxQuorum = envelope.MaxQuorum
)

// LogPosition is where a record stands in a node's log.
type LogPosition = envelope.LogPosition

// ClaimToAppend is a verified claim to append.
type ClaimToAppend struct {
	Claim      *protocol.Claim
	Provenance Provenance
	// NoReceipt saves the work for a receipt if no other log has the claim. The only position of its
	// Record is then the one in the local log.
	NoReceipt bool
}

// RecordToAppend is a verified record of any kind to append.
type RecordToAppend struct {
	Record     protocol.Record
	Provenance Provenance
	Private    Private // only for an assertion
}

// Private is what an assertion's home keeps beside it for the issuer's team. It is stored in the assertion's
// transaction.
type Private struct {
	FileName      string      // becomes the file's name, unless it has one
	NoContentCode bool        // see [Store.PutNoContentCode]
	Run           *RunRequest // nil for none; a duplicate joins no run
}

// Appended is the answer for one claim or record.
type Appended struct {
	Record Record
	// Duplicate: the record was held already, and Record is the first one. In a store with a local
	// log: this log has it already. A record that only mirrors brought so far is no duplicate: it
	// gets an entry of its own.
	Duplicate bool
	// Index is the index in the local log, if there is one.
	Index uint64
	// Receipt proves the entry in the local log; for a duplicate the first entry. Nil without a
	// local log, if Err is not nil, and as ClaimToAppend.NoReceipt says.
	Receipt *translog.Receipt
	// Err is why this claim was not appended while others of the batch were: *ErasedError. Nil
	// otherwise.
	Err error
}

var (
	// ErrNotFound means that the store has no such record.
	ErrNotFound = errors.New("no such record")
	// ErrClosed means that the store was closed. An append that returns it was not written.
	ErrClosed = kv.ErrClosed
	// ErrReadOnly means that the disk takes no writes at the moment. Reads go on, and so do writes
	// as soon as the disk takes them. Errors that wrap it have the cause.
	ErrReadOnly = dbfile.ErrReadOnly
	// ErrIndexing means that the index was damaged and is being rebuilt from log.db. Calls that
	// need it work again when that is done.
	ErrIndexing = dbfile.ErrIndexing
	// ErrLocked means that another process has the store open.
	ErrLocked = kv.ErrLocked
	// ErrNewerFormat means that the files were written by a later version of this program.
	ErrNewerFormat = dbfile.ErrNewerFormat
	// ErrNotConfirmed means that the local log takes no entries now: either it is not known whether
	// peers hold a longer one (see Store.StartWriting), or a *StoppedError has another reason.
	ErrNotConfirmed = errors.New("the local log is not confirmed yet")
	// ErrFrozen means that the log is frozen, after a fork or by hand: it takes no more entries.
	ErrFrozen = errors.New("the log is frozen")
	// ErrNotNext means that the entries or outcomes do not start where the log ends here. Ask for
	// its LogStatus, and start there.
	ErrNotNext = errors.New("not the next of this log")
	// ErrFull means that a bound on what one log, or all together, may store here is reached. The
	// error that wraps it says which.
	ErrFull = errors.New("a storage limit has been reached")
	// ErrNotHeld means that an outcome says that a body is held, but it is not: the caller must
	// pass it.
	ErrNotHeld = errors.New("the body is not held")
	// ErrConflict means that a precondition does not hold, since another record came first. The
	// error that wraps it says which.
	ErrConflict = errors.New("another record came first")
	// ErrInvalid means that the call's arguments are out of bounds; the error that wraps it says
	// which.
	ErrInvalid = errors.New("invalid request to the store")
)

// ErasedError means that the claim was erased. Its body is gone; its log positions and its IDHash
// stay.
type ErasedError = envelope.ErasedError

// RootError means that entries do not make the tree that they should: they, or the log itself, are
// wrong.
type RootError struct {
	Origin    string
	Size      uint64        // of the tree with the entries
	Got, Want translog.Hash // computed from the entries, and expected
}

func (e *RootError) Error() string {
	return fmt.Sprintf("the first %d entries of %s have the root %x, not %x", e.Size, e.Origin, e.Got, e.Want)
}

// CorruptError means that a file does not hold what it must. For index.db the remedy is to start
// again: Open rebuilds it from log.db. For log.db it is a backup, unless a single record is
// damaged: that is mended as soon as somebody submits it again or a peer has it.
type CorruptError = kv.CorruptError

// HomeLogOnly reports whether records of the kind count only in the logs of their issuer's home.
// They are verified by what these logs have before them.
func HomeLogOnly(kind protocol.Kind) bool { return envelope.HomeLogOnly(kind) }

// RecordDamaged reports whether an error means that one record is damaged here, and no more.
func RecordDamaged(err error) bool {
	_, yes := logdb.DamagedSeq(err)
	return yes
}

// keep returns a copy that is good for longer than the transaction.
func keep(r *Record) Record { return envelope.Keep(r) }

// The first log position of a record is in its envelope. Further ones are in a bucket of their own.
// Most records have none there, and their envelopes say so.
