package protocol

import "time"

// KindPredecessor is the kind of a [Predecessor].
const KindPredecessor Kind = "predecessor"

// Predecessor is the statement of one of an issuer's keys that an earlier key spoke for the issuer
// until a time. It works like an [Endorsement], but only for what was logged before that time, so
// the earlier key may be revoked or lost. It has exactly one encoding, and must not be changed.
type Predecessor struct {
	IssuerID       string
	Previous       string    // the fingerprint of the earlier key
	Until          time.Time // when that key was replaced or stolen; UTC, in whole milliseconds
	KeyFingerprint string    // of the key that signed

	signed issuerSigned
}

var predecessorShape = shape{
	what: "a statement about a predecessor", version: "mirPredecessor",
	required: []string{"mirPredecessor", "issuerId", "previousKey", "until", "keyFingerprint", "sig"},
}

// ParsePredecessor parses the record. It does not verify the signature. The error is an [*Error]
// with [InvalidSchema].
func ParsePredecessor(data []byte) (*Predecessor, error) {
	r, err := readStatement(data, &predecessorShape)
	if err != nil {
		return nil, err
	}
	p := &Predecessor{
		IssuerID: r.issuerID(), Previous: r.hash("previousKey"), Until: r.moment("until"),
		KeyFingerprint: r.hash("keyFingerprint"),
	}
	if refusal := decodeSig(r.text("sig"), &p.signed.signature); refusal != nil {
		r.keep(refusal)
	}
	if p.Previous == p.KeyFingerprint {
		r.fail("sign with the key that replaces it", "a key cannot vouch for its own past")
	}
	if err := r.err(); err != nil {
		return nil, err
	}
	if err := p.signed.seal(p, r.root.Literal()); err != nil {
		return nil, err
	}
	return p, nil
}

// Text returns what the key signs: "mir-key-predecessor:1", IssuerID, Previous and Until, joined
// by colons. It is not JSON, so it cannot be taken for a payload.
func (p *Predecessor) Text() []byte {
	return []byte("mir-key-predecessor:1:" + p.IssuerID + ":" + p.Previous + ":" + p.Until.UTC().Format(millisForm))
}

// WithSignature makes the record from a key's signature of [Predecessor.Text] in its normal form
// ([ParseSignature]). It does not verify the signature. The errors are those of [ParsePredecessor].
func (p *Predecessor) WithSignature(keyFingerprint string, sig []byte) (*Predecessor, error) {
	signed := *p
	signed.KeyFingerprint = keyFingerprint
	return ParsePredecessor(encode(&signed, base64url.EncodeToString(sig)))
}

func (p *Predecessor) write(w *memberWriter) {
	w.text("issuerId", p.IssuerID)
	w.text("keyFingerprint", p.KeyFingerprint)
	w.number("mirPredecessor", 1)
	w.text("previousKey", p.Previous)
	w.signature()
	w.time("until", p.Until)
}

// Kind returns [KindPredecessor].
func (p *Predecessor) Kind() Kind { return KindPredecessor }

// Raw returns the document.
func (p *Predecessor) Raw() []byte { return p.signed.Raw() }

// RecordHash returns the SHA-256 of the document.
func (p *Predecessor) RecordHash() [32]byte { return p.signed.RecordHash() }

// Terms returns the issuer's ID, and the [EndorserTerm] of the key that signed.
func (p *Predecessor) Terms() []string {
	return []string{p.IssuerID, EndorserTerm(p.IssuerID, p.KeyFingerprint)}
}

// SignedBy reports whether the record has this key's signature.
func (p *Predecessor) SignedBy(key *IssuerKey) bool {
	return key.Fingerprint == p.KeyFingerprint && key.Verify(p.Text(), p.signed.Signature())
}
