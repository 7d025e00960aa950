package protocol

import (
	"encoding/hex"
	"time"

	"mirnode/iscc"
)

// MaxContentCodeBytes bounds a content code's record, without the white space around it.
const MaxContentCodeBytes = 2 << 10

// ContentCodePayload is what an issuer signs to say what an artifact looks like. Nobody can check that without the
// file. It must not be changed.
type ContentCodePayload struct {
	Artifact  [32]byte
	Code      iscc.Code // of iscc.MaxBits
	IssuerID  string
	Timestamp string    // RFC 3339, as received, at most 64 characters
	Time      time.Time // the Timestamp in UTC
}

var contentCodePayloadShape = shape{
	what: "a content code's payload", version: "version",
	required: []string{"version", "artifactHash", "algorithm", "value", "issuerId", "timestamp"},
	bytes:    MaxContentCodeBytes, depth: payloadLimits.Depth, values: payloadLimits.Values,
}

// ParseContentCodePayload parses it by the rules of [ParsePayload]. The error is an [*Error] with [InvalidSchema].
func ParseContentCodePayload(signed []byte) (*ContentCodePayload, error) {
	r, err := readPayload(signed, &contentCodePayloadShape)
	if err != nil {
		return nil, err
	}
	p := &ContentCodePayload{IssuerID: r.issuerID()}
	p.Timestamp, p.Time = r.timestamp("timestamp")
	if !decodeHash(r.plain("artifactHash"), &p.Artifact) {
		r.fail("hash the file's bytes with SHA-256", "artifactHash is not 64 hex digits")
	}
	if algorithm := r.plain("algorithm"); algorithm != iscc.Algorithm {
		r.fail("it is "+iscc.Algorithm, "algorithm %s is not known", quote(algorithm))
	}
	value := r.plain("value")
	if p.Code, err = iscc.Parse(value); err != nil || p.Code.Bits != iscc.MaxBits || p.Code.String() != value {
		r.fail("`mir code FILE` prints one", "value is no Image-Code or Video-Code of 256 bits, in upper case")
	}
	if err := r.err(); err != nil {
		return nil, err
	}
	return p, nil
}

// Encode returns the payload in canonical form: the bytes to sign. It writes Timestamp, not Time.
func (p *ContentCodePayload) Encode() []byte { return encode(p, "") }

func (p *ContentCodePayload) write(w *memberWriter) {
	w.text("algorithm", iscc.Algorithm)
	w.text("artifactHash", hex.EncodeToString(p.Artifact[:]))
	w.text("issuerId", p.IssuerID)
	w.text("timestamp", p.Timestamp)
	w.text("value", p.Code.String())
	w.number("version", 1)
}

// ContentCode is a signed ContentCodePayload. Of an issuer's codes for one artifact, that with the latest Time counts.
// It has exactly one encoding. It must not be changed.
type ContentCode struct {
	ContentCodePayload
	issuerSigned
}

var contentCodeShape = shape{
	what: "a content code", version: "mirContentCode",
	required: []string{"mirContentCode", "payload", "keyFingerprint", "sig"}, bytes: MaxContentCodeBytes,
}

// ParseContentCode parses a content code's record. It does not verify the signature. The error is an [*Error] with
// [InvalidSchema].
func ParseContentCode(data []byte) (*ContentCode, error) {
	r, err := readStatement(data, &contentCodeShape)
	if err != nil {
		return nil, err
	}
	c := &ContentCode{issuerSigned: r.issuerSigned()}
	if err := r.err(); err != nil {
		return nil, err
	}
	payload, err := ParseContentCodePayload(c.Signed)
	if err != nil {
		return nil, err
	}
	c.ContentCodePayload = *payload
	if err := c.seal(c, r.root.Literal()); err != nil {
		return nil, err
	}
	return c, nil
}

// NewContentCode makes the record, as [NewRevocation] does.
func NewContentCode(signed []byte, keyFingerprint string, sig []byte) (*ContentCode, error) {
	c := &ContentCode{issuerSigned: issuerSigned{text: string(signed), KeyFingerprint: keyFingerprint}}
	return ParseContentCode(encode(c, base64url.EncodeToString(sig)))
}

func (c *ContentCode) write(w *memberWriter) {
	w.text("keyFingerprint", c.KeyFingerprint)
	w.number("mirContentCode", 1)
	w.text("payload", c.text)
	w.signature()
}

// Kind returns [KindContentCode].
func (c *ContentCode) Kind() Kind { return KindContentCode }
