package protocol

import (
	"crypto"
	"crypto/ed25519"
	"strings"
	"time"
)

// The kinds of declarations about a domain's keys. The terms of each are the domain and the
// fingerprints that it names.
const (
	KindKeyRevocation Kind = "key-revocation"
	KindKeyCompromise Kind = "key-compromise"
	KindKeySuccession Kind = "key-succession"
)

// KeyRevocation ends the use of a domain's key, permanently. The key itself signs it, so that it can
// be prepared in advance, and so that whoever finds a leaked key can stop it. It has no date,
// because a thief could choose one that voids the past. It must not be changed.
type KeyRevocation struct {
	Domain      string // in lower case
	Key         ed25519.PublicKey
	Fingerprint string // of Key

	statement
}

var keyRevocationShape = shape{
	what: "a key revocation", version: "mirKeyRevocation",
	required: []string{"mirKeyRevocation", "domain", "network", "key", "keyFingerprint", "sig"},
}

// ParseKeyRevocation parses a key revocation and verifies its signature, which needs nothing but
// the document. The error is an [*Error] with [InvalidSchema] or [InvalidSignature].
func ParseKeyRevocation(data []byte) (*KeyRevocation, error) {
	r, err := readStatement(data, &keyRevocationShape)
	if err != nil {
		return nil, err
	}
	v := &KeyRevocation{Domain: r.domain("domain"), statement: r.signed()}
	v.Key, v.Fingerprint = r.signingKey(), v.keyFingerprint
	if err := r.err(); err != nil {
		return nil, err
	}
	if err := v.seal(v, r.root.Literal()); err != nil {
		return nil, err
	}
	if !ed25519.Verify(v.Key, v.canonical, v.Signature()) {
		return nil, refuse(InvalidSignature, "create it again with `mir key revoke`",
			"the revocation is not signed by the key that it revokes")
	}
	return v, nil
}

// signingKey reads the member key of a record that contains the key which signed it.
func (r *memberReader) signingKey() ed25519.PublicKey {
	key := r.publicKey("key")
	if Fingerprint(key) != r.text("keyFingerprint") {
		r.fail("", "keyFingerprint is not the fingerprint of key")
	}
	return key
}

// NewKeyRevocation revokes a key of a domain. The result depends only on the arguments. The error
// is an [*Error], for an invalid domain, network or key.
// The key may be kept elsewhere; see [Draft.SignWith].
func NewKeyRevocation(domain string, network Network, key crypto.Signer) (*KeyRevocation, error) {
	fingerprint, err := signingFingerprint(key)
	if err != nil {
		return nil, err
	}
	return signStatementWith(&KeyRevocation{
		Domain: strings.ToLower(domain), Key: publicHalf(key),
		statement: statement{network: network, keyFingerprint: fingerprint},
	}, key, ParseKeyRevocation)
}

// publicHalf returns the public key of a key that signingFingerprint has accepted.
func publicHalf(key crypto.Signer) ed25519.PublicKey {
	return key.Public().(ed25519.PublicKey)
}

func (v *KeyRevocation) write(w *memberWriter) {
	w.text("domain", v.Domain)
	w.text("key", EncodePublicKey(v.Key))
	w.text("keyFingerprint", v.keyFingerprint)
	w.number("mirKeyRevocation", 1)
	w.text("network", string(v.network))
	w.signature()
}

// Kind returns [KindKeyRevocation].
func (v *KeyRevocation) Kind() Kind { return KindKeyRevocation }

// Terms returns the domain and the key's fingerprint.
func (v *KeyRevocation) Terms() []string { return []string{v.Domain, v.Fingerprint} }

// KeyCompromise is a domain's notice that somebody else may have had one of its keys since a time.
// A key that the domain publishes signs it. It is a [Statement], and must not be changed.
type KeyCompromise struct {
	Domain      string    // in lower case
	Compromised string    // the fingerprint of the key that the notice is about
	Since       time.Time // UTC, in whole milliseconds; not after Issued
	Issued      time.Time // UTC, in whole milliseconds; the signing key must be valid at this time

	statement
}

