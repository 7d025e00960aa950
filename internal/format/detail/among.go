package detail

import (
	"image"
	"math"
	"slices"
)

// Aspect returns the signed picture's width divided by its height.
func (c *Code) Aspect() float64 {
	return c.aspect * float64((c.columns+1)*c.rows) / float64(c.columns*(c.rows+1))
}

// Hint is what a caller knows about the frames of a copy.
type Hint struct {
	// Box and Mirrored say where the signed picture probably lies, as for [Code.CompareAt]. They count if
	// a search finds nothing, as happens with a faint picture or a fast pan.
	Box      Box
	Mirrored bool
	// Dropped is how many frames the copy has dropped for each that it has kept, up to 1. A difference
	// that a dropped frame explains gives the outcome Unknown.
	Dropped float64
}

// CompareAmong is [Code.Compare] for one or more consecutive frames of a video, which have the same
// size. It returns the position of the frame that fits best, and the result for that frame.
func (c *Code) CompareAmong(frames []*image.Gray, hint Hint) (int, Result) {
	middle := len(frames) / 2
	factor, ok := c.reductionOf(frames[middle])
	if !ok {
		return middle, Result{Outcome: Unknown}
	}
	grey := planeOf(frames[middle], factor)
	g, found := c.bestGuess(c.shrunk(grey))
	if !found {
		g = guess{frame: c.frameIn(hint.Box), mirrored: hint.Mirrored}
	}
	g = c.refine(grey, g).guess()
	at := c.bestInPlace(frames, factor, g)
	best := c.refine(planeOf(frames[at], factor), g)
	// If the camera moves, the place favours the middle frame. Neighbours therefore get their own alignment.
	for _, step := range []int{-1, 1} {
		for next := at + step; next >= 0 && next < len(frames); next += step {
			other := c.refine(planeOf(frames[next], factor), best.guess())
			if c.misfit(other) >= c.misfit(best) {
				break
			}
			at, best = next, other
		}
	}
	best.enlarge(frames[at], factor)
	result := c.judge(best, toleratedInVideo)
	if hint.Dropped == 0 || result.Outcome == NoDifference {
		return at, result
	}
	before := c.refine(planeOf(frames[max(at-1, 0)], factor), best.guess())
	after := c.refine(planeOf(frames[min(at+1, len(frames)-1)], factor), best.guess())
	if c.mayBeDropped(best, before, after, hint.Dropped) {
		return at, Result{Outcome: Unknown}
	}
	return at, result
}

// toleratedInVideo is toleratedScore for a frame. A video's compression leaves a still background
// nearly intact and spoils what moves, so the noise is taken from the worse cells. The median bounds
// it, because a large change would otherwise pass for noise.
func toleratedInVideo(usual []float64, _ float64) float64 {
	const cleanPeak, cleanGain = 8, 18 // for a copy with hardly any noise
	const usualPeak, usualGain, mostPeak = 14, 6, 120
	const worsePercent, mostOverMedian = 85, 6
	noise := min(usual[len(usual)*worsePercent/100], 1+mostOverMedian*usual[len(usual)/2])
	return min(cleanPeak+cleanGain*noise, usualPeak+usualGain*noise, mostPeak)
}

// bestInPlace returns the position of the frame that fits best without being aligned.
func (c *Code) bestInPlace(frames []*image.Gray, factor int, g guess) (best int) {
	least := math.Inf(1)
	for i, frame := range frames {
		grey := planeOf(frame, factor)
		if g.mirrored {
			grey = grey.mirrored()
		}
		box := g.frame.scaled(float64(grey.width), float64(grey.height))
		a := aligned{alignment: alignment{c.measure(grey, box), box, c.visible(grey, box), 1}, pixels: usualPixels}
		if misfit := c.misfit(&a); misfit < least {
			best, least = i, misfit
		}
	}
	return best
}

// misfit returns the mean score of the cells that the copy shows.
func (c *Code) misfit(a *aligned) float64 {
	sum, count := 0.0, 1.0
	for cell, score := range c.scores(a) {
		if a.seen[cell] {
			sum += score
			count++
		}
	}
	return sum / count
}

// guess returns the alignment as the starting point for another frame.
func (a *aligned) guess() guess {
	g := guess{frame: a.frame, mirrored: a.mirrored}
	if a.mirrored {
		g.frame.X = 1 - a.frame.X - a.frame.Width
	}
	return g
}

// mayBeDropped reports whether the signed frame may be a missing neighbour of a. That is so if its values
// lie within the range of three frames, widened by a share, or if the picture moves too fast to tell.
func (c *Code) mayBeDropped(a, before, after *aligned, share float64) bool {
	const fastMisfit = 30
	mixed := *a
	mixed.values = slices.Clone(a.values)
	for i, value := range a.values {
		low, high := min(value, before.values[i], after.values[i]), max(value, before.values[i], after.values[i])
		slack := share * (high - low)
		mixed.values[i] = min(max(value+c.miss(i, value), low-slack), high+slack)
	}
	fast := c.misfit(a) > fastMisfit && c.misfit(&mixed) < c.misfit(a)*2/3
	return fast || c.judge(&mixed, toleratedInVideo).Outcome == NoDifference
}
