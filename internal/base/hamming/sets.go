package hamming

import (
	"math/bits"

	"mirnode/internal/base/mapped"
)

// Nearness returns 12 minus the distance from a word to the nearest of some others, or 0 if none of them
// is within [Radius].
func Nearness(word uint64, others []uint64) (best int) {
	for _, other := range others {
		best = max(best, Radius+1-bits.OnesCount64(word^other))
	}
	return best
}

// Sets finds the sets of words that have words near the asked ones. Each set has a label of type T, which
// must not contain pointers. A set of 48 words takes about 3 KB, and a search needs 8 bytes for each set
// while it runs. The zero value is empty. Searches may run at the same time, but not beside a change.
type Sets[T any] struct {
	words Index // each body has a word, its set's number, and its number in that set
	sets  mapped.List[labelled[T]]
}

type labelled[T any] struct {
	label T
	first int // the number of its first word
}

// KeepIn makes an empty index keep all but a few megabytes in mapped files.
func (x *Sets[T]) KeepIn(folder *mapped.Folder) { x.words.Folder = folder }

// AddWords adds a set of up to 64 words. Searches find it at once, but stay fast only if [Sets.Arrange]
// follows.
func (x *Sets[T]) AddWords(label T, words []uint64) {
	set := labelled[T]{label, x.words.Len()}
	for i, word := range words {
		x.words.Append([4]uint64{word, uint64(x.sets.Len()), uint64(i)})
	}
	x.sets.Append(x.words.Folder, set)
}

// Arrange sorts the new words into the index, if there are enough of them.
func (x *Sets[T]) Arrange() { x.words.Arrange() }

// Clear empties the index and frees its files.
func (x *Sets[T]) Clear() {
	x.words.Clear()
	x.sets.Clear()
}

// SearchWords passes each set that has at least so many words within [Radius] of an asked one to found,
// in the order of their addition. near has those words, and is valid only during the call.
func (x *Sets[T]) SearchWords(asked []uint64, least int, found func(label T, near []uint64)) {
	hitsOf := make([]uint64, x.sets.Len()) // has a bit for each near word
	note := func(number int) {
		body := x.words.Body(number)
		hitsOf[body[1]] |= 1 << body[2]
	}
	for _, word := range asked {
		x.words.Search(word, note)
	}
	var near []uint64
	for number, hits := range hitsOf {
		if bits.OnesCount64(hits) < least {
			continue
		}
		set := x.sets.At(number)
		for near = near[:0]; hits != 0; hits &= hits - 1 {
			near = append(near, x.words.Body(set.first + bits.TrailingZeros64(hits))[0])
		}
		found(set.label, near)
	}
}
