package sound

import (
	"slices"

	"mirnode/internal/base/hamming"
)

const (
	// ClearScore is a score in an [Index] that unrelated recordings rarely reach.
	ClearScore = 8
	// mostAsked bounds the marks that a reader sends.
	mostAsked = 128
	// A signer's marks need a longer reach than a reader's, so that a noisy copy still has them.
	signedReach, askedReach = 25, 3
)

// Marks returns up to 128 words that a reader can send to a node, in ascending order. They reveal
// something about what is said. A recording that is silent or too short to be compared has none.
func (s *Sound) Marks() []uint64 {
	if s.rows.length() < leastShared*step {
		return nil
	}
	return s.rows.marks(0, s.rows.length(), askedReach, mostAsked)
}

// peak is a loud frame. Its reach is the distance to a frame that is at least as loud.
type peak struct{ frame, reach int }

// marks returns the words of the peaks with the longest reach. That spreads them evenly at any density,
// so that signer and reader choose the same moments.
func (rows *track) marks(from, to, leastReach, most int) (words []uint64) {
	peaks := rows.peaks(from, to, leastReach)
	slices.SortStableFunc(peaks, func(a, b peak) int { return b.reach - a.reach })
	for i := 0; i < len(peaks) && len(words) < most; i++ {
		if word, _, _ := rows.word(markPattern(), peaks[i].frame); hamming.Nearness(word, words) == 0 {
			words = append(words, word)
		}
	}
	slices.Sort(words)
	return words
}

func (rows *track) peaks(from, to, leastReach int) (peaks []peak) {
	blur := []float32{1, 3, 5, 7, 8, 8, 8, 8, 7, 5, 3, 1}
	const blurSum = 64
	loudness := make([]float32, to-from)
	for t := range loudness {
		loudness[t] = weigh(rows[0], blur, from+t) / blurSum
	}
	for t, own := range loudness {
		beaten := func(at int) bool { return at >= 0 && at < len(loudness) && loudness[at] >= own }
		reach := 1
		for reach < len(loudness) && !beaten(t-reach) && !beaten(t+reach) {
			reach++
		}
		if reach >= leastReach && own > silence {
			peaks = append(peaks, peak{from + t, reach})
		}
	}
	return peaks
}

// Index finds the parts of sound codes that may share some sound with a reader's recording. It has the
// costs and the rules of [hamming.Sets].
type Index[T any] struct{ hamming.Sets[T] }

// Add adds the marks of a part.
func (x *Index[T]) Add(label T, part *Part) { x.AddWords(label, part.marks) }

// Search passes each part that has a mark near an asked one to found. Each such mark adds 12 minus its
// distance to the score.
func (x *Index[T]) Search(asked []uint64, found func(label T, score int)) {
	x.SearchWords(asked, 1, func(label T, near []uint64) {
		score := 0
		for _, mark := range near {
			score += hamming.Nearness(mark, asked)
		}
		found(label, score)
	})
}
