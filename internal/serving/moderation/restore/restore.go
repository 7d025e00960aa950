// Package restore keeps a journal of everything that a node has revoked, deleted or erased, so
// that restoring an older copy of its data brings none of it back.
//
// # The format
//
// An entry names one thing by its kind and a hash, and gives its latest state. The file has one
// entry on each line, after a CRC-32C of the rest of the line:
//
//	5c0f7a31 {"kind":"api-key","hash":"9f86d0…","state":"ended","stamp":1798238780000000}
//
// Of two entries with the same kind and hash, the one with the higher stamp counts. A stamp is the
// time in Unix microseconds, or the previous stamp plus one if the clock is behind.
//
// # Two copies
//
// Every entry is written first to the node's store and then to a file outside the data folder, so
// the file is never ahead of the store. If it has an entry that the store lacks, an older copy of
// the data was put back, however that was done. The processes of a node on PostgreSQL each have a
// file, and fill it from the store. sync.go has the rules.
//
// # Completeness
//
// After a restore, the journal counts as complete only if it can show that it reaches the end of the
// node's last run without a gap. The file shows that by ending with a clean stop, and the data that
// `mir restore` replaced by being untouched since its stop. A start that finds the data changed
// records a gap, since a version without a journal may have run. So does a journal's first start, which
// may be on an empty volume in place of a lost one. evidence.go has the rules.
//
// # Adding a kind
//
// Add a [Kind] below. Where the thing is stored, call [Journal.Change] or [Journal.Record] before
// the write. Then add a step to reapplyRevocations in package node, which compares the stored things
// with [Journal.State]. That step runs at every start, so it must do nothing if they agree. Entries
// of unknown kinds are kept, so older versions lose nothing.
package restore

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"time"
)

// Kind says what an entry is about. Its values are a stored format.
type Kind string

// The kinds. Each comment lists the states besides [Ended].
const (
	Account      Kind = "account"
	Session      Kind = "session" // of a browser or a program
	Passkey      Kind = "passkey"
	Organisation Kind = "organisation"
	Member       Kind = "member" // the role
	Invitation   Kind = "invitation"
	Subject      Kind = "subject"      // whether the linked subject is shared
	APIKey       Kind = "api-key"      // when a rotated key expires, and the ID of its successor
	Ownership    Kind = "ownership"    // of an issuer by an organisation
	Status       Kind = "status"       // the issuer's status
	Verification Kind = "verification" // of an issuer
	SigningKey   Kind = "signing-key"  // that it is revoked, and when it was compromised
	EventKey     Kind = "event-key"    // that it is retired
	Webhook      Kind = "webhook"
	KeyRequest   Kind = "key-request" // a member's request for the approval of a signing key
	Erasure      Kind = "erasure"     // a store.ErasureTrace in JSON; the hash is the record's own
	// PrivateErasure is the erasure of a private event, with its domain and time in JSON. The hash is
	// the Event of a store.PrivateTrace.
	PrivateErasure Kind = "private-erasure"
	// ErasedTime is the Row of a store.ErasedTime in base64, and the hash is its Event. Once it has
	// ended, the file keeps none of its earlier lines.
	ErasedTime Kind = "erased-time"
	// Undo is the latest undo of a run of events, with its time in JSON. The hash is the Run of a
	// store.UndoTrace.
	Undo Kind = "undo"
	// EventVisibility says whether an issuer has chosen private or public events for a domain.
	EventVisibility Kind = "event-visibility"
	// EventSecret is a domain's subject secret, sealed under the master key, and ErasedUser is the digest
	// of a user whom the domain has erased. Package events describes their states.
	EventSecret Kind = "event-secret"
	ErasedUser  Kind = "erased-user"
	// AssertionEnd is the revocation of an assertion, and Denial is an issuer's NOT_ISSUED_BY about a file.
	// Package lost describes their states.
	AssertionEnd Kind = "assertion-end"
	Denial       Kind = "denial"
	// PasskeyReports has an account's reported passkeys and any objection, in JSON.
	PasskeyReports Kind = "passkey-reports"
	// Address is the email address that the operator has given an account, sealed under the master key.
	Address Kind = "address"
	// Decision is the operator's latest decision about something, in JSON. Package decision bounds
	// their number, and the journal never forgets one.
	Decision Kind = "decision"
	// Peer says that a command has added or removed a peer, in JSON. See package peerlist.
	Peer Kind = "peer"

	// own is the kind of the entries that the journal keeps about itself.
	own Kind = "journal"
)

// States that all kinds share. A state is never empty.
const (
	Active = "active" // the thing exists, and there is no more to say about it
	Ended  = "ended"  // the thing no longer exists
)

// Hash identifies a thing within its kind. It is written in hex.
type Hash [sha256.Size]byte

// MarshalText returns the hash in hex.
func (h Hash) MarshalText() ([]byte, error) { return hex.AppendEncode(nil, h[:]), nil }

// UnmarshalText reads a hash in hex.
func (h *Hash) UnmarshalText(text []byte) error {
	if len(text) != hex.EncodedLen(len(h)) {
		return fmt.Errorf("a hash cannot have %d characters", len(text))
	}
	_, err := hex.Decode(h[:], text)
	return err
}

// Key names one thing.
type Key struct {
	Kind Kind `json:"kind"`
	Hash Hash `json:"hash"`
}

// Key returns the key of the thing that the parts identify. The hash has no secret, so pass random
// IDs, and never anything personal that could be guessed, such as an e-mail address.
func (k Kind) Key(parts ...string) Key {
	var text []byte
	for _, part := range parts {
		text = fmt.Appendf(text, "%d:%s", len(part), part)
	}
	return Key{Kind: k, Hash: sha256.Sum256(text)}
}

// States gives the state of each of several things.
type States map[Key]string

// Review describes a restore that the operator has not acknowledged yet.
type Review struct {
	// Noticed is when the node noticed the restore.
	Noticed time.Time `json:"noticed"`
	// Since is a time shortly before the restored copy was made. It is zero if that is not known.
	Since time.Time `json:"since,omitzero"`
	// Incomplete means that the journal may lack what was revoked after the copy was made.
	Incomplete bool `json:"incomplete,omitzero"`
	// Until is the time up to which the journal has every revocation. It is zero if that cannot be
	// shown for any time after the copy was made.
	Until time.Time `json:"until,omitzero"`
}
