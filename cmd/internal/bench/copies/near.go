package copies

import (
	"math/bits"
	"slices"

	"mirnode/internal/base/hamming"
	"mirnode/iscc"
)

// shelf has all codes that the signers of many pictures would publish.
type shelf struct {
	firsts []uint64
	codes  []iscc.Code
	owners []int
}

func newShelf(pictures []archived) (s shelf) {
	for i, picture := range pictures {
		for _, code := range append([]iscc.Code{picture.Own}, picture.Crops...) {
			if !code.Blank() {
				s.firsts, s.codes, s.owners = append(s.firsts, code.Body[0]), append(s.codes, code), append(s.owners, i)
			}
		}
	}
	return s
}

// near returns the pictures that have a code similar to one of a reader's.
func (s shelf) near(reader archived) (owners []int) {
	for _, code := range append([]iscc.Code{reader.Own}, reader.Views...) {
		for i := nextNear(s.firsts, code.Body[0]); i < len(s.firsts); i += 1 + nextNear(s.firsts[i+1:], code.Body[0]) {
			if code.Similar(s.codes[i]) && !slices.Contains(owners, s.owners[i]) {
				owners = append(owners, s.owners[i])
			}
		}
	}
	return owners
}

// nextNear returns the position of the first word within hamming.Radius of one, or the number of words.
//
//go:noinline
func nextNear(words []uint64, word uint64) int {
	for i, other := range words {
		if bits.OnesCount64(word^other) <= hamming.Radius {
			return i
		}
	}
	return len(words)
}
