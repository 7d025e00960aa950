package hotkey

import (
	"encoding/binary"
	"sync"
	"unsafe"

	"filippo.io/edwards25519"
	"filippo.io/edwards25519/field"
)

// The dimensions of the tables. A scalar below 2^253 is written in signed digits of w bits, the
// i-th with weight 2^(w·i). A row has the multiples 1 … 2^(w-1) of one weight. A key's table has
// rows only for every keyStride-th weight, which takes 6 more doublings and half of the
// memory. B's table is computed once and has a row for every weight.
const (
	keyBits      = 6
	keyDigits    = 253/keyBits + 1 // they hold a scalar below 2^253 and its carry
	keyStride    = 2
	keyRows      = (keyDigits + keyStride - 1) / keyStride
	keyMultiples = 1 << (keyBits - 1)

	baseBits      = 10
	baseDigits    = 253/baseBits + 1
	basePointsRow = 1 << (baseBits - 1)
)

type (
	keyTable  [keyRows * keyMultiples]affineNiels
	baseTable [baseDigits * basePointsRow]affineNiels
)

// Size is the size of a Key in bytes.
const Size = int(unsafe.Sizeof(Key{}))

// baseMultiples returns the table of B. The first call computes it, which takes some milliseconds
// and 1.6 MB.
var baseMultiples = sync.OnceValue(func() *baseTable {
	table := new(baseTable)
	fillTable(table[:], edwards25519.NewGeneratorPoint(), baseDigits, basePointsRow, baseBits)
	return table
})

// fillTable writes rows of the multiples 1 … multiples of [2^(step·row)]P into the table, in affine
// form.
func fillTable(table []affineNiels, p *edwards25519.Point, rows, multiples, step int) {
	weight := new(edwards25519.Point).Set(p)
	points := make([]edwards25519.Point, rows*multiples)
	for r := range rows {
		row := points[r*multiples:][:multiples]
		row[0].Set(weight)
		for m := 1; m < multiples; m++ {
			row[m].Add(&row[m-1], weight)
		}
		for range step {
			weight.Add(weight, weight)
		}
	}
	setAffine(table, points)
}

// setAffine normalises all points to Z = 1 with a single inversion (Montgomery's trick) and writes
// them in Niels form.
func setAffine(table []affineNiels, points []edwards25519.Point) {
	var product field.Element
	product.One()
	before := make([]field.Element, len(points)) // the product of all Z before this point's
	for i := range points {
		_, _, z, _ := points[i].ExtendedCoordinates()
		before[i].Set(&product)
		product.Multiply(&product, z)
	}
	inverse := product.Invert(&product) // of the product of all Z up to this point's
	for i := len(points) - 1; i >= 0; i-- {
		x, y, z, _ := points[i].ExtendedCoordinates()
		var zInverse field.Element
		zInverse.Multiply(inverse, &before[i])
		inverse.Multiply(inverse, z)
		table[i].set(x.Multiply(x, &zInverse), y.Multiply(y, &zInverse))
	}
}

// signedDigits writes a little-endian scalar below 2^253 as digits of the given number of bits (at
// most 14), each from -2^(bits-1) to 2^(bits-1) - 1, except the last one, which keeps the carry.
func signedDigits(digits []int16, scalar []byte, bits uint) {
	half, mask := int16(1)<<(bits-1), uint32(1)<<bits-1
	var padded [32 + 3]byte
	copy(padded[:], scalar)
	carry := int16(0)
	for i := range digits {
		at := uint(i) * bits
		word := binary.LittleEndian.Uint32(padded[at/8:])
		d := int16(word>>(at%8)&mask) + carry
		if i < len(digits)-1 {
			carry = (d + half) >> bits
			d -= carry << bits
		}
		digits[i] = d
	}
}
