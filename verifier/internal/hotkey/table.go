package hotkey

import (
	"sync"

	"filippo.io/edwards25519"
	"filippo.io/edwards25519/field"
)

// shape is the layout of a signed comb, which is a table of the multiples of a point P.
//
// A scalar is written with the digits +1 and -1 (see [signsOf]), and cut into blocks. A comb with
// evenly spaced teeth slides along each block. The table has the sum of the multiples of P under the
// teeth for each combination of signs, so one addition handles as many digits as there are teeth.
// A multiplication takes blocks × spacing additions, and spacing - 1 doublings.
type shape struct {
	blocks  int
	teeth   int
	spacing int // in digits, from one tooth to the next; at most 64
}

// A shape must have from 253 digits, which hold any scalar below L, up to maxDigits. B shares the
// doublings of the key, so its spacing must not be larger than a key's.
var (
	largeShape = shape{blocks: 4, teeth: 8, spacing: 8}  // 512 points
	smallShape = shape{blocks: 1, teeth: 4, spacing: 64} // 8 points
	baseShape  = shape{blocks: 3, teeth: 13, spacing: 7} // 12,288 points
)

// These limits are the sizes of buffers on the stack.
const (
	maxDigits        = 5 * 64
	maxKeyAdditions  = 64
	maxBaseAdditions = 21
)

func (s shape) digits() int { return s.blocks * s.teeth * s.spacing }

// pointsPerBlock counts the combinations whose top tooth is +1. The others are their negatives.
func (s shape) pointsPerBlock() int { return 1 << (s.teeth - 1) }

// table holds precomputed multiples of a point P, which make multiplying P fast. It is immutable.
type table struct {
	shape
	// sums has one block after another. Within a block, bit i of the index is set if tooth i is +1.
	sums  []affineNiels
	point [1]affineNiels // P itself
}

// baseTable returns the table of B. The first call computes it, which takes some milliseconds
// and 1.5 MB.
var baseTable = sync.OnceValue(func() *table {
	return newTable(edwards25519.NewGeneratorPoint(), baseShape)
})

func newTable(p *edwards25519.Point, s shape) *table {
	sums := make([]edwards25519.Point, s.blocks*s.pointsPerBlock())
	teeth := make([]edwards25519.Point, s.blocks*s.teeth) // the i-th is [2^(i·spacing)]P
	teeth[0].Set(p)
	for i := 1; i < len(teeth); i++ {
		tooth := teeth[i].Set(&teeth[i-1])
		for range s.spacing {
			tooth.Double(tooth)
		}
	}
	for block := range s.blocks {
		fillBlock(sums[block*s.pointsPerBlock():], teeth[block*s.teeth:][:s.teeth])
	}
	t := &table{shape: s, sums: make([]affineNiels, len(sums))}
	setAffine(t.sums, sums)
	setAffine(t.point[:], teeth[:1])
	return t
}

// fillBlock writes the sums of the top tooth and the lower teeth, with every choice of signs for those.
func fillBlock(sums, teeth []edwards25519.Point) {
	top := len(teeth) - 1
	sums[0].Set(&teeth[top])
	for tooth := range top {
		sums[0].Subtract(&sums[0], &teeth[tooth])
	}
	for tooth := range top {
		twice := new(edwards25519.Point).Double(&teeth[tooth]) // turns its -1 into +1
		filled := 1 << tooth
		for i := range filled {
			sums[filled+i].Add(&sums[i], twice)
		}
	}
}

// setAffine normalises all points to Z = 1 with a single inversion (Montgomery's trick) and writes
// them in Niels form.
func setAffine(out []affineNiels, points []edwards25519.Point) {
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
		out[i].set(x.Multiply(x, &zInverse), y.Multiply(y, &zInverse))
	}
}
