package detail

import "math"

// This file refines a guess to a small fraction of a cell, by the method of Gauss and Newton.

const (
	unknowns    = 5 // the frame's X, Y, Width and Height, and the contrast
	maxSteps    = 10
	coarseSteps = 3 // the first steps use only the sketch, which tolerates a larger error
	// All of these are in cells.
	nudge       = 0.05  // by which the frame is moved to find the slopes, and after which they are stale
	longestMove = 0.7   // of one step
	settled     = 0.004 // a step that is shorter than this is the last one
)

// align returns the frame in which the copy agrees best with the code, and the factor that restores
// the original's contrast. It gives up after the coarse steps unless the fit is above a goal, because
// the frame of another picture never settles.
func (c *Code) align(grey plane, frame Box, goal float64) (_ Box, gain float64) {
	gain = 1
	var across, down []float64
	moved := math.Inf(1)
	for step := range maxSteps {
		cell, coarse := frame.Width/float64(c.columns), step < coarseSteps
		m, seen := c.measure(grey, frame), c.visible(grey, frame)
		if step == coarseSteps && c.fit(m, seen) <= goal {
			break
		}
		if moved > nudge {
			across, down, moved = c.slopes(grey, frame, m, nudge*cell, 0), c.slopes(grey, frame, m, 0, nudge*cell), 0
		}
		move := c.bestMove(m, across, down, seen, gain, coarse)
		longest := 0.0
		for i, part := range []*float64{&frame.X, &frame.Y, &frame.Width, &frame.Height} {
			*part += min(max(move[i], -longestMove), longestMove) * cell
			longest = max(longest, math.Abs(move[i]))
		}
		if moved += longest; coarse {
			continue
		}
		gain = min(max(gain+move[4], 0.8), 1.3)
		if max(longest, math.Abs(move[4])) < settled {
			break
		}
	}
	return frame, gain
}

// fit says how well the sketch agrees, up to 1.
func (c *Code) fit(m measures, seen []bool) float64 {
	agreeing, marked := 0.0, 1.0
	for cell := range seen {
		if sign := c.sign(perCell * cell); seen[cell] && sign != 0 {
			agreeing, marked = agreeing+sign*math.Copysign(1, m.values[perCell*cell]), marked+1
		}
	}
	return agreeing / marked
}

// slopes returns how much each value changes for each cell that the frame moves in a direction.
func (c *Code) slopes(grey plane, frame Box, here measures, right, down float64) []float64 {
	frame.X, frame.Y = frame.X+right, frame.Y+down
	slopes := c.measure(grey, frame).values
	for i := range slopes {
		slopes[i] = (slopes[i] - here.values[i]) / nudge
	}
	return slopes
}

// bestMove returns the change of the unknowns that removes most of the misses. Large misses count
// less, so that a changed region does not pull the frame away.
func (c *Code) bestMove(m measures, across, down []float64, seen []bool, gain float64, coarse bool) [unknowns]float64 {
	// The values inside their intervals give no pull, so a plain step would fall short.
	const boldness = 1.6
	var system [unknowns][unknowns + 1]float64
	for i := range system {
		system[i][i] = 1
	}
	for i, value := range m.values {
		cell, miss := i/perCell, c.miss(i, gain*value)
		if miss == 0 || !seen[cell] || coarse && i%perCell != 0 {
			continue
		}
		u, v := float64(cell%c.columns)/float64(c.columns-1), float64(cell/c.columns)/float64(c.rows-1)
		noise := 2 + 0.3*m.contrast[cell]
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
