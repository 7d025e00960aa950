package protocol

import (
	"crypto/ed25519"
	"strings"
	"time"
)

// MetadataEdit replaces all unsigned metadata of an assertion. Of several, the one with the highest
// Sequence counts. The issuer's home signs it, at the issuer's request. It must not be changed.
type MetadataEdit struct {
	Home        string // the domain of the issuer's home, in lower case
	AssertionID string // in lower case
	IssuerID    string
	Metadata    AssertionMetadata // zero removes all metadata
	Sequence    uint64            // from 1 to 2^53-1; higher with each edit of the assertion
	Issued      time.Time         // UTC, in whole milliseconds; the signing key must be valid at this time

	assertion [32]byte
	statement
}

var metadataEditShape = shape{
	what: "an edit of metadata", version: "mirAssertionMetadata",
	required: []string{
		"mirAssertionMetadata", "home", "network", "assertionId", "issuerId", "metadata", "sequence", "issuedAt",
		"keyFingerprint", "sig",
	},
	depth: 3, // the record, the metadata, their tags
}

// ParseMetadataEdit parses an edit of an assertion's metadata. It does not verify the signature.
// The error is an [*Error] with [InvalidSchema].
func ParseMetadataEdit(data []byte) (*MetadataEdit, error) {
	r, err := readStatement(data, &metadataEditShape)
	if err != nil {
		return nil, err
	}
	e := &MetadataEdit{
		Home: r.domain("home"), AssertionID: r.assertionID("assertionId"), IssuerID: r.issuerID(),
		Sequence: r.count("sequence"), Issued: r.moment("issuedAt"), statement: r.signed(),
	}
	v, _ := r.root.Lookup("metadata")
	if m := r.metadata(v); m != nil {
		e.Metadata = *m
	}
	if err := r.err(); err != nil {
		return nil, err
	}
	if e.assertion, err = ParseAssertionID(e.AssertionID); err != nil {
		return nil, err
	}
	if err := e.seal(e, r.root.Literal()); err != nil {
		return nil, err
	}
	return e, nil
}

func (e *MetadataEdit) write(w *memberWriter) {
	w.text("assertionId", e.AssertionID)
	w.text("home", e.Home)
	w.time("issuedAt", e.Issued)
	w.text("issuerId", e.IssuerID)
	w.text("keyFingerprint", e.keyFingerprint)
	w.object("metadata", &e.Metadata)
	w.number("mirAssertionMetadata", 1)
	w.text("network", string(e.network))
	w.number("sequence", e.Sequence)
	w.signature()
}

// Kind returns [KindMetadata].
func (e *MetadataEdit) Kind() Kind { return KindMetadata }

// Signer returns the home and the fingerprint of its key.
func (e *MetadataEdit) Signer() (domain, fingerprint string) { return e.Home, e.keyFingerprint }

// IssuedAt returns Issued.
func (e *MetadataEdit) IssuedAt() time.Time { return e.Issued }

// AssertionHash returns the IDHash of the assertion.
func (e *MetadataEdit) AssertionHash() [32]byte { return e.assertion }

// MetadataEditDraft is an unsigned edit. Its fields are those of [MetadataEdit].
type MetadataEditDraft struct {
	Home        string
	Network     Network
	AssertionID string
	IssuerID    string
	Metadata    AssertionMetadata
	Sequence    uint64
	Issued      time.Time // truncated to milliseconds
}

// Sign signs the edit. The result depends only on the draft and the key. The error is an [*Error],
// for a draft that breaks the bounds of [MetadataEdit] or an invalid key.
func (d MetadataEditDraft) Sign(key ed25519.PrivateKey) (*MetadataEdit, error) {
	fingerprint, err := signingFingerprint(key)
	if err != nil {
		return nil, err
	}
	e := &MetadataEdit{
		Home: strings.ToLower(d.Home), AssertionID: strings.ToLower(d.AssertionID), IssuerID: d.IssuerID,
		Metadata: d.Metadata, Sequence: d.Sequence, Issued: d.Issued,
		statement: statement{network: d.Network, keyFingerprint: fingerprint},
	}
	return ParseMetadataEdit(signStatement(e, key))
}
