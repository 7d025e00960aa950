package protocol

import (
	"encoding/hex"
	"slices"
	"time"

	"mirnode/internal/base/strictjson"
	"mirnode/iscc"
)

const (
	// MaxContentCodeBytes bounds a content code's record, without the white space around it.
	MaxContentCodeBytes = 2 << 10
	// MaxFurtherCodesBytes bounds a record of further codes in the same way.
	MaxFurtherCodesBytes = 6 << 10
	// MaxCrops bounds the further codes of a picture.
	MaxCrops = 16
	// MaxFrames bounds the further codes of a video.
	MaxFrames = 64
)

// ContentCodePayload is what an issuer signs to say what an artifact looks like: either the code of
// the whole file, or further codes. Nobody can check them without the file. It must not be changed.
type ContentCodePayload struct {
	Artifact  [32]byte
	Code      iscc.Code     // of iscc.MaxBits; the zero value if Further is set
	Further   *FurtherCodes // nil for the code of the whole file
	IssuerID  string
	Timestamp string    // RFC 3339, as received, at most 64 characters
	Time      time.Time // the Timestamp in UTC
}

// FurtherCodes are the Image-Codes of parts of a file, with iscc.MaxBits. Exactly one list is set.
// Its codes are all different, and none is blank.
type FurtherCodes struct {
	Crops  []iscc.Code // of a picture, at most MaxCrops
	Frames []iscc.Code // of a video and in its order, at most MaxFrames
}

var contentCodePayloadShape = shape{
	what: "a content code's payload", version: "version",
	required: []string{"version", "artifactHash", "algorithm", "issuerId", "timestamp"},
	optional: []string{"value", "crops", "frames"},
	bytes:    MaxFurtherCodesBytes, depth: payloadLimits.Depth, values: payloadLimits.Values,
}

// ParseContentCodePayload parses the payload of a content code or of further codes, by the rules of
// [ParsePayload]. The error is an [*Error] with [InvalidSchema].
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
		r.fail("use "+iscc.Algorithm, "algorithm %s is not known", quote(algorithm))
	}
	switch {
	case r.root.Len() != len(contentCodePayloadShape.required)+1:
		r.fail("sign the code of the whole file and the further codes separately",
			"a content code's payload must have exactly one of the members value, crops and frames")
	case r.has("crops"):
		p.Further = &FurtherCodes{Crops: r.imageCodes("crops", MaxCrops)}
	case r.has("frames"):
		p.Further = &FurtherCodes{Frames: r.imageCodes("frames", MaxFrames)}
	default:
		var ok bool
		if p.Code, ok = canonicalCode(r.plain("value")); !ok {
			r.fail("`mir code FILE` prints one", "value is not an Image-Code or Video-Code of 256 bits, in upper case")
		}
	}
	if err := r.err(); err != nil {
		return nil, err
	}
	return p, nil
}

// canonicalCode reads a code of iscc.MaxBits that is written in its canonical form.
func canonicalCode(text string) (_ iscc.Code, ok bool) {
	code, err := iscc.Parse(text)
	return code, err == nil && code.Bits == iscc.MaxBits && code.String() == text
}

// imageCodes reads a list of [FurtherCodes].
func (r *memberReader) imageCodes(name string, most int) []iscc.Code {
	list, _ := r.root.Lookup(name)
	if list.Kind() != strictjson.Array || list.Len() == 0 || list.Len() > most {
		r.fail("", "%s is not a list of 1 to %d codes", name, most)
		return nil
	}
	codes := make([]iscc.Code, 0, list.Len())
	for i := range list.Len() {
		item := list.Element(i)
		code, ok := canonicalCode(item.Text())
		switch {
		case !ok || code.Medium != iscc.Image || len(item.Literal()) != len(item.Text())+2:
			r.fail("", "%s[%d] is not an Image-Code of 256 bits, in upper case and without escapes", name, i)
		case code.Blank():
			r.fail("leave it out, because it would match nothing", "%s[%d] is the code of a blank picture", name, i)
		case slices.Contains(codes, code):
			r.fail("list each code once", "%s[%d] repeats an earlier code", name, i)
		}
		codes = append(codes, code)
	}
	return codes
}

