//go:build amd64 && !purego

package hotkey

import (
	"fmt"
	"math/bits"
)

// This file has a twin in plain Go for each routine of vector_amd64.s. A twin gives the same limbs,
// and panics where the assembly would overflow, or where a size exceeds the documented one.

func width(limb int) int { return 26 - limb%2 }

// largest returns the largest value of a limb in a vector of some size.
func largest(limb int, size float64) uint64 { return uint64(size * float64(uint64(1)<<width(limb))) }

func mustHaveSize(v *vector, size float64) {
	for i := range v {
		for _, limb := range v[i] {
			if limb > largest(i, size) {
				panic(fmt.Sprintf("limb %d is %#x, which exceeds the size %v", i, limb, size))
			}
		}
	}
}

func checkedSum(a, b uint64) uint64 {
	sum, carry := bits.Add64(a, b, 0)
	if carry != 0 {
		panic(fmt.Sprintf("%#x + %#x has more than 64 bits", a, b))
	}
	return sum
}

func checkedProduct(a, b uint64) uint64 {
	if (a|b)>>32 != 0 {
		panic(fmt.Sprintf("a factor of %#x × %#x has more than 32 bits", a, b))
	}
	return a * b
}

func multiplyTwin(a, b *vector) (out vector) {
	mustHaveSize(a, 8)
	mustHaveSize(b, 3.25)
	for lane := range lanes {
		var columns [10]uint64
		for i := range a {
			for j := range b {
				factor := b[j][lane]
				if i%2 == 1 && j%2 == 1 {
					factor *= 2
				}
				if i+j >= 10 {
					factor *= 19
				}
				columns[(i+j)%10] = checkedSum(columns[(i+j)%10], checkedProduct(a[i][lane], factor))
			}
		}
		for _, i := range []int{0, 4, 1, 5, 2, 6, 3, 7, 4, 8, 9, 0} {
			excess := columns[i] >> width(i)
			columns[i] -= excess << width(i)
			if i == 9 {
				excess *= 19
			}
			columns[(i+1)%10] = checkedSum(columns[(i+1)%10], excess)
		}
		for i := range out {
			out[i][lane] = columns[i]
		}
	}
	mustHaveSize(&out, 1.01)
	return out
}

func sumAndDifferenceTwin(a, b *vector) (sum, difference vector) {
	mustHaveSize(b, 1.99)
	for i := range a {
		ofPrime := uint64(1)<<width(i) - 1
		if i == 0 {
			ofPrime -= 18
		}
		for lane := range lanes {
			if b[i][lane] > 2*ofPrime {
				panic(fmt.Sprintf("limb %d is %#x, which exceeds that of 2p", i, b[i][lane]))
			}
			sum[i][lane] = checkedSum(a[i][lane], b[i][lane])
			difference[i][lane] = checkedSum(a[i][lane], 2*ofPrime-b[i][lane])
		}
	}
	return sum, difference
}

func swapTwin(a, b *vector, where *laneSet) {
	for lane := range lanes {
		if where[lane]>>63 == 0 {
			continue
		}
		for i := range a {
			a[i][lane], b[i][lane] = b[i][lane], a[i][lane]
		}
	}
}

func loadTwin(addends *[lanes]addend) (out vectorAddend) {
	for lane := range addends {
		point := &addends[lane].point
		splitInto(&out.yPlusX, lane, limbsOf(&point.yPlusX))
		splitInto(&out.yMinusX, lane, limbsOf(&point.yMinusX))
		splitInto(&out.xy2d, lane, limbsOf(&point.xy2d))
		if addends[lane].negative {
			out.negative[lane] = 1 << 63
		}
	}
	return out
}

func splitInto(v *vector, lane int, limbs *[5]uint64) {
	for i, limb := range limbs {
		v[2*i][lane] = limb % (1 << 26)
		v[2*i+1][lane] = limb >> 26
	}
	mustHaveSize(v, 2)
}
