package keypoint

import (
	"math/bits"

	"mirnode/internal/base/mapped"
	"mirnode/internal/format/hamming"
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
			least := hamming.Radius + 1
			for _, other := range asked {
				least = min(least, distance(word^mirror, other))
			}
			if least <= hamming.Radius {
				sum += hamming.Radius + 1 - least
				near++
			}
		}
		if near >= enoughNear {
			best = max(best, sum)
		}
	}
	return best
}

// Index finds the pictures that may share a part with a reader's. Each has a label of type T, which must
// not contain pointers. A picture takes about 3 KB, and a search needs 8 bytes for each picture while
// it runs. The zero value is empty. Searches may run at the same time, but not beside a change.
type Index[T any] struct {
	words    hamming.Index // each body has a word, its picture's number, and its number in that picture
	pictures mapped.List[indexed[T]]
}

type indexed[T any] struct {
	label T
	first int // the number of its first word
}

// KeepIn makes an empty index keep all but a few megabytes in mapped files.
func (x *Index[T]) KeepIn(folder *mapped.Folder) { x.words.Folder = folder }

// Add adds a picture. Searches find it at once, but stay fast only if [Index.Arrange] follows.
func (x *Index[T]) Add(label T, set *Set) {
	picture := indexed[T]{label, x.words.Len()}
	for i, p := range set.points {
		x.words.Append([4]uint64{p.word, uint64(x.pictures.Len()), uint64(i)})
	}
	x.pictures.Append(x.words.Folder, picture)
}

// Arrange sorts the new words into the index, if there are enough of them.
func (x *Index[T]) Arrange() { x.words.Arrange() }

// Clear empties the index and frees its files.
func (x *Index[T]) Clear() {
	x.words.Clear()
	x.pictures.Clear()
}

// Search passes each picture whose [Set.Score] is above 0 to found, in the order of their addition.
func (x *Index[T]) Search(asked []uint64, found func(label T, score int)) {
	near := make([]uint64, x.pictures.Len()) // has a bit for each keypoint with a near word
	note := func(number int) {
		body := x.words.Body(number)
		near[body[1]] |= 1 << body[2]
	}
	for _, word := range asked {
		x.words.Search(word, note)
		x.words.Search(word^mirrorBits, note)
	}
	var signed [mostSigned]uint64
	for number, hits := range near {
		if bits.OnesCount64(hits) < enoughNear {
			continue
		}
		picture := x.pictures.At(number)
		count := 0
		for ; hits != 0; hits &= hits - 1 {
			signed[count] = x.words.Body(picture.first + bits.TrailingZeros64(hits))[0]
			count++
		}
		if points := score(signed[:count], asked); points > 0 {
			found(picture.label, points)
		}
	}
}
