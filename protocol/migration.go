package protocol

import (
	"time"
)

// This file has the records with which an issuer acts without its home. A key of the issuer signs
// each of them, and any node may log them.

// The kinds of these records.
const (
	KindDirectRevocation    Kind = "direct-revocation"
	KindIssuerKeyRevocation Kind = "issuer-key-revocation"
	KindMove                Kind = "issuer-move"
)

// The actions in their payloads. No other payload has them, so a signature is valid for one kind only.
const (
	actionRevokeKey = "REVOKE_KEY"
	actionMove      = "MOVE"
)

// maxMigrationBytes bounds the record of a key revocation or a move, and its payload.
const maxMigrationBytes = 2 << 10

// DirectRevocation is the revocation of an assertion that any node may log. Its payload and signature
// are those of a [Revocation], because it means the same. It must not be changed.
type DirectRevocation struct {
	// Revocation has the payload, whose IssuerID is the signer's. Raw and RecordHash are those of the
	// direct revocation.
	Revocation
	// AssertedBy is the issuer ID in the revoked assertion. It differs from IssuerID if the issuer has
	// moved since. It is not signed, because the assertion's ID already commits to it.
	AssertedBy string
}

var directRevocationShape = shape{
	what: "a direct revocation", version: "mirDirectRevocation",
	required: []string{"mirDirectRevocation", "assertedBy", "payload", "keyFingerprint", "sig"},
	bytes:    MaxRevocationBytes,
}

// ParseDirectRevocation parses a direct revocation. It does not verify the signature. The error is an
// [*Error] with [InvalidSchema].
func ParseDirectRevocation(data []byte) (*DirectRevocation, error) {
	r, err := readStatement(data, &directRevocationShape)
	if err != nil {
		return nil, err
	}
	v := &DirectRevocation{AssertedBy: r.otherIssuerID("assertedBy")}
	v.issuerSigned = r.issuerSigned()
	if err := r.err(); err != nil {
		return nil, err
	}
	payload, err := ParseRevocationPayload(v.Signed)
	if err != nil {
		return nil, err
	}
	v.RevocationPayload = *payload
	if err := v.seal(v, r.root.Literal()); err != nil {
		return nil, err
	}
	return v, nil
}

// NewDirectRevocation makes the direct form of a revocation, for an assertion that has the issuer ID
// assertedBy. The error is an [*Error] with [InvalidSchema].
func NewDirectRevocation(r *Revocation, assertedBy string) (*DirectRevocation, error) {
	v := &DirectRevocation{Revocation: *r, AssertedBy: assertedBy}
	return ParseDirectRevocation(encode(v, base64url.EncodeToString(r.Signature())))
}

// ParseAnyRevocation parses a revocation of an assertion in either of its two forms.
func ParseAnyRevocation(data []byte) (*Revocation, error) {
	if direct, err := ParseDirectRevocation(data); err == nil {
		return &direct.Revocation, nil
	}
	return ParseRevocation(data)
}

func (v *DirectRevocation) write(w *memberWriter) {
	w.text("assertedBy", v.AssertedBy)
	w.text("keyFingerprint", v.KeyFingerprint)
	w.number("mirDirectRevocation", 1)
	w.text("payload", v.text)
	w.signature()
}

// Kind returns [KindDirectRevocation].
func (v *DirectRevocation) Kind() Kind { return KindDirectRevocation }

// Terms returns the ID of the revoked assertion.
func (v *DirectRevocation) Terms() []string { return []string{v.AssertionID} }

// IssuerKeyRevocationPayload is what an issuer signs to revoke one of its signing keys.
type IssuerKeyRevocationPayload struct {
	IssuerID    string    // of the signer
	Fingerprint string    // of the key that is revoked
	Time        time.Time // when it was signed: UTC, in whole milliseconds
	// CompromisedAt is since when others may have had the key, and not after Time. It is zero if the
	// issuer gives no time.
	CompromisedAt time.Time
}

