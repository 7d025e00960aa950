package protocol

import (
	"bytes"
	"strings"
)

// parsePlainClaim is a short path for the claims that most signers write: without white space or
// escapes, and with flat metadata in canonical form. It returns exactly what parseAnyClaim would, or
// nil. It never refuses a document, so that only the full parser decides what is invalid.
func parsePlainClaim(data []byte) *Claim {
	if len(data) > MaxClaimBytes {
		return nil
	}
	values, ok := plainMembers(string(data))
	if !ok {
		return nil
	}
	c := &Claim{
		Type: values[memberType], Domain: values[memberDomain], Subject: values[memberSubject],
		Timestamp: values[memberTimestamp], KeyFingerprint: values[memberKeyFingerprint], Sig: values[memberSig],
	}
	// These checks also fail for a missing member, an escape, and any byte that JSON forbids in a string.
	if values[memberMir] == "" || c.check() != nil || c.checkSig() != nil {
		return nil
	}
	text := c.appendPrefix(make([]byte, 0, len(data)-sigChars))
	if metadata := values[memberMetadata]; metadata != "" {
		text = append(append(text, `,"metadata":`...), metadata...)
		c.metadata = text[len(text)-len(metadata) : len(text) : len(text)]
	}
	c.text, c.sigOffset = c.appendSuffix(text)
	c.raw = bytes.Clone(data)
	return c
}

// plainMembers splits a document into the values of a claim's members, with strings unquoted. A
// missing member has the value "". It does not look at what the strings contain.
func plainMembers(document string) (values [memberCount]string, ok bool) {
	rest, more := strings.CutPrefix(document, "{")
	for ; more; rest, more = strings.CutPrefix(rest, ",") {
		var name, value string
		name, rest = cutName(rest)
		member := memberIndex(name)
		if member < 0 || values[member] != "" {
			return values, false
		}
		switch member {
		case memberMir:
			if strings.HasPrefix(rest, "1") {
				value, rest = rest[:1], rest[1:]
			}
		case memberMetadata:
			length := plainMetadataLength(rest)
			value, rest = rest[:length], rest[length:]
		default:
			value, rest, _ = cutQuoted(rest)
		}
		if value == "" {
			return values, false
		}
		values[member] = value
		if rest == "}" {
			return values, true
		}
	}
	return values, false
}

// plainMetadataLength returns the length of the object at the start of text, if its members are plain
// strings and integers and it is the same in both canonical forms. Otherwise it returns 0.
func plainMetadataLength(text string) int {
	text = text[:min(len(text), MaxMetadataBytes)]
	rest, more := strings.CutPrefix(text, "{")
	for previous := ""; more; rest, more = strings.CutPrefix(rest, ",") {
		var name string
		name, rest = cutName(rest)
		if name <= previous || !printable(name) || !sortsAlike(name) {
			return 0
		}
		previous = name
		if value, after, quoted := cutQuoted(rest); quoted && printable(value) {
			rest = after
		} else {
			after = strings.TrimLeft(rest, "0123456789")
			number := rest[:len(rest)-len(after)]
			if number == "" || number[0] == '0' && number != "0" || !plainInteger(number) {
				return 0
			}
			rest = after
		}
		if strings.HasPrefix(rest, "}") {
			return len(text) - len(rest) + 1
		}
	}
	return 0
}

// cutName cuts a member's name and its colon off the start of text. The name is "" if there is none.
func cutName(text string) (name, rest string) {
	name, rest, _ = cutQuoted(text)
	rest, ok := strings.CutPrefix(rest, ":")
	if !ok {
		return "", ""
	}
	return name, rest
}

// cutQuoted cuts off what lies between the quote at the start of text and the next quote.
func cutQuoted(text string) (inner, rest string, ok bool) {
	if text, ok = strings.CutPrefix(text, `"`); ok {
		if end := strings.IndexByte(text, '"'); end >= 0 {
			return text[:end], text[end+1:], true
		}
	}
	return "", "", false
}

// printable reports whether text is printable ASCII without a backslash.
func printable(text string) bool {
	for i := range len(text) {
		if text[i] < ' ' || text[i] > '~' || text[i] == '\\' {
			return false
		}
	}
	return true
}
