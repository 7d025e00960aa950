package tally

import (
	"iter"
	"maps"
	"math/bits"
	"slices"
)

// Sequences is a set of the sequences of records. It maps a sequence divided by 64 to a bit for each
// remainder, so it is small and quickly sorted even if it has most records of a store.
type Sequences map[uint64]uint64

// Add adds a sequence.
func (s Sequences) Add(seq uint64) { s[seq/64] |= 1 << (seq % 64) }

// Ascending yields the sequences in ascending order, in slices of the given size. The last slice may
// be shorter. Each is valid until the next.
func (s Sequences) Ascending(size int) iter.Seq[[]uint64] {
	return func(yield func([]uint64) bool) {
		part := make([]uint64, 0, min(size, len(s)))
		for _, word := range slices.Sorted(maps.Keys(s)) {
			for set := s[word]; set != 0; set &= set - 1 {
				if len(part) == size {
					if !yield(part) {
						return
					}
					part = part[:0]
				}
				part = append(part, word*64+uint64(bits.TrailingZeros64(set)))
			}
		}
		if len(part) > 0 {
			yield(part)
		}
	}
}