var issuerKeyRevocationPayloadShape = shape{
	what: "the payload of a key's revocation", version: "version",
	required: []string{"version", "action", "fingerprint", "issuerId", "timestamp"},
	optional: []string{"compromisedAt"}, bytes: maxMigrationBytes,
}

// Encode returns the payload in canonical form: the bytes to sign.
func (p *IssuerKeyRevocationPayload) Encode() []byte { return encode(p, "") }

func (p *IssuerKeyRevocationPayload) write(w *memberWriter) {
	w.text("action", actionRevokeKey)
	w.optionalTime("compromisedAt", p.CompromisedAt)
	w.text("fingerprint", p.Fingerprint)
	w.text("issuerId", p.IssuerID)
	w.time("timestamp", p.Time)
	w.number("version", 1)
}

// IssuerKeyRevocation is a signed [IssuerKeyRevocationPayload]. It must not be changed.
type IssuerKeyRevocation struct {
	IssuerKeyRevocationPayload
	issuerSigned
}

var issuerKeyRevocationShape = shape{
	what: "the revocation of an issuer's key", version: "mirIssuerKeyRevocation",
	required: []string{"mirIssuerKeyRevocation", "payload", "keyFingerprint", "sig"}, bytes: maxMigrationBytes,
}

// ParseIssuerKeyRevocation parses the revocation of an issuer's key. It does not verify the signature.
// The error is an [*Error] with [InvalidSchema].
func ParseIssuerKeyRevocation(data []byte) (*IssuerKeyRevocation, error) {
	v := new(IssuerKeyRevocation)
	p := &v.IssuerKeyRevocationPayload
	read := func(r *memberReader) {
		p.IssuerID, p.Fingerprint = r.issuerID(), r.hash("fingerprint")
		p.Time, p.CompromisedAt = r.moment("timestamp"), r.optionalMoment("compromisedAt")
		switch {
		case p.CompromisedAt.After(p.Time):
			r.fail("leave it out if nobody else had the key", "compromisedAt is after the timestamp")
		case !p.CompromisedAt.IsZero() && p.Fingerprint == v.KeyFingerprint:
			// Otherwise a thief could cast doubt on everything that the stolen key ever signed.
			r.fail("sign with another anchored key, or leave the time out",
				"a key that revokes itself cannot say when it was compromised")
		}
	}
	err := v.parseSigned(data, v, &issuerKeyRevocationShape, p, &issuerKeyRevocationPayloadShape, read)
	if err != nil {
		return nil, err
	}
	return v, nil
}

// NewIssuerKeyRevocation makes the record, as [NewRevocation] does.
func NewIssuerKeyRevocation(signed []byte, keyFingerprint string, sig []byte) (*IssuerKeyRevocation, error) {
	v := &IssuerKeyRevocation{issuerSigned: issuerSigned{text: string(signed), KeyFingerprint: keyFingerprint}}
	return ParseIssuerKeyRevocation(encode(v, base64url.EncodeToString(sig)))
}

func (v *IssuerKeyRevocation) write(w *memberWriter) {
	w.text("keyFingerprint", v.KeyFingerprint)
	w.number("mirIssuerKeyRevocation", 1)
	w.text("payload", v.text)
	w.signature()
}

// Kind returns [KindIssuerKeyRevocation].
func (v *IssuerKeyRevocation) Kind() Kind { return KindIssuerKeyRevocation }

// Terms returns the signer's issuer ID.
func (v *IssuerKeyRevocation) Terms() []string { return []string{v.IssuerID} }

// MovePayload is what an issuer signs to continue under another ID, which belongs to another home.
type MovePayload struct {
	IssuerID string // the ID that the issuer leaves
	To       string // the ID under which it continues
	Domain   string // that both IDs have verified, in lower case
	// Log is a log of the old home, and LogSize a number of its entries. Whatever the old home logs
	// after them does not speak for the issuer.
	Log     Origin
	LogSize uint64
	Time    time.Time // when it was signed: UTC, in whole milliseconds
}

var movePayloadShape = shape{
	what: "the payload of a move", version: "version",
	required: []string{"version", "action", "domain", "issuerId", "log", "logSize", "timestamp", "to"},
	bytes:    maxMigrationBytes,
}

