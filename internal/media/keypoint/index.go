package keypoint

import (
	"slices"

	"mirnode/internal/base/hamming"
)

// enoughNear is how many of a picture's keypoints need a near word for it to be a candidate.
const enoughNear = 4

// ClearScore is a [Set.Score] that unrelated pictures rarely reach.
const ClearScore = 40

// Score says how well a reader's words fit the set, as they are or mirrored. Each keypoint that has a
// near word adds 12 minus the distance of the nearest. The score is 0 if fewer than four have one.
func (s *Set) Score(asked []uint64) int { return score(s.words(), asked) }

func score(signed, asked []uint64) (best int) {
	for _, mirror := range []uint64{0, mirrorBits} {
		sum, near := 0, 0
		for _, word := range signed {
			if points := hamming.Nearness(word^mirror, asked); points > 0 {
				sum += points
				near++
			}
		}
		if near >= enoughNear {
			best = max(best, sum)
		}
	}
	return best
}

// Index finds the pictures that may share a part with a reader's. It has the costs and the rules of
// [hamming.Sets].
type Index[T any] struct{ hamming.Sets[T] }

// Add adds a picture.
func (x *Index[T]) Add(label T, set *Set) { x.AddWords(label, set.words()) }

// Search passes each picture whose [Set.Score] is above 0 to found, in the order of their addition.
func (x *Index[T]) Search(asked []uint64, found func(label T, score int)) {
	both := slices.Clone(asked)
	for _, word := range asked {
		both = append(both, word^mirrorBits)
	}
	x.SearchWords(both, enoughNear, func(label T, near []uint64) {
		if points := score(near, asked); points > 0 {
			found(label, points)
		}
	})
}
