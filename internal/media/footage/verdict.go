package footage

import (
	"math"
	"slices"

	"mirnode/internal/media/detail"
)

const (
	// mostDrift is how many seconds two offsets may be apart, and how far the ends of two videos.
	mostDrift = 0.4
	// mostCutOff is the share of the signed picture that a whole copy may lack at an edge.
	mostCutOff = 0.02
	// gapSlack is about as long as a frame, in seconds. A missed change is that much shorter than its gap.
	gapSlack = 0.1
	// mostExcess bounds what one frame adds to the misfit.
	mostExcess = 8
	// Above mostMisfit, so many frames are nearly changed that the video does not count as a copy.
	mostMisfit = 0.75
	// Above mostRecurrence, the frames miss so often in one place that the video does not count as a copy.
	// Above clearRecurrence, that confirms a single changed frame.
	mostRecurrence, clearRecurrence = 0.5, 0.58
)

// Span is a range of seconds in the reader's video. It has no length if it stands for one frame.
type Span struct {
	From float64 `json:"from"`
	To   float64 `json:"to"`
}

// Result is the result of a comparison.
type Result struct {
	// Outcome is NoDifference, Different or Unknown. With Unknown, all other fields are zero.
	Outcome detail.Outcome `json:"outcome"`
	// Frames are those that were compared, in the order of the reader's video.
	Frames []Sighting `json:"frames,omitempty"`
	// Retimed means that the video was cut or reordered, or plays at another speed.
	Retimed bool `json:"retimed,omitempty"`
	// Differs has the spans whose timing differs if Retimed is set, and otherwise the changed frames.
	Differs []Span `json:"differs,omitempty"`
	// Excerpt means that the reader's video lacks the signed one's beginning or end, and Cropped that
	// its picture lacks an edge.
	Excerpt bool `json:"excerpt,omitempty"`
	Cropped bool `json:"cropped,omitempty"`
	// Share is the part of the reader's running time that the signed video spans, and Area the part of
	// the reader's picture, without bars, that was compared.
	Share float64 `json:"share,omitempty"`
	Area  float64 `json:"area,omitempty"`
	// Changed is the share of the picture that differs, as a mean over the frames.
	Changed float64 `json:"changed,omitempty"`
	// Gap is the longest time in which the videos overlap and no frame was compared, in seconds and
	// rounded up. It is set only with NoDifference.
	Gap int `json:"gap,omitempty"`
}

func (s Sighting) changed() bool { return s.Outcome != detail.NoDifference }

// offset returns the reader's time minus the signer's, going by the motion.
func (s Sighting) offset() float64 { return s.place.seconds - s.SignedSeconds }

func (s Sighting) changedArea() (share float64) {
	if s.Outcome == detail.Layout {
		return 1
	}
	for _, region := range s.Regions {
		share += region.Width * region.Height
	}
	return min(share, 1)
}

// misfit returns how much of the tolerance the frame's worst cell uses.
func (s Sighting) misfit() float64 {
	switch s.Outcome {
	case detail.Layout:
		return mostExcess
	case detail.Unknown:
		return 1
	default:
		return min(s.Excess, mostExcess)
	}
}

// verdict concludes from the frames of a signed video with a length in seconds.
func (o *Outline) verdict(seen []Sighting, length float64) Result {
	r := Result{Outcome: detail.Different}
	var unchanged []Sighting
	misfit := 0.0
	for _, s := range seen {
		misfit += s.misfit() / float64(len(seen))
		if s.Outcome == detail.Unknown {
			continue
		}
		r.Frames = append(r.Frames, s)
		if s.changed() {
			r.Changed += s.changedArea() / float64(len(seen))
			r.Differs = append(r.Differs, Span{s.Seconds, s.Seconds})
		} else {
			unchanged = append(unchanged, s)
		}
	}
	anchors := agreeing(r.Frames)
	switch cuts := retimings(unchanged); {
	case len(cuts) > 0:
		r.Retimed = true
		r.Differs = cuts
		anchors = unchanged
	case len(anchors) < leastFrames:
		return Result{Outcome: detail.Unknown}
	case len(r.Differs) == 0 && misfit <= mostMisfit && recurrence(r.Frames) <= mostRecurrence:
		r.Outcome = detail.NoDifference
		r.Gap = o.longestGap(anchors, length)
	case len(r.Differs) < leastChanged(r.Frames) || !o.surelyAligned(anchors, length):
		return Result{Outcome: detail.Unknown}
	}
	o.measureExtent(&r, anchors, length)
	return r
}

