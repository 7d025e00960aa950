package logdb

import (
	"crypto/rand"
	"encoding/binary"
	"encoding/json"
	"slices"

	"mirnode/protocol"
	"mirnode/store/internal/backlog"
	"mirnode/store/internal/dbfile"
	"mirnode/store/kv"
)

// The buckets and keys. Their names are stored, so they stay: "places" are log positions, and
// "offered" has issuers and assertions.
var (
	// records: sequence → envelope.
	RecordsBucket = []byte("records")
	// unindexed: sequence of an erased record → its three index keys, until they are removed from
	// index.db too.
	UnindexedBucket = []byte("unindexed")

	// logs: number of a log → its header.
	LogsBucket = []byte("logs")
	// entries: number of a log → bucket of index → entry.
	EntriesBucket = []byte("entries")
	// tiles: number of a log → bucket of level, index → hashes.
	TilesBucket = []byte("tiles")
	// cosigned: number of a log → size and checkpoint with cosignatures.
	CosignedBucket = []byte("cosigned")
	// places: sequence, number of a log → index and time there, of the log positions besides the
	// one in the envelope.
	PositionsBucket = []byte("places")
	// tombstones: record hash → time and reason of the erasure of a record that was never held. The
	// sequence of this bucket, and of the next ones, is the number of its keys.
	TombstonesBucket = []byte("tombstones")
	// forks: hash of a log's name, 8 bytes of the proof's → the proof.
	ForksBucket = []byte("forks")
	// descriptors: domain → sequence number of its newest node descriptor, and the record's.
	DescriptorsBucket = []byte("descriptors")
	// state: space → bucket of key → value and checksum: see [Seal].
	StateBucket = []byte("state")
	// notes: hash in an assertion's ID → this node's own note on it.
	NotesBucket = []byte("notes")
	// file names: an issuer's ID, a file's SHA-256 → the issuer's name for the file. The first row
	// creates this bucket and each of the next six, so a store may lack them.
	FileNamesBucket = []byte("file names")
	// files without codes: an issuer's ID, a file's SHA-256 → 1.
	NoCodesBucket = []byte("files without codes")
	// runs, run order and run items: see teamruns.go in package store.
	RunsBucket     = []byte("runs")
	RunOrderBucket = []byte("run order")
	RunItemsBucket = []byte("run items")
	// saved rules: see savedrules.go in package store.
	SavedRulesBucket = []byte("saved rules")
	// erased users: see erasedusers.go in package store.
	ErasedUsersBucket = []byte("erased users")
	// erased times: see erasedtimes.go in package store.
	ErasedTimesBucket = []byte("erased times")
	// private removals: see privateremovals.go in package store.
	PrivateRemovalsBucket = []byte("private removals")
	// private lists: see package privatedb.
	PrivateListsBucket = []byte("private lists")

	// teamBuckets have what only an issuer's team sees. Each value has a checksum, and a bucket's
	// sequence is the number of its keys.
	teamBuckets = [][]byte{
		NotesBucket, FileNamesBucket, NoCodesBucket, RunsBucket, RunOrderBucket, RunItemsBucket, SavedRulesBucket,
		ErasedUsersBucket,
	}

	identityKey   = []byte("identity")   // 16 random bytes, kept secret: see indexkey.Hasher
	ErasedKey     = []byte("erased")     // number of erased records
	StatementsKey = []byte("statements") // number of records that are no claims
)

// CodesBucket maps the sequence of a content code's record to the number of the log that brought it
// (4 bytes), 4 bytes of its issuer's index key, what the codes were made of (1) and the bits of each
// code (32), and a checksum: see [Seal]. The index in memory is read from it.
var CodesBucket = []byte("codes")

// Header is what is kept of a log besides its entries and tiles. Its names are stored, so "settled"
// stays.
type Header struct {
	Origin      string `json:"origin"`
	Processed   uint64 `json:"settled"`               // entries whose bodies were processed
	Quarantined uint64 `json:"quarantined,omitempty"` // bodies of these that are in quarantine
	Missing     uint64 `json:"missing,omitempty"`     // and missing
	Postponed   uint64 `json:"postponed,omitempty"`   // of the missing ones, those that wait for a budget
	GivenUp     uint64 `json:"givenUp,omitempty"`     // and not asked for any more
	Refused     uint64 `json:"refused,omitempty"`     // and refused for good
	Frozen      bool   `json:"frozen,omitempty"`
	FrozenWhy   string `json:"frozenWhy,omitempty"`
	Merged      bool   `json:"merged,omitempty"`     // see store.LogStatus
	Unindexed   bool   `json:"unindexed,omitempty"`  // likewise
	Checkpoint  []byte `json:"checkpoint,omitempty"` // the signed note
	// PostponedClaims counts the postponed bodies in the queue backlog.Claims.
	PostponedClaims uint64 `json:"postponedClaims,omitempty"`
	// Unverified counts the records in the queue backlog.Unverified, which no other count includes.
	Unverified uint64 `json:"unverified,omitempty"`
	// The checkpoint's size and root, which were read when it was verified.
	CheckpointSize uint64 `json:"checkpointSize,omitempty"`
	CheckpointRoot []byte `json:"checkpointRoot,omitempty"`
}