// Encode returns the payload in canonical form: the bytes to sign.
func (p *MovePayload) Encode() []byte { return encode(p, "") }

func (p *MovePayload) write(w *memberWriter) {
	w.text("action", actionMove)
	w.text("domain", p.Domain)
	w.text("issuerId", p.IssuerID)
	w.text("log", p.Log.String())
	w.number("logSize", p.LogSize)
	w.time("timestamp", p.Time)
	w.text("to", p.To)
	w.number("version", 1)
}

// Covers reports whether the issuer recognises the entry at an index of a log, which is one of its old
// home's logs up to the size that the move names.
func (p *MovePayload) Covers(origin string, index uint64) bool {
	log, err := ParseOrigin(origin)
	if err != nil || log.Domain != p.Log.Domain {
		return false
	}
	return log.Epoch < p.Log.Epoch || log.Epoch == p.Log.Epoch && index < p.LogSize
}

// Move is a signed [MovePayload]. It must not be changed.
type Move struct {
	MovePayload
	issuerSigned
}

var moveShape = shape{
	what: "a move", version: "mirIssuerMove",
	required: []string{"mirIssuerMove", "payload", "keyFingerprint", "sig"}, bytes: maxMigrationBytes,
}

// ParseMove parses an issuer's move. It does not verify the signature. The error is an [*Error] with
// [InvalidSchema].
func ParseMove(data []byte) (*Move, error) {
	m := new(Move)
	p := &m.MovePayload
	err := m.parseSigned(data, m, &moveShape, p, &movePayloadShape, func(r *memberReader) {
		p.IssuerID, p.To, p.Domain = r.issuerID(), r.otherIssuerID("to"), r.domain("domain")
		p.LogSize, p.Time = r.count("logSize"), r.moment("timestamp")
		var err error
		if p.Log, err = ParseOrigin(r.text("log")); err != nil {
			r.fail("", "log is not the name of a log: %v", err)
		}
		if p.To == p.IssuerID {
			r.fail("create an issuer at the new home first", "an issuer cannot move to its own ID")
		}
	})
	if err != nil {
		return nil, err
	}
	return m, nil
}

// NewMove makes the record, as [NewRevocation] does.
func NewMove(signed []byte, keyFingerprint string, sig []byte) (*Move, error) {
	m := &Move{issuerSigned: issuerSigned{text: string(signed), KeyFingerprint: keyFingerprint}}
	return ParseMove(encode(m, base64url.EncodeToString(sig)))
}

func (m *Move) write(w *memberWriter) {
	w.text("keyFingerprint", m.KeyFingerprint)
	w.number("mirIssuerMove", 1)
	w.text("payload", m.text)
	w.signature()
}

// Kind returns [KindMove].
func (m *Move) Kind() Kind { return KindMove }

// Terms returns the issuer's old and new ID.
func (m *Move) Terms() []string { return []string{m.IssuerID, m.To} }

// parseSigned parses a record whose payload must be in canonical form, which also fixes the payload's
// action. read fills the payload from its members.
func (s *issuerSigned) parseSigned(
	data []byte, record written, recordShape *shape, payload written, payloadShape *shape, read func(*memberReader),
) error {
	outer, err := readStatement(data, recordShape)
	if err != nil {
		return err
	}
	*s = outer.issuerSigned()
	if err := outer.err(); err != nil {
		return err
	}
	inner, err := readStatement(s.Signed, payloadShape)
	if err != nil {
		return err
	}
	read(inner)
	if err := inner.err(); err != nil {
		return err
	}
	if err := checkEncoding(encode(payload, ""), s.text); err != nil {
		return err
	}
	return s.seal(record, outer.root.Literal())
}

// otherIssuerID reads an issuer's ID from a member other than issuerId.
func (r *memberReader) otherIssuerID(name string) string {
	id := r.text(name)
	if !IsIssuerID(id) {
		r.fail("an issuer's ID is issuer_ and 32 lower-case hex digits", "%s %s is not an issuer ID", name, quote(id))
	}
	return id
}