// longestGap returns the Gap of a result with these frames, for a signed video with a length in seconds.
func (o *Outline) longestGap(frames []Sighting, length float64) int {
	previous := max(frames[0].offset(), 0)
	longest := 0.0
	for _, s := range frames {
		longest = max(longest, s.Seconds-previous)
		previous = s.Seconds
	}
	end := min(frames[len(frames)-1].offset()+length, o.seconds())
	return int(math.Ceil(max(longest, end-previous) - gapSlack))
}

func recurrence(frames []Sighting) float64 {
	var results []detail.Result
	for _, s := range frames {
		results = append(results, s.Result)
	}
	return detail.Recurrence(results)
}

// leastChanged returns how many changed frames make a difference. Compression alone can spoil one, and
// a copy that has dropped many frames may lack another.
func leastChanged(frames []Sighting) int {
	const many = 0.5
	if recurrence(frames) > clearRecurrence {
		return 1
	}
	if slices.ContainsFunc(frames, func(s Sighting) bool { return s.changed() && s.dropped > many }) {
		return 3
	}
	return 2
}

// surelyAligned reports whether the right moments were compared. In an excerpt of a slide show, the
// motion fits anywhere, and the next slide would pass for a changed one.
func (o *Outline) surelyAligned(anchors []Sighting, length float64) bool {
	return slices.ContainsFunc(anchors, func(s Sighting) bool {
		sameSpan := math.Abs(s.offset()) <= mostDrift && math.Abs(o.seconds()-length) <= mostDrift
		return sameSpan || s.place.fit > s.place.frame.unmistakableFit()
	})
}

// agreeing returns the largest group of recognised frames that agree with one of them about the offset.
func agreeing(seen []Sighting) (largest []Sighting) {
	for _, centre := range seen {
		group := slices.DeleteFunc(slices.Clone(seen), func(s Sighting) bool {
			recognised := !s.changed() || s.Outcome == detail.Different && s.place.fit >= likelyFit
			return !recognised || math.Abs(s.offset()-centre.offset()) > mostDrift
		})
		if len(group) > len(largest) {
			largest = group
		}
	}
	return largest
}

// retimings returns the spans between unchanged frames that disagree about the offset. A slight change
// of speed only shows between frames that are further apart than neighbours.
func retimings(unchanged []Sighting) (spans []Span) {
	for to, later := range unchanged {
		for _, earlier := range slices.Backward(unchanged[:to]) {
			last := len(spans) - 1
			if last >= 0 && earlier.Seconds < spans[last].To {
				break
			}
			if math.Abs(later.offset()-earlier.offset()) <= mostDrift {
				continue
			}
			if last >= 0 && earlier.Seconds == spans[last].To {
				spans[last].To = later.Seconds
			} else {
				spans = append(spans, Span{earlier.Seconds, later.Seconds})
			}
			break
		}
	}
	return spans
}

// measureExtent notes how much of each video the other one covers, going by recognised frames.
func (o *Outline) measureExtent(r *Result, anchors []Sighting, length float64) {
	picture := o.picture()
	pictureShare := float64(picture.Dx()*picture.Dy()) / (side * side)
	r.Cropped = true
	for _, s := range anchors {
		r.Cropped = r.Cropped && s.CutOff > mostCutOff
		r.Area = max(r.Area, min(s.Frame.Width*s.Frame.Height/pictureShare, 1))
	}
	r.Share = 1
	if r.Retimed {
		return
	}
	before := anchors[0].offset()
	after := o.seconds() - length - anchors[len(anchors)-1].offset()
	r.Excerpt = min(before, after) < -mostDrift
	if max(before, after) > mostDrift {
		r.Share -= (max(before, 0) + max(after, 0)) / o.seconds()
	}
}
