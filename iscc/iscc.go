// Package iscc has the content codes of ISO 24138 for images and videos, version 0. Files that look alike have codes
// that differ in few bits:
//
//	ISCC:EED4GQZQTY6J5DTHQ2DWCPDZHQOM6QZQTY6J5DTFZ2DWCPDZHQOMXDI
//
// is base32 of four half bytes (2 for a content code, the medium, the version, and the length as a number of 32 bits,
// less one) and the bits. A shorter code of a file is the beginning of the longer one. Nothing here does I/O: package
// media reads files. All functions are safe for concurrent use.
package iscc

import (
	"encoding/base32"
	"encoding/binary"
	"errors"
	"math/bits"
	"strings"

	"mirnode/internal/base/hamming"
)

// Algorithm is the name of these codes in C2PA's list of soft bindings.
const Algorithm = "io.iscc.v0"

// Medium is what a code was made of.
type Medium byte

// The media, with the standard's numbers.
const (
	Image Medium = 1
	Video Medium = 3
)

// MaxBits is the length of the codes that are made here.
const MaxBits = 256

// Code is an Image-Code or a Video-Code. The zero value is none.
type Code struct {
	Medium Medium
	Bits   int       // 64, 128, 192 or 256
	Body   [4]uint64 // the first bit is the highest; zero behind Bits
}

// The main types that the first half byte names.
const (
	contentType   = 2
	compositeType = 5
)

var (
	encoding = base32.StdEncoding.WithPadding(base32.NoPadding)
	// ErrCode is the error of Parse.
	ErrCode = errors.New("this is not an ISO 24138 code of a picture or a video with 64, 128, 192 or 256 bits")
)

// Parse reads a code in either case. It also reads a composite ISCC-CODE, such as iscc-sdk prints, and
// returns the content code of 64 bits that it contains.
func Parse(text string) (c Code, _ error) {
	text = strings.ToUpper(text)
	b, err := encoding.DecodeString(strings.TrimPrefix(text, "ISCC:"))
	if err != nil || "ISCC:"+encoding.EncodeToString(b) != text {
		return c, ErrCode
	}
	if len(b) > 0 && b[0]>>4 == compositeType {
		b = contentUnit(b)
		text = "ISCC:" + encoding.EncodeToString(b)
	}
	if len(b) < 2+8 || len(b) > 2+MaxBits/8 || len(b)%8 != 2 {
		return c, ErrCode
	}
	c.Medium, c.Bits = Medium(b[0]&15), 8*(len(b)-2)
	for i := range c.Bits / 64 {
		c.Body[i] = binary.BigEndian.Uint64(b[2+8*i:])
	}
	if c.Medium != Image && c.Medium != Video || c.String() != text {
		return Code{}, ErrCode
	}
	return c, nil
}

// contentUnit returns the content code within a composite code, or nil if there is none. The header's
// last half byte says which optional units of 64 bits there are. They are in the order meta, semantic
// and content, and the units for data and instance always follow them.
func contentUnit(composite []byte) []byte {
	const hasContent, allUnits, unitBytes = 0b001, 0b111, 8
	if len(composite) < 2 || composite[1] > allUnits || composite[1]&hasContent == 0 {
		return nil
	}
	optional, units := bits.OnesCount8(composite[1]), composite[2:]
	if len(units) != (optional+2)*unitBytes {
		return nil
	}
	header := []byte{contentType<<4 | composite[0]&15, 64/32 - 1}
	return append(header, units[(optional-1)*unitBytes:optional*unitBytes]...)
}

// String returns the canonical form, or "" for the zero value.
func (c Code) String() string {
	if c.Bits == 0 {
		return ""
	}
	b := []byte{contentType<<4 | byte(c.Medium), byte(c.Bits/32 - 1)}
	for _, word := range c.Body[:c.Bits/64] {
		b = binary.BigEndian.AppendUint64(b, word)
	}
	return "ISCC:" + encoding.EncodeToString(b)
}

func (c *Code) set(bit int, one bool) {
	if one {
		c.Body[bit/64] |= 1 << (63 - bit%64)
	}
}

// Distance returns how many of the bits that both codes have differ.
func (c Code) Distance(other Code) (n int) {
	for i := range min(c.Bits, other.Bits) / 64 {
		n += bits.OnesCount64(c.Body[i] ^ other.Body[i])
	}
	return n
}

// Blank reports whether the code is that of a picture without features, which says nothing about it. Of other codes
// about half of the bits are set.
func (c Code) Blank() bool { return c.Distance(Code{Bits: MaxBits}) < c.Bits/4 }

// The distances up to which codes are similar. docs/design/measurements.md says how well they work.
const (
	threshold      = 32             // of MaxBits
	firstThreshold = hamming.Radius // of the first 64 of them, which are indexed
)

// Threshold returns the greatest distance of a similar code. Shorter codes meet by chance more often, and get less.
func (c Code) Threshold() int {
	if c.Bits < MaxBits {
		return threshold * c.Bits / MaxBits * 3 / 4
	}
	return threshold
}

// Similar reports whether a look-up of c finds other.
func (c Code) Similar(other Code) bool {
	return c.Medium == other.Medium && bits.OnesCount64(c.Body[0]^other.Body[0]) <= firstThreshold &&
		c.Distance(other) <= c.Threshold() && !c.Blank()
}
