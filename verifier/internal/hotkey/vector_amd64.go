//go:build !purego

package hotkey

import (
	"unsafe"

	"filippo.io/edwards25519/field"
)

// lanes is how many 64-bit numbers an AVX2 register holds.
const lanes = 4

// vector holds one element of the field in each lane. An element has ten limbs, which stand for 26
// and 25 bits in turn, because AVX2 multiplies only numbers of 32 bits. So limb i has the weight
// 2^⌈25.5·i⌉.
//
// Limbs may be larger than that. A vector has the size m if its even limbs are at most m·2^26, and
// its odd limbs at most m·2^25. Each routine states the sizes that it takes and gives, and its twin
// in the tests enforces them.
type vector [10][lanes]uint64

// laneSet has the top bit set in each lane that belongs to it.
type laneSet [lanes]uint64

// vectorAddend holds one addend in each lane.
type vectorAddend struct {
	yPlusX, yMinusX, xy2d vector
	negative              laneSet
}

// multiply sets out to a·b modulo p, with the size 1.01. It takes an a of size 8, and a b of size
// 3.25. out may be one of them.
//
// Every factor fits into 32 bits. The largest are 19 times an even limb of b and 38 times an odd
// one, and 19 · 3.25 · 2^26 is below 2^32. Every column fits into 64 bits. The largest is the first,
// which has at most (1 + 19·4 + 38·5/4) · 2^52 times the product of the two sizes. That is
// 3,237 · 2^52, which leaves room for a carry below 2^64 = 4,096 · 2^52.
//
// A carry has at most 39 bits, and the one that wraps around has at most 44. The chains end by
// carrying from limbs 4 and 0 once more, which adds less than 2^18 to limbs 5 and 1. All other
// limbs end within their bits.
//
//go:noescape
func multiply(out, a, b *vector)

// sumAndDifference sets sum to a + b, and difference to a + 2p - b, without carrying. It takes a b
// of size 1.99, so that no limb of b exceeds that of 2p. The sum has the sizes of a and b together,
// and the difference has that of a plus 2. Either result may replace a or b.
//
//go:noescape
func sumAndDifference(sum, difference, a, b *vector)

// swap exchanges a and b in some lanes. They may have any size.
//
//go:noescape
func swap(a, b *vector, where *laneSet)

// load puts four addends into the lanes of out. The limbs of a field.Element are below 2^52, so the
// vectors have the size 2. It relies on the layout of addend, which TestLayouts checks.
//
//go:noescape
func load(out *vectorAddend, lane0, lane1, lane2, lane3 *addend)

// element returns one lane of a vector of size 1.01, whose pairs of limbs stay below 2^52.
func (v *vector) element(lane int) (e field.Element) {
	limbs := limbsOf(&e)
	for i := range limbs {
		limbs[i] = v[2*i][lane] + v[2*i+1][lane]<<26
	}
	return e
}

// limbsOf returns the five limbs of an element, of which limb i has the weight 2^(51·i). The
// library does not export them, so TestLayouts checks that it still keeps them this way.
func limbsOf(e *field.Element) *[5]uint64 {
	return (*[5]uint64)(unsafe.Pointer(e)) //nolint:gosec // the two types have the same layout
}
