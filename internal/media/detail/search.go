package detail

import (
	"cmp"
	"math"
	"slices"
)

// This file finds the signed picture in a copy to within half a cell.

const (
	// The signed picture is sought at these multiples of the largest size that fits into the copy. It
	// is larger in a cropped copy, and smaller in a screenshot.
	largestScale, smallestScale = 1.15, 0.55
	// overhang is the share of the signed picture that may be cut off on any side.
	overhang = 0.125
	// searchPixels is a cell's side in the small picture that is searched, at the scale 1.
	searchPixels = 5.6
	// A position is given up as soon as it cannot reach leastScore, or nearBest of the best so far.
	leastScore, nearBest = 0.15, 0.8
	// probesAtOnce is how many cells are added up before that is checked.
	probesAtOnce = 16
	maxGuesses   = 3
	// levels bounds the values of the copy's sketch. They are whole numbers, so that they fit into bytes.
	levels = 127
)

// guess is where the signed picture may lie, in shares of the copy. If it is mirrored, the frame
// refers to the copy's mirror image.
type guess struct {
	frame    Box
	mirrored bool
	score    float64
}

// probes returns the inner cells that are darker or lighter than their neighbours. Their order is
// scattered, so that the first few already stand for the whole picture.
func (c *Code) probes() (cells []int) {
	const prime, stride = 1511, 933
	for i := range prime {
		cell := i * stride % prime
		x, y := cell%c.columns, cell/c.columns
		if x > 0 && y > 0 && x < c.columns-1 && y < c.rows-1 && c.sign(perCell*cell) != 0 {
			cells = append(cells, cell)
		}
	}
	return cells
}

// fitting returns the width of the largest frame that fits into a picture.
func (c *Code) fitting(width, height int) float64 {
	return min(float64(width), float64(height)*c.aspect)
}

// shrunk returns a copy at the size at which it is searched.
func (c *Code) shrunk(grey plane) plane {
	zoom := searchPixels * float64(c.columns) / c.fitting(grey.width, grey.height)
	width, height := int(float64(grey.width)*zoom+0.5), int(float64(grey.height)*zoom+0.5)
	return grey.sample(Box{0, 0, float64(grey.width), float64(grey.height)}, width, height, usualSigma)
}

// search correlates the sketch with a shrunk copy at every scale and half cell, and returns the best guesses.
func (c *Code) search(small plane) (guesses []guess) {
	width, height := small.width, small.height
	s := searcher{Code: c, cells: c.probes(), width: width, height: height, sums: summed(small), floor: leastScore}
	s.margin = int((overhang*float64(max(c.columns, c.rows))+2)*searchPixels*largestScale*1.25) + 1
	step := math.Exp(-1 / float64(max(c.columns, c.rows))) // the frame's edges move by half a cell
	for scale := largestScale; scale > smallestScale; scale *= step {
		if best := s.atScale(scale * searchPixels); best.score > 0 {
			guesses = append(guesses, best)
		}
	}
	guesses = slices.DeleteFunc(guesses, func(g guess) bool { return g.score < s.floor })
	slices.SortStableFunc(guesses, func(a, b guess) int { return cmp.Compare(b.score, a.score) })
	return guesses[:min(len(guesses), maxGuesses)]
}

// searcher has the state of one search.
type searcher struct {
	*Code
	cells         []int // the probes
	width, height int   // of the small picture
	sums          plane
	floor         float64 // the score that a position must reach

	// sketch has the small picture's own sketch for a cell of side pixels at every pixel.
	// It is surrounded by a margin of zeros.
	sketch               []int8
	stride, side, margin int
}

// summed returns the sum of all values above and to the left of each corner between pixels.
func summed(p plane) plane {
	sums := newPlane(p.width+1, p.height+1)
	for y := range p.height {
		above, row, line := sums.row(y), sums.row(y+1), 0.0
		for x, value := range p.row(y) {
			line += value
			row[x+1] = above[x+1] + line
		}
	}
	return sums
}

// means writes the means of the squares whose upper left corners are at x, y and to the right of it.
// It takes only the part of each square that lies inside the small picture.
func (s *searcher) means(out []float64, x, y, side int) {
	top, bottom := max(y, 0), min(y+side, s.height)
	above, below := s.sums.row(top), s.sums.row(bottom)
	for i := range out {
		left, right := max(x+i, 0), min(x+i+side, s.width)
		out[i] = (below[right] - below[left] - above[right] + above[left]) / float64((right-left)*(bottom-top))
	}
}

func (s *searcher) drawSketch(side int) {
	s.side = side
	s.stride = s.width + 2*s.margin
	s.sketch = make([]int8, s.stride*(s.height+2*s.margin))
	inner, outer := make([]float64, s.width-side+1), make([]float64, s.width-side+1)
	for y := range s.height - side + 1 {
		s.means(inner, 0, y, side)
		s.means(outer, -side, y-side, 3*side)
		row := s.sketch[(y+s.margin)*s.stride+s.margin:]
		for x := range inner {
			lighter := inner[x] - outer[x]
			row[x] = int8(levels * lighter / (math.Abs(lighter) + s.sketchUnit/2))
		}
	}
}

// atScale returns the best position for cells of a width. Its score is 0 if none is good enough.
func (s *searcher) atScale(cellWidth float64) (best guess) {
	if side := int(cellWidth + 0.5); side != s.side {
		s.drawSketch(side)
	}
	width := cellWidth * float64(s.columns)
	height := width / s.aspect
	cellHeight := height / float64(s.rows)
	offsets, signs := make([]int, len(s.cells)), make([]int, len(s.cells))
	for _, mirrored := range []bool{false, true} {
		for i, cell := range s.cells {
			column := cell % s.columns
			if mirrored {
				column = s.columns - 1 - column
			}
			x := int((float64(column)+0.5)*cellWidth - float64(s.side)/2 + 0.5)
			y := int((float64(cell/s.columns)+0.5)*cellHeight - float64(s.side)/2 + 0.5)
			offsets[i], signs[i] = (y+s.margin)*s.stride+x+s.margin, int(s.sign(perCell*cell))
		}
		across := positions(width, cellWidth, s.width)
		for _, y := range positions(height, cellHeight, s.height) {
			for _, x := range across {
				if score := s.score(y*s.stride+x, offsets, signs); score > best.score {
					best = guess{Box{float64(x), float64(y), width, height}, mirrored, score}
					s.floor = max(s.floor, nearBest*score)
				}
			}
		}
	}
	if best.frame = best.frame.scaled(1/float64(s.width), 1/float64(s.height)); best.mirrored {
		best.frame.X = 1 - best.frame.X - best.frame.Width
	}
	return best
}

// positions returns the pixels, half a cell apart, at which a frame of a length may begin.
func positions(length, cell float64, size int) (all []int) {
	for at := -overhang * length; at <= float64(size)-(1-overhang)*length; at += cell / 2 {
		all = append(all, int(math.Floor(at+0.5)))
	}
	return all
}

// score returns how well the probes agree with the copy at a position, up to 1. It returns 0 as soon
// as they have fallen further behind the floor than chance explains.
func (s *searcher) score(at int, offsets, signs []int) float64 {
	const chance = 1.3
	sum, sketch := 0, s.sketch
	signs = signs[:len(offsets)]
	for i, offset := range offsets {
		sum += signs[i] * int(sketch[at+offset])
		if (i+1)%probesAtOnce != 0 {
			continue
		}
		if n := float64(i + 1); float64(sum) < levels*(n*s.floor-chance*math.Sqrt(n)) {
			return 0
		}
	}
	return float64(sum) / float64(levels*len(offsets))
}
