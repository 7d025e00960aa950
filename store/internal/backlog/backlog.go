package backlog

import (
	"mirnode/store/internal/dbfile"
	"mirnode/store/kv"
)

// The names of the buckets are stored, so they stay: "places" are log positions, and "offered" has
// issuers and assertions.
var (
	quarantineBucket          = []byte("quarantine")
	quarantineDueBucket       = []byte("quarantine due")
	wantedBucket              = []byte("quarantine wanted")
	quarantinePositionsBucket = []byte("quarantine places")
	quarantineIDsBucket       = []byte("quarantine offered")
	missingBucket             = []byte("missing")
	missingDueBucket          = []byte("missing due")
)

// Buckets returns the names of the buckets that a new file needs.
func Buckets() [][]byte {
	return [][]byte{
		quarantineBucket, quarantineDueBucket, wantedBucket, quarantinePositionsBucket, quarantineIDsBucket,
		missingBucket, missingDueBucket,
	}
}

// Required returns the names of the buckets without which a file is not opened.
func Required() [][]byte { return [][]byte{quarantineBucket, missingBucket, quarantineIDsBucket} }

// Backlog reads and writes the backlog within one transaction. A value that cannot be decoded is a
// *kv.CorruptError.
type Backlog struct {
	tx   kv.Tx
	path string
}

// In returns the backlog of a transaction. path names the file in errors.
func In(tx kv.Tx, path string) Backlog { return Backlog{tx, path} }

func (b Backlog) corrupt(reason string) error { return &kv.CorruptError{File: b.path, Reason: reason} }

func dueKey(milli int64, what []byte) []byte { return append(dbfile.Number(uint64(milli)), what...) }
