package main

import "fmt"

const (
	limbs    = 10
	limbSize = 32 // in bytes, for all four lanes
)

// width returns the number of bits of limb i.
func width(i int) int { return 26 - i%2 }

// limb is the operand for limb i of the vector that a register points to.
func limb(register string, i int) string { return at(register, limbSize*i) }

// mask is the operand that has the bits of limb i.
func mask(i int) string { return symbol(fmt.Sprintf("low%dBits", width(i))) }

// twoP is the operand for limb i of 2p, in which each limb of p is doubled.
func twoP(i int) string {
	if i == 0 {
		return symbol("twoPFirst")
	}
	return symbol([]string{"twoPEven", "twoPOdd"}[i%2])
}

func (f *file) constants() {
	f.constant("low26Bits", 1<<26-1)
	f.constant("low25Bits", 1<<25-1)
	f.constant("nineteen", 19)
	f.constant("twoPFirst", 2*(1<<26-19))
	f.constant("twoPEven", 2*(1<<26-1))
	f.constant("twoPOdd", 2*(1<<25-1))
}

// column is the register in which multiply adds up limb i of the product.
func column(i int) string { return fmt.Sprintf("Y%d", i%limbs) }

// multiply is long multiplication. The product of limbs i and j belongs to column i+j. It counts
// twice if both are odd, because both of their weights were rounded up by half a bit. Beyond the
// last column, it wraps around and counts 19 times, because 2^255 is 19 modulo p.
func (f *file) multiply() {
	pointers := f.begin("multiply", "out", "a", "b")
	out, a, b := pointers[0], pointers[1], pointers[2]
	times := map[int]string{1: "Y10", 2: "Y11", 19: "Y12", 38: "Y13"} // multiples of a limb of b
	const product = "Y14"
	for j := range limbs {
		f.comment("Multiply by limb %d of b.", j)
		f.op("VMOVDQU", limb(b, j), times[1])
		if j > 0 {
			f.op("VPMULUDQ", symbol("nineteen"), times[1], times[19])
		}
		if j%2 == 1 {
			f.op("VPADDQ", times[1], times[1], times[2])
			f.op("VPADDQ", times[19], times[19], times[38])
		}
		for i := range limbs {
			factor := 1
			if i%2 == 1 && j%2 == 1 {
				factor *= 2
			}
			if i+j >= limbs {
				factor *= 19
			}
			if j == 0 {
				f.op("VPMULUDQ", limb(a, i), times[factor], column(i))
				continue
			}
			f.op("VPMULUDQ", limb(a, i), times[factor], product)
			f.op("VPADDQ", product, column(i+j), column(i+j))
		}
	}
	f.comment("Carry in two chains, which the processor runs side by side.")
	for _, i := range []int{0, 4, 1, 5, 2, 6, 3, 7, 4, 8, 9, 0} {
		f.carry(i)
	}
	for i := range limbs {
		f.op("VMOVDQU", column(i), limb(out, i))
	}
	f.end()
}

// carry moves the excess of column i into the next column.
func (f *file) carry(i int) {
	const excess, shifted = "Y10", "Y11"
	next := column(i + 1)
	f.op("VPSRLQ", number(width(i)), column(i), excess)
	f.op("VPAND", mask(i), column(i), column(i))
	f.op("VPADDQ", excess, next, next)
	if i < limbs-1 {
		return
	}
	// The last excess counts 19 times, which is 1 + 2 + 16. It has too many bits for VPMULUDQ.
	for _, bits := range []int{1, 4} {
		f.op("VPSLLQ", number(bits), excess, shifted)
		f.op("VPADDQ", shifted, next, next)
	}
}

func (f *file) sumAndDifference() {
	pointers := f.begin("sumAndDifference", "sum", "difference", "a", "b")
	sum, difference, a, b := pointers[0], pointers[1], pointers[2], pointers[3]
	for i := range limbs {
		f.op("VMOVDQU", limb(a, i), "Y0")
		f.op("VMOVDQU", limb(b, i), "Y1")
		f.op("VPADDQ", "Y1", "Y0", "Y2")
		f.op("VPADDQ", twoP(i), "Y0", "Y3")
		f.op("VPSUBQ", "Y1", "Y3", "Y3")
		f.op("VMOVDQU", "Y2", limb(sum, i))
		f.op("VMOVDQU", "Y3", limb(difference, i))
	}
	f.end()
}

// swap uses VBLENDVPD, which chooses between two registers by the top bit of each lane of a third.
func (f *file) swap() {
	pointers := f.begin("swap", "a", "b", "where")
	a, b, where := pointers[0], pointers[1], pointers[2]
	const chosen = "Y4"
	f.op("VMOVDQU", at(where, 0), chosen)
	for i := range limbs {
		f.op("VMOVDQU", limb(a, i), "Y0")
		f.op("VMOVDQU", limb(b, i), "Y1")
		f.op("VBLENDVPD", chosen, "Y1", "Y0", "Y2")
		f.op("VBLENDVPD", chosen, "Y0", "Y1", "Y3")
		f.op("VMOVDQU", "Y2", limb(a, i))
		f.op("VMOVDQU", "Y3", limb(b, i))
	}
	f.end()
}

// load reads each addend as 16 words. The first 15 are limbs of 51 bits, each of which becomes two
// limbs of a vector. The lowest bit of the last word says whether the addend is negative.
func (f *file) load() {
	pointers := f.begin("load", "out", "lane0", "lane1", "lane2", "lane3")
	out, lanes := pointers[0], pointers[1:]
	const words = 16
	for word := 0; word < words; word += 2 {
		f.comment("Gather words %d and %d of each addend.", word, word+1)
		f.op("VMOVDQU", at(lanes[0], 8*word), "X0")
		f.op("VMOVDQU", at(lanes[1], 8*word), "X1")
		f.op("VINSERTI128", number(1), at(lanes[2], 8*word), "Y0", "Y0")
		f.op("VINSERTI128", number(1), at(lanes[3], 8*word), "Y1", "Y1")
		f.op("VPUNPCKLQDQ", "Y1", "Y0", "Y2")
		f.op("VPUNPCKHQDQ", "Y1", "Y0", "Y3")
		f.split("Y2", out, 2*word)
		if word+2 < words {
			f.split("Y3", out, 2*(word+1))
		}
	}
	f.op("VPSLLQ", number(63), "Y3", "Y3")
	f.op("VMOVDQU", "Y3", limb(out, 3*limbs))
	f.end()
}

// split stores the lowest 26 bits of a register as limb i of out, and the rest as the next limb.
func (f *file) split(register, out string, i int) {
	f.op("VPAND", mask(0), register, "Y4")
	f.op("VPSRLQ", number(width(0)), register, "Y5")
	f.op("VMOVDQU", "Y4", limb(out, i))
	f.op("VMOVDQU", "Y5", limb(out, i+1))
}