var keyCompromiseShape = shape{
	what: "a compromise notice", version: "mirKeyCompromise",
	required: []string{
		"mirKeyCompromise", "domain", "network", "compromised", "since", "issuedAt", "keyFingerprint", "sig",
	},
}

// ParseKeyCompromise parses a compromise notice. It does not verify the signature. The error is an
// [*Error] with [InvalidSchema].
func ParseKeyCompromise(data []byte) (*KeyCompromise, error) {
	r, err := readStatement(data, &keyCompromiseShape)
	if err != nil {
		return nil, err
	}
	c := &KeyCompromise{
		Domain: r.domain("domain"), Compromised: r.hash("compromised"), Since: r.moment("since"),
		Issued: r.moment("issuedAt"), statement: r.signed(),
	}
	if c.Since.After(c.Issued) {
		r.fail("give the earliest time at which somebody else may have had the key", "since is after issuedAt")
	}
	if err := r.err(); err != nil {
		return nil, err
	}
	if err := c.seal(c, r.root.Literal()); err != nil {
		return nil, err
	}
	return c, nil
}

func (c *KeyCompromise) write(w *memberWriter) {
	w.text("compromised", c.Compromised)
	w.text("domain", c.Domain)
	w.time("issuedAt", c.Issued)
	w.text("keyFingerprint", c.keyFingerprint)
	w.number("mirKeyCompromise", 1)
	w.text("network", string(c.network))
	w.signature()
	w.time("since", c.Since)
}

// Kind returns [KindKeyCompromise].
func (c *KeyCompromise) Kind() Kind { return KindKeyCompromise }

// Terms returns the domain and the fingerprints of the compromised key and of the signing key.
func (c *KeyCompromise) Terms() []string { return []string{c.Domain, c.Compromised, c.keyFingerprint} }

// Signer returns the domain and the fingerprint of the key that signed the notice.
func (c *KeyCompromise) Signer() (domain, fingerprint string) { return c.Domain, c.keyFingerprint }

// IssuedAt returns Issued.
func (c *KeyCompromise) IssuedAt() time.Time { return c.Issued }

// KeyCompromiseDraft is an unsigned compromise notice.
type KeyCompromiseDraft struct {
	Domain      string
	Network     Network
	Compromised string
	Since       time.Time // truncated to milliseconds, as Issued is
	Issued      time.Time
}

// Sign signs the notice. The result depends only on the draft and the key. The error is an
// [*Error], for a draft that breaks the bounds of [KeyCompromise] or an invalid key.
func (d KeyCompromiseDraft) Sign(key ed25519.PrivateKey) (*KeyCompromise, error) {
	return d.SignWith(key)
}

// SignWith is [KeyCompromiseDraft.Sign] for a key that may be kept elsewhere; see [Draft.SignWith].
func (d KeyCompromiseDraft) SignWith(key crypto.Signer) (*KeyCompromise, error) {
	fingerprint, err := signingFingerprint(key)
	if err != nil {
		return nil, err
	}
	return signStatementWith(&KeyCompromise{
		Domain: strings.ToLower(d.Domain), Compromised: d.Compromised, Since: d.Since, Issued: d.Issued,
		statement: statement{network: d.Network, keyFingerprint: fingerprint},
	}, key, ParseKeyCompromise)
}

// KeySuccession says that a domain's new key continues an earlier one. Both keys sign it. It
// contains both, so that it stays verifiable when the domain publishes neither. It does not prove
// that the domain ever published them. It must not be changed.
type KeySuccession struct {
	Domain              string // in lower case
	Previous, Key       ed25519.PublicKey
	PreviousFingerprint string
	Fingerprint         string    // of Key, the new one
	Issued              time.Time // UTC, in whole milliseconds; chosen by the signer, so it proves nothing

	previousSig string // over the canonical form without previousSig and sig
	statement
}

