package index

import (
	"bytes"
	"encoding/binary"

	"mirnode/protocol"
	"mirnode/store/internal/envelope"
	"mirnode/store/internal/indexkey"
	"mirnode/store/kv"
)

// Naming is the kind of hash that a record is looked up by: its own, or the one in its ID.
type Naming int

// The kinds of hashes.
const (
	ByIDHash Naming = iota
	ByRecordHash
)

// Bucket returns the bucket of index.db that has the hashes of this kind.
func (n Naming) Bucket() []byte {
	if n == ByIDHash {
		return idsBucket
	}
	return hashesBucket
}

// Lookup looks for a record by one of its hashes.
type Lookup struct {
	By         Naming
	Kind       protocol.Kind // the kind of record that has the ID
	Hash       [32]byte
	Candidates []uint64 // records that the index has for the hash's first 8 bytes
}

// Prefix begins the look-up in the index on disk: see kv.Lookup.
func (l *Lookup) Prefix() []byte {
	l.Candidates = l.Candidates[:0]
	return l.Hash[:8]
}

// Found takes one of the records that the index has.
func (l *Lookup) Found(key, _ []byte) (more bool) {
	if len(key) != 16 {
		return false
	}
	l.Candidates = append(l.Candidates, binary.BigEndian.Uint64(key[8:]))
	return true
}

// Matches reports whether the record has the hash. A replaced record has none.
func (l *Lookup) Matches(r *envelope.Decoded) bool {
	if r.Erased && (envelope.HomeLogOnly(r.Kind) || r.Reason == "") { // replaced, or dropped by a partial node
		return false
	}
	if l.By == ByIDHash {
		return r.IDHash == l.Hash && r.Kind == l.Kind
	}
	return r.RecordHash == l.Hash
}

// AppendCandidates appends the records that a bucket of hashes has for the first 8 bytes of one.
func AppendCandidates(found []uint64, cursor kv.Cursor, prefix []byte) []uint64 {
	k, _ := kv.SeekWithin(cursor, prefix, len(prefix))
	for ; len(k) == 16 && bytes.HasPrefix(k, prefix); k, _ = cursor.Next() {
		found = append(found, binary.BigEndian.Uint64(k[8:]))
	}
	return found
}

// MaxAmendments bounds what is read of the revocations and successors of one assertion. All of them
// are its own issuer's. A home accepts one revocation, so there are more only if a home breaks the
// rules for its own issuers.
const MaxAmendments = 32

// Amendments are what the index on disk has for an index key of amendments.
type Amendments struct {
	IndexKey uint64 // 0: nothing is looked up
	prefix   [8]byte
	read     int
	Any      bool // there are amendments
	Inactive bool // a revocation is among them
}

// Prefix begins the look-up in the index on disk: see kv.Lookup.
func (a *Amendments) Prefix() []byte {
	a.read = 0
	binary.BigEndian.PutUint64(a.prefix[:], a.IndexKey)
	return a.prefix[:]
}

// Found takes one of the amendments.
func (a *Amendments) Found(_, value []byte) (more bool) {
	a.read++
	a.Any = true
	a.Inactive = a.Inactive || len(value) == 8 && binary.BigEndian.Uint64(value) == indexkey.RevocationAttribute
	return a.read < MaxAmendments
}
