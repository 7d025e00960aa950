package protocol

import (
	"time"
)

// KindDomainChange is the kind of a [DomainChange].
const KindDomainChange Kind = "domain-change"

// DomainChange is an issuer's own statement that it has moved from one domain to another. It counts
// if both domains vouch for the key that signed it. It has exactly one encoding, and must not be
// changed.
type DomainChange struct {
	IssuerID string
	From, To string // in lower case
	// Issued is the signer's time, in UTC and whole milliseconds. It tells a second change between
	// the same domains from the first.
	Issued         time.Time
	KeyFingerprint string // of the key that signed

	signed issuerSigned
}

var domainChangeShape = shape{
	what: "a change of domain", version: "mirDomainChange",
	required: []string{"mirDomainChange", "issuerId", "from", "to", "issuedAt", "keyFingerprint", "sig"},
}

// ParseDomainChange parses a change of domain. It does not verify the signature. The error is an
// [*Error] with [InvalidSchema].
func ParseDomainChange(data []byte) (*DomainChange, error) {
	r, err := readStatement(data, &domainChangeShape)
	if err != nil {
		return nil, err
	}
	c := &DomainChange{
		IssuerID: r.issuerID(), From: r.domain("from"), To: r.domain("to"), Issued: r.moment("issuedAt"),
		KeyFingerprint: r.hash("keyFingerprint"),
	}
	if refusal := decodeSig(r.text("sig"), &c.signed.signature); refusal != nil {
		r.keep(refusal)
	}
	if c.From == c.To {
		r.fail("", "from and to are the same domain")
	}
	if err := r.err(); err != nil {
		return nil, err
	}
	if err := c.signed.seal(c, r.root.Literal()); err != nil {
		return nil, err
	}
	return c, nil
}

// Text returns what the key signs: "mir-domain-change:1", IssuerID, From, To and Issued, joined by
// colons. It is not JSON, so it cannot be taken for a payload.
func (c *DomainChange) Text() []byte {
	issued := c.Issued.UTC().Format(millisForm)
	return []byte("mir-domain-change:1:" + c.IssuerID + ":" + c.From + ":" + c.To + ":" + issued)
}

// WithSignature makes the record from a key's signature of [DomainChange.Text] in its normal form
// ([ParseSignature]). It does not verify the signature. The errors are those of [ParseDomainChange].
func (c *DomainChange) WithSignature(keyFingerprint string, sig []byte) (*DomainChange, error) {
	signed := *c
	signed.KeyFingerprint = keyFingerprint
	return ParseDomainChange(encode(&signed, base64url.EncodeToString(sig)))
}

func (c *DomainChange) write(w *memberWriter) {
	w.text("from", c.From)
	w.time("issuedAt", c.Issued)
	w.text("issuerId", c.IssuerID)
	w.text("keyFingerprint", c.KeyFingerprint)
	w.number("mirDomainChange", 1)
	w.signature()
	w.text("to", c.To)
}

// Kind returns [KindDomainChange].
func (c *DomainChange) Kind() Kind { return KindDomainChange }

// Raw returns the document.
func (c *DomainChange) Raw() []byte { return c.signed.Raw() }

// RecordHash returns the SHA-256 of the document.
func (c *DomainChange) RecordHash() [32]byte { return c.signed.RecordHash() }

// Terms returns the issuer's ID, and the [EndorserTerm] of the key that signed.
func (c *DomainChange) Terms() []string {
	return []string{c.IssuerID, EndorserTerm(c.IssuerID, c.KeyFingerprint)}
}

// SignedBy reports whether the record has this key's signature.
func (c *DomainChange) SignedBy(key *IssuerKey) bool {
	return key.Fingerprint == c.KeyFingerprint && key.Verify(c.Text(), c.signed.Signature())
}
