package envelope

import (
	"fmt"
	"slices"
	"time"

	"mirnode/protocol"
)

// Provenance is how a claim was verified. It is kept beside the claim in a few bytes.
type Provenance struct {
	// Channels are where the key was found; any of the protocol's three. Those of a record that was
	// read must not be changed.
	Channels []protocol.Channel
	// DNSSEC: the DNS answer was validated.
	DNSSEC bool
	// Form is the canonical form whose signature verified: "text", "sdk", or "" if unknown.
	Form string
	// Flags are the verifier's remarks: at most MaxFlags, each of 1 to MaxFlagBytes bytes.
	Flags []string
	// Quorum are the observers whose logged observations vouched for the key, if discovery did not
	// find it; at most MaxQuorum domains.
	Quorum []string
}

// Bounds of Provenance.
const (
	MaxFlags     = 16
	MaxFlagBytes = 64
	MaxQuorum    = 8

	maxObserverBytes = 253 // of a domain
)

// LogPosition is where a record stands in a node's log.
type LogPosition struct {
	Origin     string // the log's name
	Index      uint64
	IngestedAt time.Time // as that node's entry has it: UTC, whole milliseconds
}

// Record is a claim, a record that an issuer signed, or a node's statement, as the store has it.
type Record struct {
	// Seq is the record's number in this store, in order of arrival, from 1. It means nothing to
	// other nodes.
	Seq  uint64
	Kind protocol.Kind
	// IngestedAt is when this node took the record in: UTC, whole milliseconds. If the local log
	// has the record, it is the time of its entry there.
	IngestedAt time.Time
	// ClaimedAt is the record's own timestamp, UTC; of a statement, the time at which it was
	// issued.
	ClaimedAt time.Time
	// RecordHash is the record's identity: SHA-256 of its canonical bytes with the signature.
	RecordHash [32]byte
	// IDHash is the hash in the record's ID: of a claim the SHA-256 of its sig string (sigHash), of
	// an assertion and a revocation that of the canonical payload. Zero for a statement.
	IDHash [32]byte
	// Raw is the document exactly as it was received. Callers must not change it.
	Raw        []byte
	Provenance Provenance
	// Positions are the record's positions in logs: that of the log that brought it here first,
	// then the others in the order in which their mirrors were opened. Empty only in a store
	// without logs.
	Positions []LogPosition
	// Own: the current local log has the record, and so a receipt for it.
	Own bool

	signer signerSpans // only while the store lends a packed claim to a caller
}

// Keep returns a copy of a record that was read, which stays valid after the next read.
func Keep(r *Record) Record {
	kept := *r
	kept.Raw, kept.Positions = slices.Clone(r.Raw), slices.Clone(r.Positions)
	kept.signer = signerSpans{} // so that a record is equal to itself, however it was stored
	return kept
}

// ErasedError means that the claim was erased. Its body is gone; its log positions and its IDHash
// stay.
type ErasedError struct {
	Reason string
	At     time.Time
}

// HasID reports whether records of the kind have an ID, which is a hash besides their own that they
// are looked up by.
func HasID(kind protocol.Kind) bool {
	return kind == protocol.KindClaim || kind == protocol.KindAssertion || kind == protocol.KindRevocation
}

// HomeLogOnly reports whether records of the kind count only in the logs of their issuer's home.
func HomeLogOnly(kind protocol.Kind) bool {
	switch kind {
	case protocol.KindAssertion, protocol.KindRevocation, protocol.KindIssuer, protocol.KindMetadata,
		protocol.KindContentCode, protocol.KindFurtherCodes:
		return true
	}
	return false
}

func (e *ErasedError) Error() string {
	return fmt.Sprintf("the claim was erased at %s: %s", e.At.Format(time.RFC3339), e.Reason)
}
