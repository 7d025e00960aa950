package iscc

import "math/bits"

// The first 64 bits of a code are cut into parts of 16. Similar codes differ in at most radius bits in one of them
// (Norouzi, Punjani and Fleet: Fast Search in Hamming Space with Multi-Index Hashing, 2012).
const (
	parts  = 4
	radius = firstThreshold / parts
)

// Index finds similar codes among up to 2³² of MaxBits, which take some 60 bytes each. The zero value is empty.
// Searches may run at the same time, but not beside Add.
type Index struct {
	bodies [][4]uint64
	media  []Medium
	byPart *[parts][1 << 16][]uint32
}

// Add adds a code. Codes are numbered from 0.
func (x *Index) Add(c Code) {
	if x.byPart == nil {
		x.byPart = new([parts][1 << 16][]uint32)
	}
	for i := range parts {
		list := &x.byPart[i][part(c.Body[0], i)]
		*list = append(*list, uint32(len(x.bodies)))
	}
	x.bodies, x.media = append(x.bodies, c.Body), append(x.media, c.Medium)
}

func part(word uint64, i int) uint16 { return uint16(word >> (16 * i)) }

// Search passes each code that is similar to c to found, once, in no order.
func (x *Index) Search(c Code, found func(number, distance int)) {
	for i := 0; i < parts && x.byPart != nil; i++ {
		eachNear(part(c.Body[0], i), 0, radius, func(near uint16) {
			for _, n := range x.byPart[i][near] {
				differ := c.Body[0] ^ x.bodies[n][0]
				if bits.OnesCount64(differ) > firstThreshold || firstNear(differ) != i {
					continue
				}
				if other := (Code{x.media[n], MaxBits, x.bodies[n]}); c.Similar(other) {
					found(int(n), c.Distance(other))
				}
			}
		})
	}
}

// eachNear visits the values that differ in up to so many bits, from a bit on.
func eachNear(value uint16, from, flips int, visit func(uint16)) {
	visit(value)
	for bit := from; bit < 16 && flips > 0; bit++ {
		eachNear(value^1<<bit, bit+1, flips-1, visit)
	}
}

// firstNear returns the first part under which a code is found.
func firstNear(differ uint64) (i int) {
	for bits.OnesCount16(part(differ, i)) > radius {
		i++
	}
	return i
}
