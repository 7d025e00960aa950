package iscc

import "math/bits"

// The first 64 bits of a code are cut into a ring of four parts of 16 bits. Similar codes differ in
// at most radius bits in one part (Norouzi, Punjani and Fleet: Fast Search in Hamming Space with
// Multi-Index Hashing, 2012). That part can even be chosen so that it and the next two, its window,
// differ in at most ringRadius bits together: start the ring where the running sum of the
// differences is furthest above its average. A list keeps the windows of its codes, so a search
// reads memory in order, and looks at the rest of only about one code in three thousand.
const (
	parts      = 4
	radius     = firstThreshold / parts
	ringRadius = firstThreshold * 3 / parts

	// blockCodes is how many bodies are allocated at once, so that a large index is never copied.
	blockCodes = 1 << 12
)

// flips has the values of 16 bits in which at most radius bits are set.
var flips = func() (all []uint16) {
	for value := range 1 << 16 {
		if bits.OnesCount(uint(value)) <= radius {
			all = append(all, uint16(value))
		}
	}
	return all
}()

// Index finds similar codes among up to 2³² of MaxBits, which take about 80 bytes each. The zero
// value is empty. Searches may run at the same time, but not beside Add.
type Index struct {
	bodies []*[blockCodes][4]uint64
	media  []Medium
	byPart *[parts][1 << 16]list
}

// list has the codes that have the same value in one part.
type list struct{ windows, numbers []uint32 }

// cut returns a part of a word, and the two parts that follow it in the ring.
func cut(word uint64, i int) (part uint16, window uint32) {
	word = bits.RotateLeft64(word, -16*i)
	return uint16(word), uint32(word >> 16)
}

// Add adds a code. Codes are numbered from 0.
func (x *Index) Add(c Code) {
	if x.byPart == nil {
		x.byPart = new([parts][1 << 16]list)
	}
	number := len(x.media)
	for i := range parts {
		part, window := cut(c.Body[0], i)
		l := &x.byPart[i][part]
		l.windows, l.numbers = append(l.windows, window), append(l.numbers, uint32(number))
	}
	if number%blockCodes == 0 {
		x.bodies = append(x.bodies, new([blockCodes][4]uint64))
	}
	x.bodies[number/blockCodes][number%blockCodes] = c.Body
	x.media = append(x.media, c.Medium)
}

// Code returns the code that was added with this number.
func (x *Index) Code(number int) Code {
	return Code{x.media[number], MaxBits, x.bodies[number/blockCodes][number%blockCodes]}
}

// Search passes each code that is similar to c to found, once, in no order.
func (x *Index) Search(c Code, found func(number, distance int)) {
	if x.byPart == nil || c.Blank() {
		return
	}
	var near []uint32
	for i := range parts {
		part, window := cut(c.Body[0], i)
		near = near[:0]
		prefetch(&x.byPart[i], part)
		for _, flip := range flips {
			near = x.byPart[i][part^flip].appendNear(near, window, ringRadius-bits.OnesCount16(flip))
		}
		for _, number := range near {
			if other := x.Code(int(number)); c.Similar(other) && firstNear(c.Body[0]^other.Body[0]) == i {
				found(int(number), c.Distance(other))
			}
		}
	}
}

// prefetch reads the lists near a part into the processor's cache. These reads do not depend on each
// other, so the processor waits for many of them at once. A search would wait for each in turn. Go
// has no instruction for this, and would drop the reads if the function were inlined.
//
//go:noinline
func prefetch(lists *[1 << 16]list, part uint16) (sum uint32) {
	const perCacheLine = 16
	for _, flip := range flips {
		sum += uint32(len(lists[part^flip].windows))
	}
	for _, flip := range flips {
		windows := lists[part^flip].windows
		for i := 0; i < len(windows); i += perCacheLine {
			sum += windows[i]
		}
	}
	return sum
}

// appendNear appends the numbers of the codes whose windows differ in at most so many bits.
func (l *list) appendNear(near []uint32, window uint32, most int) []uint32 {
	for i := skipFar(l.windows, window, most); i < len(l.windows); i += 1 + skipFar(l.windows[i+1:], window, most) {
		near = append(near, l.numbers[i])
	}
	return near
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
		if n := bits.OnesCount16(part); n <= radius && n+bits.OnesCount32(window) <= ringRadius {
			return i
		}
	}
	return -1
}
