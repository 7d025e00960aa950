package iscc

import "mirnode/internal/base/hamming"

// Index finds similar codes among up to 2³² of MaxBits, which take about 65 bytes each. The zero
// value is empty. Searches may run at the same time, but not beside Add.
type Index struct {
	bodies hamming.Index
	media  []Medium
}

// Add adds a code. Codes are numbered from 0.
func (x *Index) Add(c Code) {
	x.bodies.Append(c.Body)
	x.bodies.Arrange()
	x.media = append(x.media, c.Medium)
}

// Code returns the code that was added with this number.
func (x *Index) Code(number int) Code { return Code{x.media[number], MaxBits, x.bodies.Body(number)} }

// Search passes each code that is similar to c to found, once, in no order.
func (x *Index) Search(c Code, found func(number, distance int)) {
	x.bodies.Search(c.Body[0], func(number int) {
		if other := x.Code(number); c.Similar(other) {
			found(number, c.Distance(other))
		}
	})
}
