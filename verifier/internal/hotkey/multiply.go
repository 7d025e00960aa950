package hotkey

import "encoding/binary"

// addend is a point to add, or to subtract.
type addend struct {
	point    affineNiels
	negative bool
}

// setSum sets p to [k]P + [s]B, where key is the table of P. The scalars have 32 bytes in
// little-endian order, and are below 2^253.
func (p *accumulator) setSum(key *table, k, s []byte) {
	base := baseTable()
	var ofKey [maxKeyAdditions]addend
	var ofBase [maxBaseAdditions]addend
	key.pick(ofKey[:], k)
	base.pick(ofBase[:], s)

	p.setIdentity()
	for offset := key.spacing - 1; offset >= 0; offset-- {
		p.addAll(ofKey[offset*key.blocks:][:key.blocks])
		if offset < base.spacing {
			p.addAll(ofBase[offset*base.blocks:][:base.blocks])
		}
		if offset > 0 {
			p.double()
		}
	}
	// The combs have rounded each even scalar up. Adding L would also have made it odd, but that
	// changes the result if the point has a component of small order.
	if k[0]%2 == 0 {
		p.add(&key.point[0], true)
	}
	if s[0]%2 == 0 {
		p.add(&base.point[0], true)
	}
}

func (p *accumulator) addAll(addends []addend) {
	for i := range addends {
		p.add(&addends[i].point, addends[i].negative)
	}
}

// pick writes the addends for a scalar, which it rounds up to an odd number. Each offset of the
// comb, from 0 upwards, has one addend for each block, with the weight 2^offset.
func (t *table) pick(addends []addend, scalar []byte) {
	signs := signsOf(scalar, t.digits())
	var buffer [max(maxKeyAdditions, maxBaseAdditions)]int
	under := buffer[:t.blocks*t.spacing] // the signs under the teeth, by block and then by offset
	for block := range t.blocks {
		byOffset := under[block*t.spacing:][:t.spacing]
		for tooth := t.teeth - 1; tooth >= 0; tooth-- {
			bits := signs.from((block*t.teeth + tooth) * t.spacing)
			for offset, higher := range byOffset {
				byOffset[offset] = higher<<1 | int(bits&1)
				bits >>= 1
			}
		}
	}
	// The points are copied in a loop of their own, without a branch, so that their cache misses overlap.
	perBlock := t.pointsPerBlock()
	for block := range t.blocks {
		sums := t.sums[block*perBlock:]
		for offset, teeth := range under[block*t.spacing:][:t.spacing] {
			flip := teeth>>(t.teeth-1) - 1 // all ones if the top tooth is -1, and otherwise 0
			a := &addends[offset*t.blocks+block]
			a.point = sums[(teeth^flip)&(perBlock-1)]
			a.negative = flip != 0
		}
	}
}

// signBits has the digits of an odd number. Bit i is 1 for +2^i, and 0 for -2^i. The last word is padding.
type signBits [maxDigits/64 + 1]uint64

// signsOf writes a scalar, rounded up to an odd number, with n digits. If those are the bits of b,
// they add up to 2b - (2^n - 1). So b is half of the scalar, rounded down, plus 2^(n-1).
func signsOf(scalar []byte, n int) (signs signBits) {
	var whole signBits
	for word := range 4 {
		whole[word] = binary.LittleEndian.Uint64(scalar[8*word:])
	}
	for word := range 4 {
		signs[word] = whole.from(64*word + 1)
	}
	signs[(n-1)/64] |= 1 << ((n - 1) % 64)
	return signs
}

// from returns the 64 bits that begin at a position below maxDigits.
func (b *signBits) from(position int) uint64 {
	word, shift := position/64, position%64
	return b[word]>>shift | b[word+1]<<(64-shift)
}
