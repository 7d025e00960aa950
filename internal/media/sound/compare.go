package sound

import (
	"math"
	"slices"

	"mirnode/client"
)

const (
	leastShared = 6  // checks must agree before two recordings have anything in common
	leastOther  = 10 // loud checks must fit into a recording before it is called a different one

	leastAgreement = 0.65 // below this, a check differs
	clearAgreement = 0.9  // three quarters of the checks of a clear copy reach this
	addedLevel     = 0.7  // a sound of this level counts even where the signer has a pause
	mutedLevel     = 0.1  // a loud check cannot agree with a sound below this level

	sameSpeed     = 0.01 // speeds that differ by no more than this share count as equal
	joinedSeconds = 0.5  // differences that are closer than this are reported as one
	mostLag       = 0.5  // seconds by which the sound of a whole video may have moved
	longestEdge   = 2    // seconds that may differ at the start or the end of an edited recording
)

// Compare compares the reader's sound with a signed code. The outcome is one of these:
//
//   - ComparedNoDifference, or ComparedCropped for an excerpt. Either can be Extended.
//   - ComparedDifferent: most of the sound agrees, but it is Retimed or Differs somewhere.
//   - ComparedSharedPart: at most half of the sound agrees. If it is Extended, all the rest lies before
//     or after the signed recording.
//   - ComparedUnrelated: none of it agrees.
//   - ComparedUnknown: the sound is too short or too quiet to tell. If there is a Share, most of it
//     agrees, but it is too noisy to judge.
func (s *Sound) Compare(c *Code) client.Track { return s.bestComparison(c).result() }

// CompareInVideo is like [Sound.Compare], for a video whose frames begin and end with the signed ones.
// Its sound must then be in step too, or it counts as Retimed.
func (s *Sound) CompareInVideo(c *Code) client.Track {
	best := s.bestComparison(c)
	r := best.result()
	unchanged := r.Outcome == client.ComparedNoDifference || r.Outcome == client.ComparedCropped
	if unchanged && best.shifted(c.delay) {
		r.Outcome = client.ComparedDifferent
		r.Retimed = true
	}
	return r
}

// CompareAlone is like [Sound.Compare], for a file without pictures. Two callers behind one mailbox greeting
// agree for most of their length, and nothing else tells them from an edited copy. So a long difference that
// reaches the start or the end leaves only a ComparedSharedPart.
func (s *Sound) CompareAlone(c *Code) client.Track {
	best := s.bestComparison(c)
	r := best.result()
	if r.Outcome == client.ComparedDifferent && best.differsAtAnEdge() {
		return client.Track{Outcome: client.ComparedSharedPart, Share: r.Share}
	}
	return r
}

func (s *Sound) bestComparison(c *Code) *comparison {
	best := s.compareAt(c, 1, 1)
	if best.share() > 0.5 && best.speed == 1 {
		return best
	}
	if speed, pitch := s.guessSpeed(c); speed > 0 {
		if other := s.compareAt(c, speed, pitch); other.share()*other.clarity() > best.share()*best.clarity() {
			best = other
		}
	}
	return best
}

// comparison is one attempt to explain the reader's sound by a code.
type comparison struct {
	signed []uint64
	own    *view
	runs   [][]hit
	speed  float64 // of the reader's sound; below 1 if it was slowed
	delay  float64 // of the reader's sound, as in Sound

	agreements []float64 // of the checks that agree, in ascending order
	differs    []client.Span
}

func (s *Sound) compareAt(code *Code, speed, pitch float64) *comparison {
	c := &comparison{signed: code.checks, own: s.view(pace{float64(code.stretch) / speed, pitch}), delay: s.Delay}
	c.runs, _ = align(c.signed, c.own.checks)
	c.speed = speed * speedOf(c.runs)
	var last hit
	next := 0 // the first check that is not judged yet
	for n, run := range c.runs {
		if n > 0 {
			next = run[0].check
			c.addDifference(last.frame, run[0].frame)
		}
		for _, last = range run {
			for ; next <= last.check; next++ {
				c.judge(next, last.shift())
			}
		}
	}
	for ; len(c.runs) > 0 && next < len(c.signed); next++ {
		c.judge(next, last.shift())
	}
	slices.Sort(c.agreements)
	return c
}

