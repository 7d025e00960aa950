package footage

import (
	"cmp"
	"image"
	"slices"
)

// This file finds the moments of the reader's video that should show the signed frames.

const (
	// likelyFit is the fit from which two motions are probably of the same footage.
	likelyFit = 0.55
	// A frame is also sought where its motion fits clearlyBetter than at the place that the others suggest.
	clearlyBetter = 0.15
	// edgeMoments is how far a frame must lie from the ends, so that an excerpt surely has it.
	edgeMoments = 2
)

// stretches are the multiples of the signed video's length that are tried if a frame's motion is not
// where the others suggest.
var stretches = []float64{1, 0.8, 1.25, 0.64, 1.56, 0.5, 2}

// view is a guess at where and when the reader's video shows the signed one.
type view struct {
	box      image.Rectangle
	mirrored bool
	motion   motion
	fits     [][]float64 // for each frame and moment
	offset   int         // in moments: the reader's time minus the signer's
	score    float64
}

// place is where the reader's video should show a signed frame.
type place struct {
	frame   *Frame
	seconds float64
	fit     float64
	moved   bool // the other frames suggest a different place
}

// bestView tries each framing of the video, and its mirror image.
func (o *Outline) bestView(frames []*Frame) view {
	best := view{score: -1}
	boxes := append([]image.Rectangle{o.picture(), o.centred(frames[0].code.Aspect())}, o.Framings...)
	for i, box := range boxes {
		if min(box.Dx(), box.Dy()) < tileSide || slices.Contains(boxes[:i], box) {
			continue
		}
		facing := o.motionIn(box)
		for _, v := range []view{{box: box, motion: facing}, {box: box, mirrored: true, motion: facing.mirrored()}} {
			if v.align(frames); v.score > best.score {
				best = v
			}
		}
	}
	return best
}

// centred returns the largest box of an aspect in the middle of the frames.
func (o *Outline) centred(aspect float64) image.Rectangle {
	margin := func(share float64) int { return int(side*(1-min(share, 1))/2 + 0.5) }
	bars := image.Pt(margin(aspect/o.Aspect), margin(o.Aspect/aspect))
	return image.Rectangle{Min: bars, Max: wholeFrame.Max.Sub(bars)}
}

// align finds the offset at which the frames fit best together, and scores the view.
func (v *view) align(frames []*Frame) {
	const unshifted = 1.05 // favours the offset 0, since every offset fits a picture that stands still
	// One good fit must outweigh several that are due to chance.
	weight := func(fit float64) float64 { return max(fit, 0) * fit * fit * fit }
	last := frames[len(frames)-1].moment()
	sums := make([]float64, last+len(v.motion)) // by offset + last
	for _, f := range frames {
		fits := v.motion.fits(f, 1)
		for moment, fit := range fits {
			sums[moment-f.moment()+last] += weight(fit)
		}
		v.fits = append(v.fits, fits)
		v.score += weight(slices.Max(fits))
	}
	sums[last] *= unshifted
	v.offset = slices.Index(sums, slices.Max(sums)) - last
}

// places returns up to two places for each frame, in the order of the reader's video. A frame that lies
// before or after an excerpt has none.
func (v *view) places(frames []*Frame) (places []place) {
	for i, f := range frames {
		p := place{frame: f, seconds: f.seconds + float64(v.offset)/perSecond}
		needed := f.unmistakableFit()
		moment := f.moment() + v.offset
		if moment >= edgeMoments && moment < len(v.motion)-edgeMoments {
			p.fit = v.fits[i][moment]
			needed = p.fit + clearlyBetter
			places = append(places, p)
		}
		if other, found := v.elsewhere(f, max(needed, likelyFit)); found {
			places = append(places, other)
		}
	}
	slices.SortStableFunc(places, func(a, b place) int { return cmp.Compare(a.seconds, b.seconds) })
	return places
}

// unmistakableFit returns the fit above which the frame cannot be confused with another moment of its
// own video. It is out of reach in a loop or a slide show.
func (f *Frame) unmistakableFit() float64 {
	const margin, least = 0.05, 0.65
	return max(f.rival+margin, least)
}

// elsewhere returns a frame's best place at any time and speed, if its fit is better than needed.
func (v *view) elsewhere(f *Frame, needed float64) (best place, found bool) {
	if needed >= 1 {
		return best, false
	}
	for _, stretch := range stretches {
		for moment, fit := range v.motion.fits(f, stretch) {
			if fit > best.fit {
				best = place{f, float64(moment) / perSecond, fit, true}
			}
		}
	}
	return best, best.fit > needed
}
