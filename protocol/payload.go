package protocol

import (
	"crypto/sha256"
	"fmt"
	"strconv"
	"time"

	"mirnode/internal/base/strictjson"
)

// payloadLimits bound a payload, which has up to eleven members, or six and a list of frames. The
// depth also lets the error for a nested value name its member.
var payloadLimits = strictjson.Limits{Depth: 2, Values: 32 + MaxFrames}

// CanonicalPayload returns the canonical form (docs/spec/protocol.md, Canonical form) of an assertion's
// or revocation's payload: the bytes to sign if the payload is sent as a JSON object. It does not
// check the members. The error is an [*Error] with [InvalidSchema] or [CanonicalizationError].
func CanonicalPayload(b []byte) ([]byte, error) {
	if len(b) > MaxPayloadBytes {
		return nil, payloadTooLong(len(b))
	}
	root, err := strictjson.Parse(b, payloadLimits)
	if err != nil {
		return nil, notJSON("a payload", err)
	}
	if root.Kind() != strictjson.Object {
		return nil, refuse(InvalidSchema, "", "a payload must be one JSON object, but this is %v", root.Kind())
	}
	return canonicalOf(root)
}

// canonicalOf returns the canonical form of a payload. The limit on its length is that of the
// payload as received.
func canonicalOf(root strictjson.Value) ([]byte, error) {
	w := writer{
		out: make([]byte, 0, len(root.Literal())), path: path{root: "payload"},
		// never reached: the writer omits values once it is past its limit
		limit: MaxPayloadBytes + payloadLimits.Values*maxPoint,
	}
	w.value(root)
	if w.fault != nil {
		return nil, w.fault
	}
	if len(w.out) > MaxPayloadBytes { // a number can grow without its exponent
		return nil, payloadTooLong(len(w.out))
	}
	return w.out, nil
}

func payloadTooLong(n int) *Error {
	return refuse(InvalidSchema, "", "a payload can have at most %d bytes, but this one has %d", MaxPayloadBytes, n)
}

// readPayload parses signed bytes. The limit includes the white space around them, which is signed
// too.
func readPayload(signed []byte, s *shape) (*memberReader, error) {
	if len(signed) > MaxPayloadBytes {
		return nil, payloadTooLong(len(signed))
	}
	return readStatement(signed, s)
}

// idHash returns the hash in the payload's ID, that of the canonical form, or the first fault.
func (r *memberReader) idHash() ([32]byte, error) {
	if err := r.err(); err != nil {
		return [32]byte{}, err
	}
	form, err := canonicalOf(r.root)
	return sha256.Sum256(form), err
}

// plain reads a string without escapes.
func (r *memberReader) plain(name string) string {
	s := r.text(name)
	if v, _ := r.root.Lookup(name); len(v.Literal()) != len(s)+2 {
		r.fail("", "%s has escapes, which are not allowed here", name)
	}
	return s
}

func (r *memberReader) issuerID() string {
	const name = "issuerId"
	s := r.plain(name)
	if !IsIssuerID(s) {
		r.fail("an issuer's ID is issuer_ and 32 lower-case hex digits", "%s %s is not an issuer ID", name, quote(s))
	}
	return s
}

// assertionID reads an ID that may be absent, and returns it in lower case.
func (r *memberReader) assertionID(name string) string {
	if !r.has(name) {
		return ""
	}
	hash, err := ParseAssertionID(r.text(name))
	if err != nil {
		r.fail("an assertion's ID is assertion_ and 64 hex digits", "%s is not an assertion ID", name)
	}
	return AssertionID(hash)
}

func (r *memberReader) timestamp(name string) (string, time.Time) {
	s := r.plain(name)
	t, ok := parseTimestamp(s)
	if !ok || len(s) > maxTimestampChars {
		r.fail("write it like 2026-11-22T07:00:00.000Z (RFC 3339)", "%s %s is not a date and time with a time zone",
			name, quote(s))
	}
	return s, t
}

// boundedText reads a text of up to MaxContext characters that may be absent.
func (r *memberReader) boundedText(name string) string {
	if !r.has(name) {
		return ""
	}
	s := r.text(name)
	if !validText(s, MaxContext) {
		hint := fmt.Sprintf("write at most %d characters, without control characters except line breaks and tabs, "+
			"and without characters that change the direction of text (bidirectional controls, joiners outside "+
			"words), and sign again", MaxContext)
		if s == "" {
			hint = "leave empty members out, and sign again"
		}
		r.fail(hint,
			"%s must be 1 to %d characters long, without control characters or characters that change the "+
				"direction of text",
			name, MaxContext)
	}
	return s
}

func (r *memberReader) mediaType(name string) string {
	if !r.has(name) {
		return ""
	}
	s := r.text(name)
	if !validMediaType(s) {
		r.fail("write a media type like image/jpeg, without parameters", "%s is not a media type", name)
	}
	return s
}

// size reads a number of bytes that may be absent, in any JSON form of the number.
func (r *memberReader) size(name string) *uint64 {
	v, ok := r.root.Lookup(name)
	if !ok {
		return nil
	}
	n, ok := wholeNumber(v)
	if !ok {
		r.fail("", "%s is not an integer from 0 to %d", name, MaxArtifactBytes)
	}
	return &n
}

func wholeNumber(v strictjson.Value) (uint64, bool) {
	if v.Kind() != strictjson.Number {
		return 0, false
	}
	n := parseNumber(v.Literal())
	if n.negative || !n.isInteger() || n.point > len("9007199254740991") {
		return 0, false
	}
	size, err := strconv.ParseUint(string(n.appendDecimal(nil)), 10, 64)
	return size, err == nil && size <= MaxArtifactBytes
}
