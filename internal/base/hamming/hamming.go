// Package hamming finds the codes of 256 bits whose first 64 bits differ in at most [Radius] bits from
// those of an asked code.
//
// The 64 bits are cut into a ring of four parts of 16 bits. Near codes differ in at most partRadius
// bits in one part (Norouzi, Punjani and Fleet: Fast Search in Hamming Space with Multi-Index Hashing,
// 2012). That part can even be chosen so that it and the next two, its window, differ in at most
// ringRadius bits together: start the ring where the running sum of the differences is furthest above
// its average. A list keeps the windows of its codes, so a search reads memory in order, and looks at
// the rest of only about one code in three thousand.
//
// The lists are in a few segments, each for a range of codes and much larger than the next. A segment
// never changes, so it can be in a mapped file. The newest codes are in no segment, and a search scans
// them.
package hamming

import (
	"math/bits"

	"mirnode/internal/base/mapped"
)

// Radius is the greatest distance, in bits, between the first words of near codes.
const Radius = 11

const (
	// maxScanned is how many codes it takes to make a segment.
	maxScanned = 1 << 13
	// growth is how many times larger a segment is than the next, at least.
	growth = 8
)

// Index holds up to 2³² codes, which take 64 bytes each. The zero value is empty and keeps them in
// ordinary memory. Searches may run at the same time, but not beside a change.
type Index struct {
	// Folder takes all but a few megabytes of the index, unless it is nil.
	Folder *mapped.Folder

	bodies   mapped.List[[4]uint64]
	segments []*segment // oldest first
	arranged int        // how many codes are in segments
}

// Len returns the number of codes.
func (x *Index) Len() int { return x.bodies.Len() }

// Body returns the code with this number. Codes are numbered from 0.
func (x *Index) Body(number int) [4]uint64 { return x.bodies.At(number) }

// Append adds a code. Searches find it at once, but stay fast only if [Index.Arrange] follows.
func (x *Index) Append(body [4]uint64) { x.bodies.Append(x.Folder, body) }

// Arrange puts the new codes into a segment, if there are enough of them. That segment replaces the
// ones that are not much larger, so now and then a call takes time in proportion to the whole index.
func (x *Index) Arrange() {
	from, to := x.arranged, x.Len()
	if to-from < maxScanned {
		return
	}
	for len(x.segments) > 0 {
		last := x.segments[len(x.segments)-1]
		if from-last.first > growth*(to-from) {
			break
		}
		last.free()
		from, x.segments = last.first, x.segments[:len(x.segments)-1]
	}
	x.segments, x.arranged = append(x.segments, x.newSegment(from, to)), to
}

// Clear empties the index and frees its files.
func (x *Index) Clear() {
	for _, s := range x.segments {
		s.free()
	}
	x.bodies.Clear()
	x.segments, x.arranged = nil, 0
}

// Search passes the number of each code whose first word is near this one to found, once, in no order.
func (x *Index) Search(word uint64, found func(number int)) {
	var candidates []uint32
	for _, s := range x.segments {
		for i := range parts {
			candidates = s.lists[i].appendCandidates(candidates[:0], word, i)
			for _, number := range candidates {
				differ := word ^ x.Body(int(number))[0]
				if bits.OnesCount64(differ) <= Radius && firstNear(differ) == i {
					found(int(number))
				}
			}
		}
	}
	for number := x.arranged; number < x.Len(); {
		block := x.bodies.From(number)
		for i := range block {
			if bits.OnesCount64(word^block[i][0]) <= Radius {
				found(number + i)
			}
		}
		number += len(block)
	}
}
