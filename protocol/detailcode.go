package protocol

import "time"

// KindDetailCode is the kind of a [DetailCode].
const KindDetailCode Kind = "detail-code"

const (
	// maxDetailBytes bounds the code itself.
	maxDetailBytes = 1506
	// maxDetailRecordBytes bounds the record, and its payload.
	maxDetailRecordBytes = 3 << 10
)

// DetailCodePayload is what an issuer signs so that readers can see where a copy differs from the
// picture of an assertion. The code amounts to a rough thumbnail of that picture.
type DetailCodePayload struct {
	AssertionID string // in lower case
	IssuerID    string
	Time        time.Time // when it was signed: UTC, in whole milliseconds
	Code        []byte    // 1 to 1,506 bytes; docs/spec/protocol.md has their format
}

var detailCodePayloadShape = shape{
	what: "a detail code's payload", version: "version",
	required: []string{"version", "assertionId", "detail", "issuerId", "timestamp"}, bytes: maxDetailRecordBytes,
}

// ParseDetailCodePayload parses the payload of a detail code, in any layout. The error is an [*Error]
// with [InvalidSchema].
func ParseDetailCodePayload(data []byte) (*DetailCodePayload, error) {
	r, err := readStatement(data, &detailCodePayloadShape)
	if err != nil {
		return nil, err
	}
	p := new(DetailCodePayload)
	p.read(r)
	if err := r.err(); err != nil {
		return nil, err
	}
	return p, nil
}

func (p *DetailCodePayload) read(r *memberReader) {
	p.AssertionID, p.IssuerID, p.Time = r.assertionID("assertionId"), r.issuerID(), r.moment("timestamp")
	code, err := base64url.DecodeString(r.text("detail"))
	if err != nil || len(code) == 0 || len(code) > maxDetailBytes {
		r.fail("", "detail is not 1 to %d bytes in base64url without padding", maxDetailBytes)
	}
	p.Code = code
}

// AssertionHash returns the hash in AssertionID, or zeros if that is not an assertion's ID.
func (p *DetailCodePayload) AssertionHash() [32]byte {
	hash, _ := ParseAssertionID(p.AssertionID)
	return hash
}

// Encode returns the payload in canonical form: the bytes to sign.
func (p *DetailCodePayload) Encode() []byte { return encode(p, "") }

func (p *DetailCodePayload) write(w *memberWriter) {
	w.text("assertionId", p.AssertionID)
	w.text("detail", base64url.EncodeToString(p.Code))
	w.text("issuerId", p.IssuerID)
	w.time("timestamp", p.Time)
	w.number("version", 1)
}

// DetailCode is a signed [DetailCodePayload]. It is a [Declaration] that only the issuer's home logs.
// It has exactly one encoding, and must not be changed.
type DetailCode struct {
	DetailCodePayload
	issuerSigned
}

var detailCodeShape = shape{
	what: "a detail code", version: "mirDetailCode",
	required: []string{"mirDetailCode", "payload", "keyFingerprint", "sig"}, bytes: maxDetailRecordBytes,
}

// ParseDetailCode parses a detail code. It verifies neither the signature nor the format of the code
// itself. The error is an [*Error] with [InvalidSchema].
func ParseDetailCode(data []byte) (*DetailCode, error) {
	d := new(DetailCode)
	p := &d.DetailCodePayload
	if err := d.parseSigned(data, d, &detailCodeShape, p, &detailCodePayloadShape, p.read); err != nil {
		return nil, err
	}
	return d, nil
}

// NewDetailCode makes the record, as [NewRevocation] does. The payload must be in canonical form.
func NewDetailCode(signed []byte, keyFingerprint string, sig []byte) (*DetailCode, error) {
	d := &DetailCode{issuerSigned: issuerSigned{text: string(signed), KeyFingerprint: keyFingerprint}}
	return ParseDetailCode(encode(d, base64url.EncodeToString(sig)))
}

func (d *DetailCode) write(w *memberWriter) {
	w.text("keyFingerprint", d.KeyFingerprint)
	w.number("mirDetailCode", 1)
	w.text("payload", d.text)
	w.signature()
}

// Kind returns [KindDetailCode].
func (d *DetailCode) Kind() Kind { return KindDetailCode }

// Terms returns the ID of the assertion.
func (d *DetailCode) Terms() []string { return []string{d.AssertionID} }