// Codes returns all codes of the payload. The caller must not change them.
func (p *ContentCodePayload) Codes() []iscc.Code {
	switch {
	case p.Further == nil:
		return []iscc.Code{p.Code}
	case len(p.Further.Frames) > 0:
		return p.Further.Frames
	}
	return p.Further.Crops
}

// Encode returns the payload in canonical form: the bytes to sign. It writes Timestamp, not Time.
func (p *ContentCodePayload) Encode() []byte { return encode(p, "") }

func (p *ContentCodePayload) write(w *memberWriter) {
	w.text("algorithm", iscc.Algorithm)
	w.text("artifactHash", hex.EncodeToString(p.Artifact[:]))
	if p.Further != nil && len(p.Further.Crops) > 0 {
		w.texts("crops", iscc.Strings(p.Further.Crops))
	}
	if p.Further != nil && len(p.Further.Frames) > 0 {
		w.texts("frames", iscc.Strings(p.Further.Frames))
	}
	w.text("issuerId", p.IssuerID)
	w.text("timestamp", p.Timestamp)
	if p.Further == nil {
		w.text("value", p.Code.String())
	}
	w.number("version", 1)
}

// ContentCode is a signed ContentCodePayload. Further codes are a kind of record of their own, so
// that older nodes skip them, but the same rules apply. Of an issuer's records of one kind for one
// artifact, that with the latest Time counts. It has exactly one encoding. It must not be changed.
type ContentCode struct {
	ContentCodePayload
	issuerSigned
}

var (
	contentCodeShape = shape{
		what: "a content code", version: "mirContentCode",
		required: []string{"mirContentCode", "payload", "keyFingerprint", "sig"}, bytes: MaxContentCodeBytes,
	}
	furtherCodesShape = shape{
		what: "a record of further codes", version: "mirFurtherCodes",
		required: []string{"mirFurtherCodes", "payload", "keyFingerprint", "sig"}, bytes: MaxFurtherCodesBytes,
	}
)

// ParseContentCode parses a record of [KindContentCode]. It does not verify the signature. The error
// is an [*Error] with [InvalidSchema].
func ParseContentCode(data []byte) (*ContentCode, error) { return parseCodes(data, &contentCodeShape) }

// ParseFurtherCodes is [ParseContentCode] for a record of [KindFurtherCodes].
func ParseFurtherCodes(data []byte) (*ContentCode, error) {
	return parseCodes(data, &furtherCodesShape)
}

func parseCodes(data []byte, s *shape) (*ContentCode, error) {
	r, err := readStatement(data, s)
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
	if c.shape() != s {
		return nil, refuse(InvalidSchema, "", "%s has the payload of %s", s.what, c.shape().what)
	}
	if err := c.seal(c, r.root.Literal()); err != nil {
		return nil, err
	}
	return c, nil
}

// NewContentCode makes the record, as [NewRevocation] does. Its kind follows from the payload.
func NewContentCode(signed []byte, keyFingerprint string, sig []byte) (*ContentCode, error) {
	payload, err := ParseContentCodePayload(signed)
	if err != nil {
		return nil, err
	}
	c := &ContentCode{*payload, issuerSigned{text: string(signed), KeyFingerprint: keyFingerprint}}
	return parseCodes(encode(c, base64url.EncodeToString(sig)), c.shape())
}

func (c *ContentCode) shape() *shape {
	if c.Further != nil {
		return &furtherCodesShape
	}
	return &contentCodeShape
}

func (c *ContentCode) write(w *memberWriter) {
	w.text("keyFingerprint", c.KeyFingerprint)
	w.number(c.shape().version, 1)
	w.text("payload", c.text)
	w.signature()
}

// Kind returns [KindContentCode] or [KindFurtherCodes].
func (c *ContentCode) Kind() Kind {
	if c.Further != nil {
		return KindFurtherCodes
	}
	return KindContentCode
}
