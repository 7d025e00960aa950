package sound

import (
	"math"
	"math/bits"
	"sync"
)

const (
	// loudBit is set in a check whose level is above loudLevel. The other checks are pauses.
	loudBit   = uint64(1) << 63
	loudLevel = 0.35
	// levelFrames is how many frames on each side a level is measured against.
	levelFrames = 200
)

// pattern gives each bit of a word a row of the track and a wave in time.
type pattern [64]struct {
	row  int
	wave []float32
}

var (
	checkPattern = sync.OnceValue(func() *pattern { return newPattern(36, 32, 1, 4) })
	markPattern  = sync.OnceValue(func() *pattern { return newPattern(136, 22, 2, 14) })
)

// newPattern makes waves that sum to zero, so that a steady hum or hiss adds nothing.
func newPattern(frames, rows, firstWave, waves int) *pattern {
	angle := func(i int) float64 { return math.Pi * (float64(i) + 0.5) / float64(frames) }
	var p pattern
	for bit := range p {
		u := float64(firstWave + 3*bit%waves)
		var sum, weight float64
		for i := range frames {
			sum += math.Sin(angle(i)) * math.Cos(u*angle(i))
			weight += math.Sin(angle(i))
		}
		p[bit].row = 1 + bit*rows/len(p)
		for i := range frames {
			p[bit].wave = append(p[bit].wave, float32(math.Sin(angle(i))*(math.Cos(u*angle(i))-sum/weight)))
		}
	}
	return &p
}

// word returns the signs of the 64 sums around frame t, their sizes, and the total of the sizes.
func (rows *track) word(p *pattern, t int) (word uint64, sizes [64]float32, total float32) {
	for bit := range p {
		sum := weigh(rows[p[bit].row], p[bit].wave, t)
		if sum >= 0 {
			word |= 1 << bit
		}
		sizes[bit] = float32(math.Abs(float64(sum)))
		total += sizes[bit]
	}
	return word, sizes, total
}

// pace says how to read a track: how many frames make one, and by what factor its pitch is too high.
type pace struct{ frames, pitch float64 }

// view has a check for every frame, since a reader does not know where the signer's steps fall.
type view struct {
	pace   pace
	rows   *track
	checks []uint64
	level  []float64 // how much the sound moves, against the seconds around it
}

func (s *Sound) view(p pace) *view {
	if s.latest == nil || s.latest.pace != p {
		s.latest = newView(&s.rows, p)
	}
	return s.latest
}

func newView(rows *track, p pace) *view {
	rows = rows.averaged(p.frames).lowered(p.pitch)
	count := rows.length()
	v := &view{pace: p, rows: rows, checks: make([]uint64, count), level: make([]float64, count)}
	squares := make([]float64, count+1)
	for t := range count {
		word, _, total := rows.word(checkPattern(), t)
		v.checks[t] = word &^ loudBit
		v.level[t] = float64(total)
		squares[t+1] = squares[t] + v.level[t]*v.level[t]
	}
	usual := func(from, to int) float64 { return math.Sqrt((squares[to] - squares[from]) / float64(to-from)) }
	for t := range count {
		nearby := usual(max(t-levelFrames, 0), min(t+levelFrames, count))
		v.level[t] /= max(nearby, usual(0, count)/3, 1)
		if v.level[t] > loudLevel {
			v.checks[t] |= loudBit
		}
	}
	return v
}

// agreement is 1 if a check has the signs of frame t, and about 0 by chance. Small sums count for little.
func (v *view) agreement(check uint64, t int) float64 {
	word, sizes, total := v.rows.word(checkPattern(), t)
	sum := total
	for wrong := (word ^ check) &^ loudBit; wrong != 0; wrong &= wrong - 1 {
		sum -= 2 * sizes[bits.TrailingZeros64(wrong)]
	}
	return float64(sum / (total + 1e-3))
}

func isLoud(check uint64) bool { return check&loudBit != 0 }

func countLoud(checks []uint64) (count int) {
	for _, check := range checks {
		if isLoud(check) {
			count++
		}
	}
	return count
}
