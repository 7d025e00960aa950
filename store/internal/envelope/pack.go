package envelope

import (
	"bytes"
	"encoding/base64"
	"encoding/binary"
	"encoding/hex"
	"slices"

	"mirnode/protocol"
)

// member is one of the six members that every claim has as a string. The numbers are stored.
type member byte

const (
	memberType member = iota
	memberDomain
	memberSubject
	memberTimestamp
	memberFingerprint
	memberSig
	members
)

var memberNames = [members]string{"type", "domain", "subject", "timestamp", "keyFingerprint", "sig"}

// The parts of a piece's first byte, and the lengths of the binary values.
const (
	memberMask   = 0b111
	leadInShift  = 3
	pieceHasText = 1 << 7

	hashBytes = 32
	sigBytes  = 64
	sigDigits = 86
)

// leadIns are the usual texts before a value, by the first byte of its piece without pieceHasText. A
// text that is the end of another one comes after it. Their order is stored, so add only at the end.
var leadIns = func() (texts [pieceHasText]string) {
	const compact, spaced = `":"`, `": "`
	for i, around := range [...][2]string{
		{`{"mir":1,"`, compact}, {`","mir":1,"`, compact}, {`","`, compact}, {`,"`, compact}, {`{"`, compact},
		{`{"mir": 1, "`, spaced}, {`", "`, spaced}, {`"`, spaced},
	} {
		for m, name := range memberNames {
			texts[(i+1)<<leadInShift|m] = around[0] + name + around[1]
		}
	}
	return texts
}()

// packedTypes are the types that have a number, which is the index plus one. The numbers are stored,
// so this list does not follow the protocol's.
var packedTypes = []string{
	"mir.transaction.initiated", "mir.transaction.completed", "mir.transaction.fulfilled",
	"mir.transaction.cancelled", "mir.transaction.refunded", "mir.transaction.disputed",
	"mir.transaction.chargeback", "mir.account.created", "mir.account.updated", "mir.account.verified",
	"mir.account.suspended", "mir.account.closed", "mir.message.sent", "mir.message.received",
	"mir.response.provided",
}

// maxGrowth is more than the number of bytes by which a document is longer than its packed form.
const maxGrowth = 256

// appendPacked appends the packed form of a claim's document. It reports false, and appends nothing,
// unless unpacking gives exactly the document and the claim's values.
func appendPacked(b, document []byte, c *protocol.Claim) (_ []byte, ok bool) {
	texts := [members]string{c.Type, c.Domain, c.Subject, c.Timestamp, c.KeyFingerprint, c.Sig}
	packed, ok := pack(b, document, texts)
	if !ok {
		return b, false
	}
	var buffer [1 << 10]byte // enough for most claims
	var spans [members]span
	unpacked, ok := unpack(buffer[:0], packed[len(b):], &spans)
	if !ok || !bytes.Equal(unpacked, document) {
		return b, false
	}
	for m, text := range texts {
		if string(spans[m].in(unpacked)) != text {
			return b, false
		}
	}
	return packed, true
}

// pack appends a piece for the first string in the document that equals each of the texts, and then
// the rest of the document. It fails if a text does not occur, as happens when it has escapes.
func pack(b, document []byte, texts [members]string) (_ []byte, ok bool) {
	at := 0
	for left := len(texts); left > 0; {
		quote := bytes.IndexByte(document[at:], '"')
		if quote < 0 {
			return nil, false
		}
		at += quote + 1
		m := stringAt(document[at:], &texts)
		if m == members {
			continue
		}
		end := at + len(texts[m])
		if b, ok = appendValue(appendLeadIn(b, m, document[:at]), m, document[at:end]); !ok {
			return nil, false
		}
		document, at = document[end:], 1 // its closing quotation mark opens no string
		texts[m] = ""
		left--
	}
	return append(b, document...), true
}

// stringAt returns the member whose text, followed by a quotation mark, begins rest. It returns
// members if there is none, and ignores empty texts.
func stringAt(rest []byte, texts *[members]string) member {
	for m, text := range texts {
		if n := len(text); n > 0 && n < len(rest) && rest[n] == '"' && string(rest[:n]) == text {
			return member(m)
		}
	}
	return members
}

// appendLeadIn appends the first byte of a piece, and what its lead-in leaves of the text before the value.
func appendLeadIn(b []byte, m member, before []byte) []byte {
	first := byte(m)
	for code := first + 1<<leadInShift; code < pieceHasText && leadIns[code] != ""; code += 1 << leadInShift {
		if n := len(before) - len(leadIns[code]); n >= 0 && string(before[n:]) == leadIns[code] {
			first, before = code, before[:n]
			break
		}
	}
	if len(before) == 0 {
		return append(b, first)
	}
	return appendCounted(append(b, first|pieceHasText), before)
}

func appendValue(b []byte, m member, value []byte) (_ []byte, ok bool) {
	var err error
	switch m {
	case memberSubject, memberFingerprint:
		b, err = hex.AppendDecode(b, value)
		return b, err == nil && len(value) == 2*hashBytes
	case memberSig:
		b, err = base64.RawURLEncoding.AppendDecode(b, value)
		return b, err == nil && len(value) == sigDigits
	case memberType:
		number := slices.IndexFunc(packedTypes, func(known string) bool { return known == string(value) }) + 1
		if b = append(b, byte(number)); number > 0 {
			return b, true
		}
	}
	return appendCounted(b, value), true
}

// appendCounted appends a text after its length.
func appendCounted(b, text []byte) []byte {
	return append(binary.AppendUvarint(b, uint64(len(text))), text...)
}

// Repack returns the sealed envelope that [Encode] would make today of a claim that is stored as
// text. It returns nil if there is nothing to change, and for a damaged envelope, which must not get
// a new checksum.
func Repack(seq uint64, envelope []byte) []byte {
	if len(envelope) < FixedBytes || envelope[stateOffset]&(statePacked|stateErased) != 0 {
		return nil
	}
	r, err := Decode(seq, envelope, false)
	if err != nil || r.Kind != protocol.KindClaim {
		return nil
	}
	claim, err := protocol.ParseClaim(r.Raw)
	if err != nil {
		return nil
	}
	header := len(envelope) - len(r.Raw)
	if envelope[stateOffset]&stateNoLocators == 0 {
		header -= locatorBytes
	}
	b, ok := appendPacked(append(make([]byte, 0, len(envelope)), envelope[:header]...), r.Raw, claim)
	if !ok {
		return nil
	}
	b[stateOffset] = b[stateOffset]&^stateNoLocators | statePacked
	Seal(seq, b)
	return b
}
