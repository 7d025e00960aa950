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
			if c.distance(other) >= c.distance(best) {
				break
			}
			at, best = next, other
		}
	}
	best.enlarge(frames[at], factor)
	result := c.judge(best, inVideo)
	if result.limit > 0 {
		result.excesses = c.excesses(best, result.limit)
	}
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

// inVideo depends less on contrast than inPicture does. A video's compression wipes out faint texture
// and keeps strong edges, such as those of lips.
var inVideo = tolerance{levels: 1.5, share: 0.15, miss: (*Code).miss, peak: toleratedInVideo}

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
		if distance := c.distance(&a); distance < least {
			best, least = i, distance
		}
	}
	return best
}

// distance ranks the frames of a copy. Many small misses count for more than a few large ones. Otherwise
// a frame with new lips would lose to a neighbour in which the lips happen to fit, but all else has moved.
func (c *Code) distance(a *aligned) float64 {
	const smallScore = 0.25
	return c.meanScore(a, func(score float64) float64 { return math.Log1p(score / smallScore) })
}

// misfit returns the mean score of the cells that the copy shows.
func (c *Code) misfit(a *aligned) float64 {
	return c.meanScore(a, func(score float64) float64 { return score })
}

func (c *Code) meanScore(a *aligned, weigh func(score float64) float64) float64 {
	sum, count := 0.0, 1.0
	for cell, score := range c.scores(a, inVideo) {
		if a.seen[cell] {
			sum += weigh(score)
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
	return fast || c.judge(&mixed, inVideo).Outcome == NoDifference
}

// recurringMisses are the ways in which Recurrence counts. The first notices a face that is merely smoother.
var recurringMisses = []func(*Code, int, float64) float64{(*Code).miss, (*Code).unexplainedMiss}

// excesses returns the scores of a frame's cells by each of recurringMisses, as multiples of a limit.
func (c *Code) excesses(a *aligned, limit float64) (all []plane) {
	for _, miss := range recurringMisses {
		t := inVideo
		t.miss = miss
		excesses := newPlane(c.columns, c.rows)
		for cell, score := range c.scores(a, t) {
			if a.seen[cell] {
				excesses.values[cell] = score / limit
			}
		}
		all = append(all, excesses)
	}
	return all
}

// unexplainedMiss weighs a miss by how unlike compression it is. Compression fades detail, so an interval
// is widened towards zero. It keeps the coarse shapes of the sketch, so their misses count for more. In a
// dark or soft picture, new lips change little else.
func (c *Code) unexplainedMiss(value int, measured float64) float64 {
	const faded = 0.7
	const sketchWeight, checkWeight = 2.7, 0.9
	low := min(c.low[value], faded*c.low[value])
	high := max(c.high[value], faded*c.high[value])
	miss := min(max(measured, low), high) - measured
	if value%perCell == 0 {
		return sketchWeight * miss
	}
	return checkWeight * miss
}

// Recurrence says how much the results for several frames of one video miss in the same place. It is 0
// if they fit exactly, and 1 if one place is changed in all of them. Compression spoils another place in
// each frame, whereas new lips stay where they are, even if they are too faint to show in one frame.
func Recurrence(frames []Result) float64 {
	sums := make([]float64, len(recurringMisses)*maxCells)
	for _, frame := range frames {
		for way, excesses := range frame.excesses {
			// The blur allows a face to move a little. The bound and the root keep one frame from deciding.
			for cell, excess := range excesses.blurred().values {
				sums[way*maxCells+cell] += math.Sqrt(min(excess, 1)) / float64(len(frames))
			}
		}
	}
	return slices.Max(sums)
}
