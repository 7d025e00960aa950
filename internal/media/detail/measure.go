package detail

import (
	"math"
	"math/bits"
	"sync"
)

const (
	perCell = 3 // values: the sketch, and two checks
	fine    = 3 // samples along a cell's side
)

// grid is how a picture is divided into cells.
type grid struct{ columns, rows int }

func (g grid) cells() int { return g.columns * g.rows }

func (g grid) valid() bool {
	return min(g.columns, g.rows) >= shortestSide && max(g.columns, g.rows) <= longestSide &&
		g.cells() > maxCells/2 && g.cells() <= maxCells
}

// patterns returns 18 bits for each cell, which are the signs of its two checks. They come from a
// xorshift generator, and the two rows of nine are as close to orthogonal as nine signs can be.
var patterns = sync.OnceValue(func() (all []uint32) {
	for state := uint32(0x9E3779B9); len(all) < maxCells; {
		state ^= state << 13
		state ^= state >> 17
		state ^= state << 5
		if differing := bits.OnesCount32((state ^ state>>9) & 0x1ff); differing == 4 || differing == 5 {
			all = append(all, state)
		}
	}
	return all
})

// measures are what a part of a picture shows, in grey levels.
type measures struct {
	values   []float64 // perCell for each cell
	contrast []float64 // of each cell's fine samples
}

// measure lays the grid over a frame, which may reach beyond the picture.
func (g grid) measure(grey plane, frame Box) measures {
	samples := grey.sample(frame, fine*g.columns, fine*g.rows, usualSigma)
	smooth, means := samples.blurred().blurred().blurred(), samples.reduced(fine)
	around := means.blurred()
	m := measures{make([]float64, perCell*g.cells()), make([]float64, g.cells())}
	for cell, signs := range patterns()[:g.cells()] {
		corner := fine * (cell/g.columns*samples.width + cell%g.columns)
		var first, second, energy float64
		for i := range fine * fine {
			at := corner + i/fine*samples.width + i%fine
			band := samples.values[at] - smooth.values[at]
			first += band * (float64(signs>>i&1)*2 - 1)
			second += band * (float64(signs>>(i+9)&1)*2 - 1)
			energy += band * band
		}
		copy(m.values[perCell*cell:], []float64{means.values[cell] - around.values[cell], first / fine, second / fine})
		m.contrast[cell] = math.Sqrt(energy) / fine
	}
	return m
}

// measureSketch estimates only the sketch, from one sample for each cell, which takes a fraction of the
// time. The checks stay zero, and the sketch's size stands in for the contrast.
func (g grid) measureSketch(grey plane, frame Box) measures {
	const sigma = 0.33 // as wide as a cell's fine samples are together
	means := grey.sample(frame, g.columns, g.rows, sigma)
	m := measures{make([]float64, perCell*g.cells()), make([]float64, g.cells())}
	for cell, around := range means.blurred().values {
		m.values[perCell*cell] = means.values[cell] - around
		m.contrast[cell] = math.Abs(m.values[perCell*cell])
	}
	return m
}

// visible says which cells lie inside the picture together with all their neighbours. It leaves out
// three cells at each corner, because apps show pictures with rounded corners.
func (g grid) visible(grey plane, frame Box) []bool {
	inside := func(i, count int, start, length float64, size int) bool {
		const margin = 0.8 // of a cell
		cell := length / float64(count)
		first, last := float64(max(i-1, 0))+0.5-margin, float64(min(i+1, count-1))+0.5+margin
		return start+first*cell > 0 && start+last*cell < float64(size)
	}
	seen := make([]bool, g.cells())
	for cell := range seen {
		x, y := cell%g.columns, cell/g.columns
		corner := min(x, g.columns-1-x)+min(y, g.rows-1-y) < 2
		seen[cell] = !corner && inside(x, g.columns, frame.X, frame.Width, grey.width) &&
			inside(y, g.rows, frame.Y, frame.Height, grey.height)
	}
	return seen
}