var keySuccessionShape = shape{
	what: "a key succession", version: "mirKeySuccession",
	required: []string{
		"mirKeySuccession", "domain", "network", "previous", "key", "issuedAt", "previousSig", "keyFingerprint", "sig",
	},
}

// ParseKeySuccession parses a key succession and verifies both signatures, which needs nothing but
// the document. The error is an [*Error] with [InvalidSchema] or [InvalidSignature].
func ParseKeySuccession(data []byte) (*KeySuccession, error) {
	r, err := readStatement(data, &keySuccessionShape)
	if err != nil {
		return nil, err
	}
	s := &KeySuccession{
		Domain: r.domain("domain"), Previous: r.publicKey("previous"), Key: r.signingKey(),
		Issued: r.moment("issuedAt"), previousSig: r.text("previousSig"), statement: r.signed(),
	}
	s.PreviousFingerprint, s.Fingerprint = Fingerprint(s.Previous), s.keyFingerprint
	if s.Key.Equal(s.Previous) {
		r.fail("", "key and previous are the same key")
	}
	var previousSig [ed25519.SignatureSize]byte
	if refusal := decodeSig(s.previousSig, &previousSig); refusal != nil {
		r.keep(refusal)
	}
	if err := r.err(); err != nil {
		return nil, err
	}
	if err := s.seal(s, r.root.Literal()); err != nil {
		return nil, err
	}
	unsigned := *s
	unsigned.previousSig = ""
	if !ed25519.Verify(s.Previous, encode(&unsigned, ""), previousSig[:]) ||
		!ed25519.Verify(s.Key, s.canonical, s.Signature()) {
		return nil, refuse(InvalidSignature, "create it again with `mir key link`",
			"the succession is not signed by both of its keys")
	}
	return s, nil
}

func (s *KeySuccession) write(w *memberWriter) {
	w.text("domain", s.Domain)
	w.time("issuedAt", s.Issued)
	w.text("key", EncodePublicKey(s.Key))
	w.text("keyFingerprint", s.keyFingerprint)
	w.number("mirKeySuccession", 1)
	w.text("network", string(s.network))
	w.text("previous", EncodePublicKey(s.Previous))
	w.optionalText("previousSig", s.previousSig)
	w.signature()
}

// Kind returns [KindKeySuccession].
func (s *KeySuccession) Kind() Kind { return KindKeySuccession }

// Terms returns the domain and the fingerprints of both keys.
func (s *KeySuccession) Terms() []string {
	return []string{s.Domain, s.PreviousFingerprint, s.Fingerprint}
}

// KeySuccessionDraft is an unsigned key succession.
type KeySuccessionDraft struct {
	Domain  string
	Network Network
	Issued  time.Time // truncated to milliseconds
}

// Sign signs the succession with both keys. The result depends only on the draft and the keys. The
// error is an [*Error], for an invalid draft or key, or for the same key twice.
func (d KeySuccessionDraft) Sign(previous, next ed25519.PrivateKey) (*KeySuccession, error) {
	return d.SignWith(previous, next)
}

// SignWith is [KeySuccessionDraft.Sign] for keys that may be kept elsewhere; see [Draft.SignWith].
func (d KeySuccessionDraft) SignWith(previous, next crypto.Signer) (*KeySuccession, error) {
	if _, err := signingFingerprint(previous); err != nil {
		return nil, err
	}
	fingerprint, err := signingFingerprint(next)
	if err != nil {
		return nil, err
	}
	s := &KeySuccession{
		Domain: strings.ToLower(d.Domain), Previous: publicHalf(previous), Key: publicHalf(next), Issued: d.Issued,
		statement: statement{network: d.Network, keyFingerprint: fingerprint},
	}
	if s.previousSig, err = signMessage(previous, encode(s, "")); err != nil {
		return nil, err
	}
	return signStatementWith(s, next, ParseKeySuccession)
}
