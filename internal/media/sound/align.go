package sound

import (
	"math"
	"math/bits"
	"slices"
)

const (
	// A check gains a point for each bit by which it is nearer than evenBits, or loses up to mostLoss.
	evenBits, mostLoss = 20, 4
	// A path pays driftCost to be one frame early or late, and jumpCost to continue anywhere else.
	driftCost, jumpCost = 4, 32
	// mostSlip is the number of frames by which neighbouring checks may shift without an edit.
	mostSlip = 3
)

// hit says that a signed check was found at a frame of the reader's sound.
type hit struct {
	frame, check int
	before       *hit
}

// shift returns the frame at which the first signed check would lie.
func (h hit) shift() int { return h.frame - h.check*step }

// path is a way to explain the reader's sound up to some frame.
type path struct {
	score int
	last  *hit
}

// or returns the other path, less a cost, if that is the better one.
func (p path) or(other path, cost int) path {
	if other.score-cost > p.score {
		return path{other.score - cost, other.last}
	}
	return p
}

// align explains as much of the reader's sound as it can with few jumps, by dynamic programming.
// It returns the runs of hits that have the same shift.
func align(signed, own []uint64) (runs [][]hit, score int) {
	const kept = step + 2
	width := len(signed) + 1
	// recent has the best path to each check in each of the last frames.
	recent := slices.Repeat([]path{{score: -jumpCost}}, kept*width)
	row := func(t int) []path { return recent[(t+kept)%kept*width:][:width] }
	best := make([]path, len(own)+1) // the best path that ends before each frame
	for t, word := range own {
		now := row(t)
		early, even, late := row(t-step-1), row(t-step), row(t-step+1)
		jump := best[max(t-step*3/4, 0)]
		jump.score -= jumpCost
		leading := best[t]
		for i, check := range signed {
			p := jump.or(even[i], 0).or(early[i], driftCost).or(late[i], driftCost)
			if isLoud(check) {
				gain := max(evenBits-bits.OnesCount64(check^word), -mostLoss)
				p.score += gain
				if gain > 0 {
					p.last = &hit{t, i, p.last}
				}
			}
			now[i+1] = p
			leading = leading.or(p, 0)
		}
		best[t+1] = leading
	}
	return best[len(own)].runs(), best[len(own)].score
}

func (p path) runs() (runs [][]hit) {
	var run []hit
	for h := p.last; h != nil; h = h.before {
		run = append(run, *h)
		if b := h.before; b == nil || max(h.shift()-b.shift(), b.shift()-h.shift()) > mostSlip {
			slices.Reverse(run)
			runs = append(runs, run)
			run = nil
		}
	}
	slices.Reverse(runs)
	return runs
}

// speedOf returns how much faster the reader's sound runs, or exactly 1 if that is within the error.
func speedOf(runs [][]hit) float64 {
	var own, signed float64
	for _, run := range runs {
		first, last := run[0], run[len(run)-1]
		own += float64(last.frame - first.frame)
		signed += float64(last.check-first.check) * step
	}
	if math.Abs(own-signed) <= max(mostSlip, own/200) {
		return 1
	}
	return signed / own
}

// guessSpeed tries speeds from 0.68 to 1.48 on the middle of the sound, with and without the change of
// pitch that goes with them. It returns zeros if nothing aligns.
func (s *Sound) guessSpeed(c *Code) (speed, pitch float64) {
	const ratio, steps, triedChecks = 1.05, 8, 40
	middle := s.rows.middle(triedChecks * step * c.stretch)
	best := 0
	for n := -steps; n <= steps; n++ {
		tried := math.Pow(ratio, float64(n))
		for _, exponent := range []float64{0, 1} {
			v := newView(middle, pace{float64(c.stretch) / tried, math.Pow(tried, exponent)})
			if runs, score := align(c.checks, v.checks); score > best {
				best = score
				speed = tried * speedOf(runs)
				pitch = math.Pow(speed, exponent)
			}
		}
	}
	return speed, pitch
}
