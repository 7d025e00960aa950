package assertions

import (
	"encoding/hex"
)

// Answers are built without encoding/json: stored JSON is copied, and a look-up decodes and encodes
// only what it must.

// timeFormat is the format of times in answers and messages, in UTC.
const timeFormat = "2006-01-02T15:04:05.000Z"

// appendID writes an assertion's ID as a JSON string.
func appendID(b []byte, id [32]byte) []byte {
	b = append(b, `"assertion_`...)
	b = hex.AppendEncode(b, id[:])
	return append(b, '"')
}

// memberOf returns a member's literal in a canonical object (docs/spec/protocol.md), or nil. It relies
// on that form: no white space, sorted names without escapes, and, before the member, only strings
// and numbers as values.
func memberOf(object []byte, name string) []byte {
	for at := 1; at < len(object) && object[at] == '"'; at++ {
		nameEnd := stringEnd(object, at)
		valueEnd := nameEnd + 1 // past the colon
		if valueEnd >= len(object) {
			return nil // truncated, so not from a parser
		}
		found := string(object[at+1:nameEnd-1]) == name
		valueAt := valueEnd
		if object[valueAt] == '"' {
			valueEnd = stringEnd(object, valueAt)
		} else {
			for valueEnd < len(object) && object[valueEnd] != ',' && object[valueEnd] != '}' {
				valueEnd++
			}
		}
		if found {
			return object[valueAt:valueEnd]
		}
		at = valueEnd
	}
	return nil
}

// stringEnd returns the position after the string that starts at a position.
func stringEnd(b []byte, at int) int {
	for at++; at < len(b); at++ {
		switch b[at] {
		case '\\':
			at++
		case '"':
			return at + 1
		}
	}
	return len(b)
}
