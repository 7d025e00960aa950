package likeness

import (
	"math"
	"slices"

	"mirnode/iscc"
)

// A signer publishes at most two frames a second, so a copy with motion resembles them only now and
// then. A gap between two similar moments counts as shared if it is within either of these bounds.
const (
	longestGapSeconds = 2
	longestGapMoments = 2
)

// Timeline returns Frames, what the video shows at evenly spaced moments, and its length in seconds.
// A moment is a position in the frames, or -1 for a frame with too little detail.
func (f *Film) Timeline() (frames []iscc.Code, timeline []int, seconds float64) {
	for _, code := range f.codes() {
		frames = appendDistinct(frames, code, sameBits)
		timeline = append(timeline, slices.IndexFunc(frames, func(frame iscc.Code) bool {
			return code.Bits > 0 && frame.Distance(code) <= sameBits
		}))
	}
	return frames, timeline, float64(f.offered) / FramesPerSecond
}

// sharedSeconds returns for how long the reader's video shows what the published frames show,
// rounded to a tenth of a second. It is 0 if the query has no timeline.
func sharedSeconds(q *iscc.Query, published []iscc.Code) float64 {
	if len(q.Timeline) == 0 {
		return 0
	}
	interval := q.Seconds / float64(len(q.Timeline))
	// The frames of a long video are far apart, so all that lies between two neighbours is shared.
	sparse := len(published) > MaxFrames/2
	moments, lastMoment, lastFrame := 0, -1, -1
	for moment, shown := range q.Timeline {
		if shown < 0 || shown >= len(q.Frames) {
			continue
		}
		frame := slices.IndexFunc(published, q.Frames[shown].Similar)
		if frame < 0 {
			continue
		}
		gap := moment - lastMoment - 1
		short := gap <= longestGapMoments || float64(gap)*interval <= longestGapSeconds
		if lastMoment >= 0 && (short || sparse && frame == lastFrame+1) {
			moments += gap
		}
		moments, lastMoment, lastFrame = moments+1, moment, frame
	}
	return math.Round(10*float64(moments)*interval) / 10
}
