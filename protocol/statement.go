package protocol

import (
	"crypto"
	"crypto/ed25519"
	"crypto/sha256"
	"time"
)

const (
	// MaxStatementBytes bounds a node's statement, without the white space around it, except issuer
	// records, which list keys.
	MaxStatementBytes = 8 << 10
	// maxStatementValues exceeds what any statement can have: fifteen members, the object, a list
	// of two channels.
	maxStatementValues = 32
	// maxStatementDepth allows one list.
	maxStatementDepth = 2
	// maxExactInteger is the greatest integer that every JSON parser reads exactly: 2^53-1.
	maxExactInteger = 1<<53 - 1
)

// Statement is a record that a node signed: an [*Observation], an [*Erasure], a [*Descriptor], an
// [*Issuer] or a [*MetadataEdit]. A domain's [*Link] has the same form.
//
// It must be a JSON object in canonical form, so that a statement has exactly one encoding. The
// signature is over the canonical form without sig, as for claims. Each kind has a member that no
// claim and no other statement has, so a signature over one kind is never valid for another.
type Statement interface {
	Record
	// Signer returns the domain (in lower case) that signed, and the fingerprint of its key.
	Signer() (domain, fingerprint string)
	// Canonical returns the signed bytes. The parser does not verify the signature.
	Canonical() []byte
	// Signature returns the 64 bytes that sig encodes.
	Signature() []byte
	// Network returns the environment of the statement, which the caller has to check.
	Network() Network
	// IssuedAt returns the time at which the signing key must be valid.
	IssuedAt() time.Time
}

// statement holds what all statements have in common.
type statement struct {
	network        Network
	keyFingerprint string
	sig            string // as received; "" while unsigned
	signature      [ed25519.SignatureSize]byte
	canonical      []byte // without sig
	raw            []byte
}

// Network returns the environment of the statement.
func (s *statement) Network() Network { return s.network }

// Canonical returns the signed bytes: the statement without its sig.
func (s *statement) Canonical() []byte { return s.canonical }

// Signature returns the 64 bytes that sig encodes.
func (s *statement) Signature() []byte { return s.signature[:] }

// Raw returns the statement's encoding, sig included.
func (s *statement) Raw() []byte { return s.raw }

// RecordHash returns the SHA-256 of Raw.
func (s *statement) RecordHash() [32]byte { return sha256.Sum256(s.raw) }

// signStatement signs what s writes, and returns the document.
func signStatement(s written, key ed25519.PrivateKey) []byte {
	unsigned := encode(s, "")
	return encode(s, base64url.EncodeToString(ed25519.Sign(key, unsigned)))
}

// signStatementWith signs what s writes with a key that may be kept elsewhere, and parses the result.
func signStatementWith[S any](s written, key crypto.Signer, parse func([]byte) (*S, error)) (*S, error) {
	sig, err := signMessage(key, encode(s, ""))
	if err != nil {
		return nil, err
	}
	return parse(encode(s, sig))
}

// seal is a parser's last step: it accepts the document only if it equals what of writes.
func (s *statement) seal(of written, literal string) error {
	s.raw = encode(of, s.sig)
	if err := checkEncoding(s.raw, literal); err != nil {
		return err
	}
	s.canonical = encode(of, "")
	return nil
}

// signed reads the members that all statements have.
func (r *memberReader) signed() statement {
	s := statement{keyFingerprint: r.hash("keyFingerprint"), sig: r.text("sig")}
	network, err := ParseNetwork(r.text("network"))
	if err != nil {
		r.fail("a network is production, staging or development", "network is not production, staging or development")
	}
	s.network = network
	if refusal := decodeSig(s.sig, &s.signature); refusal != nil {
		r.keep(refusal)
	}
	return s
}
