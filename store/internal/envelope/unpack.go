package envelope

import (
	"encoding/binary"
	"slices"

	"mirnode/protocol"
)

// span is where a member's value lies in a document.
type span struct{ from, to int }

func (s span) in(document []byte) []byte { return document[s.from:s.to] }

// decodePacked reads the body of a packed claim. Without copyRaw, the document goes into the memory
// that held the last one.
func (r *Decoded) decodePacked(packed []byte, copyRaw bool) error {
	var out []byte
	if !copyRaw {
		out = r.buffer[:0]
	}
	var spans [members]span
	raw, ok := unpack(out, packed, &spans)
	if !ok || r.Kind != protocol.KindClaim {
		return errEnvelope
	}
	if !copyRaw {
		r.buffer = raw
		r.signer = signerSpans{len(raw), spans[memberDomain], spans[memberFingerprint]}
	}
	r.Raw = slices.Clip(raw)
	r.Subject = spans[memberSubject].in(raw)
	r.Domain = spans[memberDomain].in(raw)
	r.Type = spans[memberType].in(raw)
	return nil
}

// unpack returns the document of a packed claim, in the memory of the empty slice out if that is
// large enough, and notes in spans where the values are. It reports false for bytes that are not a
// packed claim.
func unpack(out, packed []byte, spans *[members]span) (document []byte, ok bool) {
	if room := len(packed) + maxGrowth; cap(out) < room {
		out = make([]byte, 0, room)
	}
	var seen byte
	for range members {
		if len(packed) == 0 {
			return nil, false
		}
		first := packed[0]
		m := member(first & memberMask)
		if m >= members || seen&(1<<m) != 0 {
			return nil, false
		}
		seen |= 1 << m
		if packed = packed[1:]; first&pieceHasText != 0 {
			if out, packed, ok = unpackCounted(out, packed); !ok {
				return nil, false
			}
		}
		out = append(out, leadIns[first&^pieceHasText]...)
		spans[m].from = len(out)
		if out, packed, ok = unpackValue(out, packed, m); !ok {
			return nil, false
		}
		spans[m].to = len(out)
	}
	return append(out, packed...), true
}

// unpackValue appends the value with which packed begins, and returns the rest of packed.
func unpackValue(out, packed []byte, m member) (_, rest []byte, ok bool) {
	switch m {
	case memberSubject, memberFingerprint:
		if len(packed) < hashBytes {
			return nil, nil, false
		}
		return appendHash(out, (*[hashBytes]byte)(packed)), packed[hashBytes:], true
	case memberSig:
		if len(packed) < sigBytes {
			return nil, nil, false
		}
		return appendSig(out, (*[sigBytes]byte)(packed)), packed[sigBytes:], true
	case memberType:
		if len(packed) == 0 || int(packed[0]) > len(packedTypes) {
			return nil, nil, false
		}
		if number := packed[0]; number > 0 {
			return append(out, packedTypes[number-1]...), packed[1:], true
		}
		packed = packed[1:]
	}
	return unpackCounted(out, packed)
}

// unpackCounted appends the text that appendCounted wrote, and returns the rest of packed.
func unpackCounted(out, packed []byte) (_, rest []byte, ok bool) {
	length, n := binary.Uvarint(packed)
	if n <= 0 || length > uint64(len(packed)-n) {
		return nil, nil, false
	}
	packed = packed[n:]
	return append(out, packed[:length]...), packed[length:], true
}

// Every read of a claim encodes two hashes and a signature. These tables give two digits at a time,
// the first one in the low byte, which is faster than the standard library's encoders.
var (
	hexPairs    = [1 << 8]uint16(pairsOf("0123456789abcdef"))
	base64Pairs = [1 << 12]uint16(pairsOf("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_"))
)

func pairsOf(digits string) (pairs []uint16) {
	for _, first := range []byte(digits) {
		for _, second := range []byte(digits) {
			pairs = append(pairs, uint16(first)|uint16(second)<<8)
		}
	}
	return pairs
}

// appendHash appends a hash as hex digits in lower case.
func appendHash(out []byte, hash *[hashBytes]byte) []byte {
	for i := 0; i < hashBytes; i += 4 {
		out = appendPairs(out, hexPairs[hash[i]], hexPairs[hash[i+1]], hexPairs[hash[i+2]], hexPairs[hash[i+3]])
	}
	return out
}

// appendSig appends a signature in base64url without padding.
func appendSig(out []byte, sig *[sigBytes]byte) []byte {
	const mask = 1<<12 - 1
	for i := 0; i+8 <= sigBytes; i += 6 { // the first 60 bytes
		bits := binary.BigEndian.Uint64(sig[i:])
		out = appendPairs(out, base64Pairs[bits>>52], base64Pairs[bits>>40&mask], base64Pairs[bits>>28&mask],
			base64Pairs[bits>>16&mask])
	}
	bits := binary.BigEndian.Uint32(sig[sigBytes-4:])
	out = binary.LittleEndian.AppendUint16(out, base64Pairs[bits>>20])
	out = binary.LittleEndian.AppendUint16(out, base64Pairs[bits>>8&mask])
	return binary.LittleEndian.AppendUint16(out, base64Pairs[bits<<4&mask])
}

func appendPairs(out []byte, a, b, c, d uint16) []byte {
	return binary.LittleEndian.AppendUint64(out, uint64(a)|uint64(b)<<16|uint64(c)<<32|uint64(d)<<48)
}
