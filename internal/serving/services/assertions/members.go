package assertions

import (
	"bytes"
	"strconv"

	"mirnode/protocol"
)

// This file reads the optional members of a stored assertion's payload. The record was parsed and
// checked before it was stored, so the usual payload is only taken apart here.

// optionalMembers returns a payload that has at least the optional members of the record's.
func optionalMembers(record []byte) (protocol.AssertionPayload, error) {
	var p protocol.AssertionPayload
	if readPlainMembers(record, &p) {
		return p, nil
	}
	parsed, err := protocol.ParseAssertion(record)
	if err != nil {
		return protocol.AssertionPayload{}, err
	}
	return parsed.Payload, nil
}

// readPlainMembers reports false for a payload with white space or escapes, a size that is not
// written in digits, or the ID of another assertion. Only the parser knows what those stand for.
func readPlainMembers(record []byte, p *protocol.AssertionPayload) bool {
	// A record is canonical, so a quotation mark inside a string always has a backslash before it.
	_, rest, more := bytes.Cut(record, []byte(`"payload":"{`))
	for more {
		var name, value []byte
		name, value, rest = cutPlainMember(rest)
		switch string(name) {
		case "version", "artifactHash", "type", "issuerId", "timestamp":
		case "context":
			p.Context = string(value)
		case "scope":
			p.Scope = string(value)
		case "artifactMimeType":
			p.MimeType = string(value)
		case "artifactByteSize":
			size, err := strconv.ParseUint(string(value), 10, 64)
			if err != nil {
				return false
			}
			p.ByteSize = &size
		default:
			return false
		}
		rest, more = bytes.CutPrefix(rest, []byte(","))
	}
	return bytes.HasPrefix(rest, []byte(`}"`))
}

// cutPlainMember cuts a member off the text of a payload, as the record quotes it. The value is a
// string without its quotes, or the first digits of a number. The name is nil unless it is plain.
func cutPlainMember(text []byte) (name, value, rest []byte) {
	name, rest, plain := cutPlainString(text)
	if !plain || !bytes.HasPrefix(rest, []byte(":")) {
		return nil, nil, nil
	}
	text = rest[1:]
	if value, rest, plain = cutPlainString(text); plain {
		return name, value, rest
	}
	digits := 0
	for digits < len(text) && '0' <= text[digits] && text[digits] <= '9' {
		digits++
	}
	return name, text[:digits], text[digits:]
}

// cutPlainString cuts a string without escapes off the text of a payload, as the record quotes it.
func cutPlainString(text []byte) (inner, rest []byte, plain bool) {
	const quote = `\"`
	if len(text) < len(quote) || string(text[:len(quote)]) != quote {
		return nil, nil, false
	}
	text = text[len(quote):]
	end := bytes.IndexByte(text, '\\')
	if end < 0 || end+1 == len(text) || text[end+1] != '"' {
		return nil, nil, false
	}
	return text[:end], text[end+len(quote):], true
}
