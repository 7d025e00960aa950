package protocol

import (
	"slices"
	"strings"
	"time"

	"mirnode/internal/base/lazyregexp"
)

// KindAttachment is the kind of an [Attachment].
const KindAttachment Kind = "attachment"

const (
	// maxAttachedBytes bounds an attachment's data.
	maxAttachedBytes = 2 << 10
	// maxAttachmentBytes bounds the record, and its payload.
	maxAttachmentBytes = 4 << 10
)

var attachmentName = lazyregexp.New(`^[a-z][a-z0-9.-]{0,31}$`)

// AttachmentPayload is named data that an issuer adds to one of its assertions, such as the keypoints of
// a picture. A node keeps and ignores the names that it does not know, so a new name needs no upgrade.
type AttachmentPayload struct {
	AssertionID string // in lower case
	// AssertionType repeats the assertion's type, so that a node can find the attachments of denials
	// without reading those of a whole archive.
	AssertionType AssertionType
	IssuerID      string
	Time          time.Time // when it was signed: UTC, in whole milliseconds
	Name          string    // a lower-case letter, and then up to 31 of those, digits, dots and hyphens
	Data          []byte    // 1 to 2,048 bytes
}

var attachmentPayloadShape = shape{
	what: "an attachment's payload", version: "version", bytes: maxAttachmentBytes,
	required: []string{"version", "assertionId", "assertionType", "attachment", "data", "issuerId", "timestamp"},
}

// ParseAttachmentPayload parses the payload of an attachment, in any layout. The error is an [*Error]
// with [InvalidSchema].
func ParseAttachmentPayload(data []byte) (*AttachmentPayload, error) {
	r, err := readStatement(data, &attachmentPayloadShape)
	if err != nil {
		return nil, err
	}
	p := new(AttachmentPayload)
	p.read(r)
	if err := r.err(); err != nil {
		return nil, err
	}
	return p, nil
}

func (p *AttachmentPayload) read(r *memberReader) {
	*p = AttachmentPayload{
		AssertionID: r.assertionID("assertionId"), AssertionType: AssertionType(r.text("assertionType")),
		IssuerID: r.issuerID(), Time: r.moment("timestamp"), Name: r.text("attachment"),
	}
	if !slices.Contains(assertionTypes[:], p.AssertionType) {
		r.fail("", "assertionType is not a type of assertion")
	}
	if !attachmentName.MatchString(p.Name) {
		r.fail("", "attachment is not a name of up to 32 lower-case letters, digits, dots and hyphens")
	}
	data, err := base64url.DecodeString(r.text("data"))
	if err != nil || len(data) == 0 || len(data) > maxAttachedBytes {
		r.fail("", "data is not 1 to %d bytes in base64url without padding", maxAttachedBytes)
	}
	p.Data = data
}

// AssertionHash returns the hash in AssertionID, or zeros if that is not an assertion's ID.
func (p *AttachmentPayload) AssertionHash() [32]byte {
	hash, _ := ParseAssertionID(p.AssertionID)
	return hash
}

// Encode returns the payload in canonical form: the bytes to sign.
func (p *AttachmentPayload) Encode() []byte { return encode(p, "") }

func (p *AttachmentPayload) write(w *memberWriter) {
	w.text("assertionId", p.AssertionID)
	w.text("assertionType", string(p.AssertionType))
	w.text("attachment", p.Name)
	w.text("data", base64url.EncodeToString(p.Data))
	w.text("issuerId", p.IssuerID)
	w.time("timestamp", p.Time)
	w.number("version", 1)
}

// Attachment is a signed [AttachmentPayload]. It is a [Declaration] that only the issuer's home logs.
// It has exactly one encoding, and must not be changed.
type Attachment struct {
	AttachmentPayload
	issuerSigned
}

var attachmentShape = shape{
	what: "an attachment", version: "mirAttachment",
	required: []string{"mirAttachment", "payload", "keyFingerprint", "sig"}, bytes: maxAttachmentBytes,
}

// ParseAttachment parses an attachment. It verifies neither the signature nor the format of the data.
// The error is an [*Error] with [InvalidSchema].
func ParseAttachment(data []byte) (*Attachment, error) {
	a := new(Attachment)
	p := &a.AttachmentPayload
	if err := a.parseSigned(data, a, &attachmentShape, p, &attachmentPayloadShape, p.read); err != nil {
		return nil, err
	}
	return a, nil
}

// NewAttachment makes the record, as [NewRevocation] does. The payload must be in canonical form.
func NewAttachment(signed []byte, keyFingerprint string, sig []byte) (*Attachment, error) {
	a := &Attachment{issuerSigned: issuerSigned{text: string(signed), KeyFingerprint: keyFingerprint}}
	return ParseAttachment(encode(a, base64url.EncodeToString(sig)))
}

func (a *Attachment) write(w *memberWriter) {
	w.text("keyFingerprint", a.KeyFingerprint)
	w.number("mirAttachment", 1)
	w.text("payload", a.text)
	w.signature()
}

// Kind returns [KindAttachment].
func (a *Attachment) Kind() Kind { return KindAttachment }

// Terms returns the ID of the assertion, and the name with the assertion's type, as in
// "keypoints:not_issued_by".
func (a *Attachment) Terms() []string {
	return []string{a.AssertionID, a.Name + ":" + strings.ToLower(string(a.AssertionType))}
}
