package footage

import (
	"errors"
	"fmt"
	"image"
	"math"

	"mirnode/internal/media/detail"
)

// ErrUnfit means that a video can never have frames attached.
var ErrUnfit = errors.New("its frames get no codes")

// Encode returns the attachments of a video, in the order of time. There are three to MaxFrames of
// them. The error is the source's, or wraps [ErrUnfit] with the reason.
func Encode(o *Outline, read Source) (attachments [][]byte, _ error) {
	const shortestSeconds = 2
	if o.tooLong {
		return nil, fmt.Errorf("%w, because %w", ErrUnfit, ErrTooLong)
	}
	if o.seconds() < shortestSeconds {
		return nil, fmt.Errorf("%w, because it lasts less than two seconds", ErrUnfit)
	}
	box := o.picture()
	whole := o.motionIn(box)
	unfit := errors.New("too few of them can be read")
	moments := o.steadyMoments()
	err := read.bursts(moments, box, func(i int, b burst) {
		frame, seconds := b.steadiest(moments[i])
		code, err := detail.Encode(partOf(frame, box))
		if err != nil {
			unfit = err
			return
		}
		f := Frame{seconds: seconds, length: o.seconds(), rate: b.rate()}
		f.motion = whole.around(f.moment())
		f.rival = whole.rivalOf(&f)
		attachments = append(attachments, f.bytes(code))
	})
	if err != nil {
		return nil, err
	}
	if len(attachments) < leastFrames {
		return nil, fmt.Errorf("%w, because %w", ErrUnfit, unfit)
	}
	return attachments, nil
}

// steadyMoments returns the time at which least moves in the middle of each sixth. A copy with another
// frame rate may lack a frame, and the neighbours of a steady frame can stand in for it.
func (o *Outline) steadyMoments() (seconds []float64) {
	const edge = 3 // moments at each end, which copies often lose
	inner := len(o.moments) - 2*edge
	margin := inner / MaxFrames / 5
	for n := range MaxFrames {
		from := edge + n*inner/MaxFrames + margin
		to := edge + (n+1)*inner/MaxFrames - margin
		richest := 0
		for _, small := range o.moments[from:to] {
			richest = max(richest, small.contrast())
		}
		best, least := from, math.MaxInt
		for i := from; i < to; i++ {
			here := o.moments[i]
			moved := distance(here[:], o.moments[i-1][:]) + distance(here[:], o.moments[i+1][:])
			if moved < least && 2*here.contrast() >= richest { // a black frame is steady, but shows nothing
				best, least = i, moved
			}
		}
		seconds = append(seconds, float64(best)/perSecond)
	}
	return seconds
}

// steadiest returns the frame that differs least from both its neighbours, and its time. It chooses among
// those that are nearer to a moment than to any other, or else takes the one that is shown then.
func (b burst) steadiest(moment float64) (*image.Gray, float64) {
	const near = 0.06 // seconds
	best, seconds := b.frames[0], moment
	least := math.MaxInt
	for i, frame := range b.frames {
		if b.times[i] <= moment-near {
			best = frame
		}
		if math.Abs(b.times[i]-moment) >= near {
			continue
		}
		before, after := b.frames[max(i-1, 0)], b.frames[min(i+1, len(b.frames)-1)]
		if moved := distance(frame.Pix, before.Pix) + distance(frame.Pix, after.Pix); moved < least {
			best, seconds = frame, b.times[i]
			least = moved
		}
	}
	return best, seconds
}

// rivalOf returns the best fit of a frame's motion at any other time in its own video.
func (m motion) rivalOf(f *Frame) (rival float64) {
	for moment, fit := range m.fits(f, 1) {
		if math.Abs(float64(moment)/perSecond-f.seconds) > mostDrift {
			rival = max(rival, fit)
		}
	}
	return rival
}
