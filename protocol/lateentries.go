package protocol

import (
	"crypto/ed25519"
	"strings"
	"time"
)

// KindLateEntries is the kind of [LateEntries].
const KindLateEntries Kind = "late-entries"

// LateEntries is a node's statement that a log did not yet have the entries from an index on at a
// time, although the log gives them an earlier one. It must not be changed.
type LateEntries struct {
	Observer  string    // the domain of the node that followed the log, in lower case
	Log       Origin    // of the observer's network
	From      uint64    // the index of the first such entry
	NotBefore time.Time // by the observer's clock: UTC, in whole milliseconds

	statement
}

var lateEntriesShape = shape{
	what: "a statement about late entries", version: "mirLateEntries",
	required: []string{"mirLateEntries", "observer", "network", "log", "notBefore", "keyFingerprint", "sig"},
	optional: []string{"from"},
}

// ParseLateEntries parses a statement about late entries. It does not verify the signature. The
// error is an [*Error] with [InvalidSchema].
func ParseLateEntries(data []byte) (*LateEntries, error) {
	r, err := readStatement(data, &lateEntriesShape)
	if err != nil {
		return nil, err
	}
	l := &LateEntries{Observer: r.domain("observer"), NotBefore: r.moment("notBefore"), statement: r.signed()}
	if r.has("from") {
		l.From = r.count("from")
	}
	if l.Log, err = ParseOrigin(r.text("log")); err != nil || l.Log.Network != l.network {
		r.fail("", "log is not the name of a log of the statement's network")
	}
	if err := r.err(); err != nil {
		return nil, err
	}
	if err := l.seal(l, r.root.Literal()); err != nil {
		return nil, err
	}
	return l, nil
}

func (l *LateEntries) write(w *memberWriter) {
	if l.From > 0 {
		w.number("from", l.From)
	}
	w.text("keyFingerprint", l.keyFingerprint)
	w.text("log", l.Log.String())
	w.number("mirLateEntries", 1)
	w.text("network", string(l.network))
	w.time("notBefore", l.NotBefore)
	w.text("observer", l.Observer)
	w.signature()
}

// Kind returns [KindLateEntries].
func (l *LateEntries) Kind() Kind { return KindLateEntries }

// Signer returns the observer and the fingerprint of its key.
func (l *LateEntries) Signer() (domain, fingerprint string) { return l.Observer, l.keyFingerprint }

// IssuedAt returns NotBefore.
func (l *LateEntries) IssuedAt() time.Time { return l.NotBefore }

// Terms returns the domain of the log's node.
func (l *LateEntries) Terms() []string { return []string{l.Log.Domain} }

// LateEntriesDraft is an unsigned [LateEntries]. Its network is that of the log.
type LateEntriesDraft struct {
	Observer  string
	Log       Origin
	From      uint64
	NotBefore time.Time // truncated to milliseconds
}

// Sign signs the statement. The error is an [*Error], for an invalid draft or key.
func (d LateEntriesDraft) Sign(key ed25519.PrivateKey) (*LateEntries, error) {
	fingerprint, err := signingFingerprint(key)
	if err != nil {
		return nil, err
	}
	return ParseLateEntries(signStatement(&LateEntries{
		Observer: strings.ToLower(d.Observer), Log: d.Log, From: d.From, NotBefore: d.NotBefore,
		statement: statement{network: d.Log.Network, keyFingerprint: fingerprint},
	}, key))
}
