package protocol

// KindEndorsement is the kind of an [Endorsement].
const KindEndorsement Kind = "endorsement"

// Endorsement is the statement of one of an issuer's keys that another of them speaks for the issuer
// too. If the issuer's domain vouches for the first key, it thereby vouches for the second. An
// endorsement has no date, because only the time of its logging counts. It has exactly one encoding,
// and must not be changed.
type Endorsement struct {
	IssuerID       string
	Endorsed       string // the fingerprint of the key that is endorsed
	KeyFingerprint string // of the key that signed

	signed issuerSigned
}

var endorsementShape = shape{
	what: "an endorsement", version: "mirEndorsement",
	required: []string{"mirEndorsement", "endorsedKey", "issuerId", "keyFingerprint", "sig"},
}

// EndorsementText returns what a key signs to endorse another: "mir-key-endorsement:1:", the issuer's
// ID, a colon, and the other key's fingerprint. It is not JSON, so it cannot be taken for a payload.
func EndorsementText(issuerID, endorsed string) []byte {
	return []byte("mir-key-endorsement:1:" + issuerID + ":" + endorsed)
}

// ParseEndorsement parses an endorsement. It does not verify the signature. The error is an [*Error]
// with [InvalidSchema].
func ParseEndorsement(data []byte) (*Endorsement, error) {
	r, err := readStatement(data, &endorsementShape)
	if err != nil {
		return nil, err
	}
	e := &Endorsement{IssuerID: r.issuerID(), Endorsed: r.hash("endorsedKey"), KeyFingerprint: r.hash("keyFingerprint")}
	if refusal := decodeSig(r.text("sig"), &e.signed.signature); refusal != nil {
		r.keep(refusal)
	}
	if e.Endorsed == e.KeyFingerprint {
		r.fail("sign with another key that is already anchored", "a key cannot endorse itself")
	}
	if err := r.err(); err != nil {
		return nil, err
	}
	if err := e.signed.seal(e, r.root.Literal()); err != nil {
		return nil, err
	}
	return e, nil
}

// NewEndorsement makes the record from a signature of [EndorsementText] in its normal form
// ([ParseSignature]). It does not verify the signature. The error is an [*Error] with [InvalidSchema].
func NewEndorsement(issuerID, endorsed, keyFingerprint string, sig []byte) (*Endorsement, error) {
	e := &Endorsement{IssuerID: issuerID, Endorsed: endorsed, KeyFingerprint: keyFingerprint}
	return ParseEndorsement(encode(e, base64url.EncodeToString(sig)))
}

func (e *Endorsement) write(w *memberWriter) {
	w.text("endorsedKey", e.Endorsed)
	w.text("issuerId", e.IssuerID)
	w.text("keyFingerprint", e.KeyFingerprint)
	w.number("mirEndorsement", 1)
	w.signature()
}

// Kind returns [KindEndorsement].
func (e *Endorsement) Kind() Kind { return KindEndorsement }

// Raw returns the document.
func (e *Endorsement) Raw() []byte { return e.signed.Raw() }

// RecordHash returns the SHA-256 of the document.
func (e *Endorsement) RecordHash() [32]byte { return e.signed.RecordHash() }

// Terms returns the issuer's ID, and the [EndorserTerm] of the key that signed.
func (e *Endorsement) Terms() []string {
	return []string{e.IssuerID, EndorserTerm(e.IssuerID, e.KeyFingerprint)}
}

// EndorserTerm returns the term that finds the endorsements which one key of an issuer has signed.
func EndorserTerm(issuerID, fingerprint string) string { return issuerID + ":" + fingerprint }

// SignedBy reports whether the endorsement has this key's signature.
func (e *Endorsement) SignedBy(key *IssuerKey) bool {
	return key.Fingerprint == e.KeyFingerprint && key.Verify(EndorsementText(e.IssuerID, e.Endorsed), e.signed.Signature())
}