// judge notes whether a check agrees, unless it lies outside the reader's sound or both have a pause.
func (c *comparison) judge(check, shift int) {
	t := shift + check*step
	if t < step/2 || t >= len(c.own.checks)-step/2 {
		return
	}
	level := c.own.level[t]
	if !isLoud(c.signed[check]) && level < addedLevel {
		return
	}
	// The last check may span the end of the signed recording, where a longer one has sound instead.
	spansEnd := check == len(c.signed)-1 && t+step < len(c.own.checks)
	if agreement := c.own.agreement(c.signed[check], t); agreement >= leastAgreement && level > mutedLevel {
		c.agreements = append(c.agreements, agreement)
	} else if !spansEnd {
		c.addDifference(t-step/2, t+step/2)
	}
}

// secondsAt returns the time of a frame as a player shows it, in tenths of a second.
func (c *comparison) secondsAt(frame int) float64 {
	return math.Round((max(c.delay, 0)+float64(frame)*c.own.pace.frames*frameSeconds)*10) / 10
}

// differsAtAnEdge reports whether more than longestEdge seconds differ before the first hit, or after the last.
func (c *comparison) differsAtAnEdge() bool {
	run := c.runs[len(c.runs)-1]
	first, last := c.secondsAt(c.runs[0][0].frame), c.secondsAt(run[len(run)-1].frame)
	var before, after float64
	for _, span := range c.differs {
		before += max(0, min(span.To, first)-span.From)
		after += max(0, span.To-max(span.From, last))
	}
	return max(before, after) > longestEdge
}

// addDifference notes the time between two frames.
func (c *comparison) addDifference(from, to int) {
	span := client.Span{From: c.secondsAt(from), To: c.secondsAt(to)}
	if n := len(c.differs); n > 0 && span.From < c.differs[n-1].To+joinedSeconds {
		c.differs[n-1].To = max(c.differs[n-1].To, span.To)
		return
	}
	c.differs = append(c.differs, span)
}

// share returns how much of the reader's sound agrees, leaving out its pauses.
func (c *comparison) share() float64 {
	if len(c.agreements) < leastShared {
		return 0
	}
	return min(float64(len(c.agreements)*step)/float64(countLoud(c.own.checks)), 1)
}

// clarity returns the agreement that three quarters of the agreeing checks reach.
func (c *comparison) clarity() float64 {
	if len(c.agreements) == 0 {
		return 0
	}
	return c.agreements[len(c.agreements)/4]
}

func (c *comparison) result() client.Track {
	r := client.Track{Share: c.share()}
	retimed := len(c.runs) > 1 || math.Abs(c.speed-1) > sameSpeed
	switch {
	case r.Share == 0 && countLoud(c.own.checks) < leastOther*step:
		r.Outcome = client.ComparedUnknown
	case r.Share == 0:
		r.Outcome = client.ComparedUnrelated
	case r.Share <= 0.5:
		r.Outcome = client.ComparedSharedPart
		r.Extended = !retimed && len(c.differs) == 0 && c.extended()
	case !retimed && c.clarity() < clearAgreement:
		r.Outcome = client.ComparedUnknown
	case retimed || len(c.differs) > 0:
		r.Outcome = client.ComparedDifferent
		r.Retimed = retimed
		r.Differs = c.differs
		r.Extended = c.extended()
	case c.excerpt():
		r.Outcome = client.ComparedCropped
		r.Extended = c.extended()
	default:
		r.Outcome = client.ComparedNoDifference
		r.Extended = c.extended()
	}
	return r
}

// shifts returns the shifts of the first and the last hit.
func (c *comparison) shifts() (first, last int) {
	run := c.runs[len(c.runs)-1]
	return c.runs[0][0].shift(), run[len(run)-1].shift()
}

// shifted reports whether the reader's sound comes clearly earlier or later than the signed one. The first
// signed check lies at half a step, and the alignment can be one frame off.
func (c *comparison) shifted(signedDelay float64) bool {
	first, _ := c.shifts()
	frame := c.own.pace.frames * frameSeconds
	lag := float64(first-step/2)*frame + c.delay - signedDelay
	return math.Abs(lag)-frame > mostLag
}

// extended reports whether the reader has sound before or after the signed recording.
func (c *comparison) extended() bool {
	first, last := c.shifts()
	return loudOutside(c.own.checks, first-step*3/2, last+(len(c.signed)+1)*step)
}

// excerpt reports whether the signed recording has sound before or after the reader's.
func (c *comparison) excerpt() bool {
	first, last := c.shifts()
	return loudOutside(c.signed, (step-1-first)/step, (len(c.own.checks)-last+step+mostSlip)/step)
}

func loudOutside(checks []uint64, from, to int) bool {
	return countLoud(checks[:max(from, 0)])+countLoud(checks[min(to, len(checks)):]) > 0
}
