package detail

import (
	"image"
	"math"
)

// Outcome is what a comparison has found.
type Outcome string

// The outcomes. None of them says that two pictures are the same, because a small change can be missed.
const (
	NoDifference Outcome = "no-difference"
	Different    Outcome = "different" // in the regions of the result
	Layout       Outcome = "layout"    // at most the layout is alike
	Unknown      Outcome = "unknown"   // the copy is too small, or shows too little
)

// Result is the result of a comparison.
type Result struct {
	Outcome Outcome `json:"outcome"`
	// Frame is the part of the copy that was compared, for NoDifference and Different.
	Frame Box `json:"frame,omitzero"`
	// Covered is the share of the signed picture that was compared, for the same outcomes.
	Covered float64 `json:"covered,omitzero"`
	// CutOff is the largest share of the signed picture's width or height that lies beyond one edge of
	// the copy, for the same outcomes. Unlike Covered, it is exact to a small fraction of a cell.
	CutOff float64 `json:"-"`
	// Excess is the worst cell's score as a multiple of what is tolerated, for the same outcomes.
	Excess float64 `json:"-"`
	// Mirrored means that the copy is a mirror image of the signed picture, for the same outcomes. It can
	// go either way for a symmetrical picture.
	Mirrored bool `json:"-"`
	// Regions are where the copy differs, from the top down.
	Regions []Box `json:"regions,omitempty"`

	limit    float64 // the score above which a cell differs
	excesses []plane // of each cell of a video's signed frame, by each of recurringMisses
}

const (
	// mostSurroundings bounds a copy's area, as a multiple of the largest frame that fits into it.
	mostSurroundings = 8
	// The fit is how well the sketch agrees, up to 1. Below leastFit, the pictures are not the same.
	leastFit = 0.5
	// The first guess counts if its coarse fit is above hopelessFit, and another one if it is clearly
	// better than the best so far.
	hopelessFit, clearlyBetter = 0.4, 0.02
	// A tolerance applies exactly to a copy with usualPixels along a cell's side. It narrows as the copy
	// grows, up to mostPixels.
	usualPixels, mostPixels = 8, 24
	// If the usual score is above mostNoise, more than half of the cells differ.
	mostNoise = 52
)

// tolerance says how far an honest copy may be from a code.
type tolerance struct {
	// A value may miss its interval by some grey levels, and by a share of its cell's contrast.
	levels, share float64
	// miss returns how many grey levels count against a measured value.
	miss func(c *Code, value int, measured float64) float64
	// peak returns the score above which a cell differs, given the sorted scores of the cells that show
	// something, and the pixels along a cell's side.
	peak func(usual []float64, pixels float64) float64
}

var inPicture = tolerance{levels: 1, share: 0.25, miss: (*Code).miss, peak: toleratedScore}

// aligned is a copy as it is measured in one frame.
type aligned struct {
	alignment
	mirrored bool
	pixels   float64 // along a cell's side in the copy
}

// Compare looks for the signed picture in a copy, which must have its borders, and reports where the
// two differ. The copy may be scaled, compressed, mirrored, cropped by 10 % or part of a screenshot.
func (c *Code) Compare(picture *image.Gray) Result {
	factor, ok := c.reductionOf(picture)
	if !ok {
		return Result{Outcome: Unknown}
	}
	grey := planeOf(picture, factor)
	g, found := c.bestGuess(c.shrunk(grey))
	if !found {
		return Result{Outcome: Layout}
	}
	best := c.refine(grey, g)
	best.enlarge(picture, factor)
	return c.judge(best, inPicture)
}

// reductionOf returns the factor by which a copy is reduced for a search, or false if it cannot be compared.
func (c *Code) reductionOf(picture *image.Gray) (factor int, ok bool) {
	width, height := picture.Rect.Dx(), picture.Rect.Dy()
	fitting := c.fitting(width, height)
	cell := fitting / float64(c.columns)
	tooLong := float64(width*height) > mostSurroundings*fitting*fitting/c.aspect
	return reduction(smallestScale * cell), cell >= leastPixels && !tooLong && len(c.probes()) >= leastDetail
}

// enlarge makes what was measured on a reduced picture refer to the picture itself. The reduction has
// dropped the last few rows and columns, which the copy does not lack.
func (a *aligned) enlarge(picture *image.Gray, factor int) {
	size := picture.Rect.Size()
	kept := size.Div(factor).Mul(factor)
	a.pixels *= float64(factor)
	a.frame = a.frame.scaled(float64(kept.X)/float64(size.X), float64(kept.Y)/float64(size.Y))
}

// bestGuess searches a shrunk copy, aligns the guesses coarsely, and returns the one that fits best.
func (c *Code) bestGuess(small plane) (best guess, found bool) {
	width, height, goal := float64(small.width), float64(small.height), hopelessFit
	for _, g := range c.search(small) {
		grey := small
		if g.mirrored {
			grey = small.mirrored()
		}
		a := c.align(grey, g.frame.scaled(width, height), true)
		fit := c.fit(a)
		if fit > goal {
			g.frame = a.frame.scaled(1/width, 1/height)
			best, found, goal = g, true, fit+clearlyBetter
		}
		if fit <= hopelessFit || goal >= 1 {
			break
		}
	}
	return best, found
}

