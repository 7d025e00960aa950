package detail

import "math"

// This file refines a guess to a small fraction of a cell, by the method of Gauss and Newton.

const (
	unknowns    = 5 // the frame's X, Y, Width and Height, and the contrast
	coarseSteps = 3
	fineSteps   = 7 // at most
	// All of these are in cells.
	nudge       = 0.05  // by which the frame is moved to find the slopes
	stale       = 0.15  // after the frame has moved so far, the slopes are measured again
	longestMove = 0.7   // of one step
	settled     = 0.004 // a step that is shorter than this is not taken
)

// alignment is the frame in which a copy agrees best with the code, and what the copy shows there.
type alignment struct {
	measures
	frame Box
	seen  []bool
	gain  float64 // restores the original's contrast
}

// align improves a frame. A coarse alignment uses only the sketch, which tolerates a larger error.
func (c *Code) align(grey plane, frame Box, coarse bool) alignment {
	measure, steps := c.measure, fineSteps
	if coarse {
		measure, steps = c.measureSketch, coarseSteps
	}
	a := alignment{measure(grey, frame), frame, c.visible(grey, frame), 1}
	var across, down []float64
	moved := math.Inf(1)
	for range steps {
		cell := frame.Width / float64(c.columns)
		if moved > stale {
			right, below := frame, frame
			right.X, below.Y = frame.X+nudge*cell, frame.Y+nudge*cell
			across, down, moved = a.slopes(measure(grey, right)), a.slopes(measure(grey, below)), 0
		}
		move := c.bestMove(a, across, down, coarse)
		longest := 0.0
		for i, part := range []*float64{&frame.X, &frame.Y, &frame.Width, &frame.Height} {
			*part += min(max(move[i], -longestMove), longestMove) * cell
			longest = max(longest, math.Abs(move[i]))
		}
		if max(longest, math.Abs(move[4])) < settled {
			break
		}
		if moved += longest; !coarse {
			a.gain = min(max(a.gain+move[4], 0.8), 1.3)
		}
		a = alignment{measure(grey, frame), frame, c.visible(grey, frame), a.gain}
	}
	return a
}

// fit says how well the sketch agrees, up to 1.
func (c *Code) fit(a alignment) float64 {
	agreeing, marked := 0.0, 1.0
	for cell, seen := range a.seen {
		if sign := c.sign(perCell * cell); seen && sign != 0 {
			agreeing, marked = agreeing+sign*math.Copysign(1, a.values[perCell*cell]), marked+1
		}
	}
	return agreeing / marked
}

// slopes returns how much each value changes for each cell that the frame moves. It overwrites the
// measures of the nudged frame.
func (m measures) slopes(nudged measures) []float64 {
	for i, value := range m.values {
		nudged.values[i] = (nudged.values[i] - value) / nudge
	}
	return nudged.values
}

// bestMove returns the change of the unknowns that removes most of the misses. Large misses count
// less, so that a changed region does not pull the frame away.
func (c *Code) bestMove(a alignment, across, down []float64, coarse bool) [unknowns]float64 {
	// The values inside their intervals give no pull, so a plain step would fall short.
	const boldness = 1.6
	var system [unknowns][unknowns + 1]float64
	for i := range system {
		system[i][i] = 1
	}
	for i, value := range a.values {
		cell, miss := i/perCell, c.miss(i, a.gain*value)
		if miss == 0 || !a.seen[cell] || coarse && i%perCell != 0 {
			continue
		}
		u, v := float64(cell%c.columns)/float64(c.columns-1), float64(cell/c.columns)/float64(c.rows-1)
		noise := 2 + 0.3*a.contrast[cell]
		weight := 1 / (miss*miss + noise*noise)
		terms := [unknowns + 1]float64{across[i], down[i], across[i] * u, down[i] * v, value, boldness * miss}
		for row := range system {
			for column, term := range terms {
				system[row][column] += weight * terms[row] * term
			}
		}
	}
	return solve(system)
}

// solve solves linear equations whose matrix is positive definite.
func solve(system [unknowns][unknowns + 1]float64) (solution [unknowns]float64) {
	for pivot := range system {
		for row := range system {
			if row == pivot {
				continue
			}
			factor := system[row][pivot] / system[pivot][pivot]
			for column := range system[row] {
				system[row][column] -= factor * system[pivot][column]
			}
		}
	}
	for i := range solution {
		solution[i] = system[i][unknowns] / system[i][i]
	}
	return solution
}
