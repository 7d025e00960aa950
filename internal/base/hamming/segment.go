package hamming

import (
	"math/bits"

	"mirnode/internal/base/mapped"
)

const (
	parts      = 4
	partValues = 1 << 16
	partRadius = Radius / parts
	ringRadius = Radius * 3 / parts
)

// flips has the values of 16 bits in which at most partRadius bits are set.
var flips = func() (all []uint16) {
	for value := range partValues {
		if bits.OnesCount(uint(value)) <= partRadius {
			all = append(all, uint16(value))
		}
	}
	return all
}()

// segment has the lists for a range of codes.
type segment struct {
	first int // the number of its first code
	lists [parts]lists
	free  func()
}

// lists has a list for each value of one part. The codes that have the value v are at the positions
// from starts[v] up to starts[v+1].
type lists struct{ starts, windows, numbers []uint32 }

// cut returns a part of a word, and the two parts that follow it in the ring.
func cut(word uint64, i int) (part uint16, window uint32) {
	word = bits.RotateLeft64(word, -16*i)
	return uint16(word), uint32(word >> 16)
}

// newSegment sorts a range of codes into lists, by counting them first.
func (x *Index) newSegment(from, to int) *segment {
	count := to - from
	room, free := mapped.Make[uint32](x.Folder, parts*(partValues+1+2*count))
	take := func(n int) (taken []uint32) {
		taken, room = room[:n], room[n:]
		return taken
	}
	s, next := &segment{first: from, free: free}, make([]uint32, partValues)
	for i := range parts {
		l := lists{starts: take(partValues + 1), windows: take(count), numbers: take(count)}
		for number := from; number < to; number++ {
			part, _ := cut(x.Body(number)[0], i)
			l.starts[int(part)+1]++
		}
		for value := range partValues {
			l.starts[value+1] += l.starts[value]
		}
		copy(next, l.starts)
		for number := from; number < to; number++ {
			part, window := cut(x.Body(number)[0], i)
			l.windows[next[part]], l.numbers[next[part]] = window, uint32(number)
			next[part]++
		}
		s.lists[i] = l
	}
	return s
}

// appendCandidates appends the numbers of the codes that are near a word in part i and its window.
func (l *lists) appendCandidates(candidates []uint32, word uint64, i int) []uint32 {
	part, window := cut(word, i)
	l.prefetch(part)
	for _, flip := range flips {
		at, end := l.bounds(part ^ flip)
		most := ringRadius - bits.OnesCount16(flip)
		for ; ; at++ {
			if at += skipFar(l.windows[at:end], window, most); at == end {
				break
			}
			candidates = append(candidates, l.numbers[at])
		}
	}
	return candidates
}

// bounds returns the positions at which the list of a value begins and ends.
func (l *lists) bounds(value uint16) (from, to int) {
	return int(l.starts[value]), int(l.starts[int(value)+1])
}

// prefetch reads the lists near a part into the processor's cache. These reads do not depend on each
// other, so the processor waits for many of them at once. A search would wait for each in turn. Go
// has no instruction for this, and would drop the reads if the function were inlined.
//
//go:noinline
func (l *lists) prefetch(part uint16) (sum uint32) {
	const perCacheLine = 16
	for _, flip := range flips {
		sum += l.starts[part^flip]
	}
	for _, flip := range flips {
		for at, end := l.bounds(part ^ flip); at < end; at += perCacheLine {
			sum += l.windows[at]
		}
	}
	return sum
}

// skipFar returns how many windows come before the first one that differs in at most so many bits.
// A search spends most of its time here.
func skipFar(windows []uint32, window uint32, most int) int {
	for i, other := range windows {
		if bits.OnesCount32(window^other) <= most {
			return i
		}
	}
	return len(windows)
}

// firstNear returns the first part under which a code is found that differs in these bits.
func firstNear(differ uint64) int {
	for i := range parts {
		part, window := cut(differ, i)
		if n := bits.OnesCount16(part); n <= partRadius && n+bits.OnesCount32(window) <= ringRadius {
			return i
		}
	}
	return -1
}