// refine aligns and measures a copy. The frame of the result refers to the copy as it is, even if mirrored.
func (c *Code) refine(whole plane, g guess) *aligned {
	factor := reduction(g.frame.Width * float64(whole.width) / float64(c.columns))
	grey := whole.thinned(factor)
	if g.mirrored {
		grey = grey.mirrored()
	}
	width, height := float64(whole.width)/float64(factor), float64(whole.height)/float64(factor)
	a := &aligned{alignment: c.align(grey, g.frame.scaled(width, height), false), mirrored: g.mirrored}
	for cell := range a.contrast {
		a.contrast[cell] *= a.gain
	}
	for i := range a.values {
		a.values[i] *= a.gain
	}
	if g.mirrored {
		a.frame.X = float64(grey.width) - a.frame.X - a.frame.Width
	}
	a.pixels = a.frame.Width * float64(factor) / float64(c.columns)
	a.frame = a.frame.scaled(1/width, 1/height)
	return a
}

// judge finds the cells that score more than is tolerated.
func (c *Code) judge(a *aligned, t tolerance) Result {
	scores := c.scores(a, t)
	var usual []float64 // the scores of the cells that show something in either picture
	seen := 0
	for cell, score := range scores {
		if !a.seen[cell] {
			continue
		}
		seen++
		first := perCell * cell
		if a.contrast[cell] > 4 || c.sign(first) != 0 || c.sign(first+1) != 0 || c.sign(first+2) != 0 {
			usual = append(usual, score)
		}
	}
	if a.pixels < leastPixels || len(usual) < leastDetail {
		return Result{Outcome: Unknown}
	}
	noise := median(usual)
	if c.fit(a.alignment) < leastFit || noise > mostNoise {
		return Result{Outcome: Layout}
	}
	peak := t.peak(usual, a.pixels)
	r := Result{Outcome: NoDifference, Frame: a.frame.clipped(), Covered: float64(seen) / float64(len(scores))}
	r.limit = peak
	r.Mirrored = a.mirrored
	changed := make([]bool, len(scores))
	for cell, score := range scores {
		if a.seen[cell] {
			changed[cell] = score > peak
			r.Excess = max(r.Excess, score/peak)
		}
	}
	r.CutOff = max(cutOff(a.frame.X, a.frame.Width, c.columns), cutOff(a.frame.Y, a.frame.Height, c.rows))
	for _, cells := range c.clusters(changed) {
		r.Outcome, r.Regions = Different, append(r.Regions, a.place(cells, c.grid))
	}
	return r
}

// cutOff returns [Result.CutOff] along one axis, for a frame in shares of the copy. The signed picture
// reaches half a cell beyond each end of the frame.
func cutOff(start, length float64, cells int) float64 {
	margin := length / float64(cells) / 2
	return max(margin-start, start+length+margin-1, 0) / (length + 2*margin)
}

// toleratedScore returns the score above which a cell differs.
//
// The coarser of the two pictures must set the tolerance, but a code does not say how large or how
// compressed its picture was, and a large copy may have been enlarged from a thumbnail. The usual score,
// or noise, measures all of that: it is near zero only if both pictures are sharp. An honest copy's
// worst cell scores a few dozen times the noise, and a changed word hundreds of times. The allowance is
// bounded, so that added grain cannot hide a clear change. A large copy may need more of it, because
// its scores assume a narrow tolerance.
func toleratedScore(usual []float64, pixels float64) float64 {
	const leastPeak, noiseGain, mostPerPixel = 12, 24, 5
	noise := usual[len(usual)/2]
	return leastPeak + min(noiseGain*noise, mostPerPixel*min(max(pixels, usualPixels), mostPixels))
}

// scores says for each cell how badly it and its neighbours miss their intervals. A small copy has
// lost more, so it gets a wider tolerance.
func (c *Code) scores(a *aligned, t tolerance) []float64 {
	const worstMiss = 5 // tolerances
	own := newPlane(c.columns, c.rows)
	for i, value := range a.values {
		if cell := i / perCell; a.seen[cell] {
			allowed := (t.levels + t.share*a.contrast[cell]) * usualPixels / min(max(a.pixels, 1), mostPixels)
			miss := min(math.Abs(t.miss(c, i, value))/allowed, worstMiss)
			own.values[cell] += 9 * miss * miss // blurred divides by nine
		}
	}
	return own.blurred().values
}

// clusters returns the bounds of each group of changed cells that touch each other. It clears changed.
func (g grid) clusters(changed []bool) (all []image.Rectangle) {
	var grow func(x, y int) image.Rectangle
	grow = func(x, y int) (bounds image.Rectangle) {
		if x < 0 || y < 0 || x >= g.columns || y >= g.rows || !changed[y*g.columns+x] {
			return bounds
		}
		changed[y*g.columns+x], bounds = false, image.Rect(x, y, x+1, y+1)
		for i := range 9 {
			bounds = bounds.Union(grow(x+i%3-1, y+i/3-1))
		}
		return bounds
	}
	for cell := range changed {
		if changed[cell] {
			all = append(all, grow(cell%g.columns, cell/g.columns))
		}
	}
	return all
}

// place returns where some cells lie in the copy.
func (a *aligned) place(cells image.Rectangle, g grid) Box {
	left := cells.Min.X
	if a.mirrored {
		left = g.columns - cells.Max.X
	}
	box := Box{float64(left), float64(cells.Min.Y), float64(cells.Dx()), float64(cells.Dy())}.
		scaled(a.frame.Width/float64(g.columns), a.frame.Height/float64(g.rows))
	box.X, box.Y = box.X+a.frame.X, box.Y+a.frame.Y
	return box
}

// clipped returns the part of a box that lies between 0 and 1.
func (b Box) clipped() Box {
	x, y := max(b.X, 0), max(b.Y, 0)
	return Box{x, y, min(b.X+b.Width, 1) - x, min(b.Y+b.Height, 1) - y}
}