// LogKey returns the key in buckets of the log with this number.
func LogKey(number uint32) []byte { return binary.BigEndian.AppendUint32(nil, number) }

// format is the history of log.db: docs/spec/storage.md says which release wrote each version.
var format = dbfile.Format{First: 3, Steps: []dbfile.Step{
	createBuckets, addCodes, addDeclarations, addFurtherCodes, allowPackedClaims, addChecksums, sealOlder,
	addRemovals, addLists,
}}

func createBuckets(tx kv.Tx) error {
	if tx.Bucket(RecordsBucket) != nil { // the file is not empty, and must not get another identity
		return &kv.CorruptError{File: Name, Reason: "its bucket meta is missing"}
	}
	for _, name := range slices.Concat(
		[][]byte{dbfile.MetaBucket, RecordsBucket, UnindexedBucket, LogsBucket, EntriesBucket, TilesBucket},
		[][]byte{CosignedBucket, PositionsBucket},
		backlog.Buckets(),
		[][]byte{TombstonesBucket, ForksBucket, DescriptorsBucket, StateBucket, NotesBucket},
	) {
		if _, err := tx.CreateBucket(name); err != nil {
			return err
		}
	}
	identity := make([]byte, 16)
	_, _ = rand.Read(identity) // never fails
	return tx.Bucket(dbfile.MetaBucket).Put(identityKey, identity)
}

// addCodes is the step to version 4 of log.db. Earlier versions skipped the content codes in mirrors: their bodies
// count as missing now, and so are fetched.
func addCodes(tx kv.Tx) error {
	if _, err := tx.CreateBucket(CodesBucket); err != nil {
		return err
	}
	return missSkipped(tx, protocol.KindContentCode)
}

// addFurtherCodes is the step to version 6 of log.db, which has the skipped records of further codes
// fetched.
func addFurtherCodes(tx kv.Tx) error { return missSkipped(tx, protocol.KindFurtherCodes) }

// allowPackedClaims is the step to version 7 of log.db. It changes only the version, so that earlier
// programs refuse the file instead of taking its packed claims for damage.
func allowPackedClaims(kv.Tx) error { return nil }

// addRemovals is the step to version 10 of log.db. It converts nothing, but earlier programs must refuse
// the file, because they would miss the erasures that these buckets have.
func addRemovals(tx kv.Tx) error {
	if _, err := tx.CreateBucket(ErasedTimesBucket); err != nil {
		return err
	}
	_, err := tx.CreateBucket(PrivateRemovalsBucket)
	return err
}

// addLists is the step to version 11 of log.db. It converts nothing, but earlier programs must refuse the
// file, because they could neither prove the private claims that share an entry, nor find new ones by ID.
func addLists(tx kv.Tx) error {
	_, err := tx.CreateBucket(PrivateListsBucket)
	return err
}

// missSkipped makes the bodies of these kinds missing, for all entries that an earlier version has
// processed without knowing the kinds.
func missSkipped(tx kv.Tx, kinds ...protocol.Kind) error {
	logs := tx.Bucket(LogsBucket)
	for number := uint32(1); ; number++ {
		log := LogKey(number)
		var h Header
		if json.Unmarshal(logs.Get(log), &h) != nil {
			return nil //nolint:nilerr // there is no further log, or damage that the start reports
		}
		err := kv.Each(tx.Bucket(EntriesBucket).Bucket(log), func(key, value []byte) error {
			if e, _ := DecodeEntry(value); !slices.Contains(kinds, e.Kind) {
				return nil
			}
			index := binary.BigEndian.Uint64(key)
			if index >= h.Processed {
				return nil
			}
			h.Missing++
			return backlog.In(tx, Name).AddMissing(backlog.Miss{Log: number, Index: index, Next: 1})
		})
		if err != nil {
			return err
		}
		value, _ := json.Marshal(h) // numbers and texts
		if err := logs.Put(log, value); err != nil {
			return err
		}
	}
}
