package footage

import (
	"image"
	"slices"
)

const (
	// reach is how many seconds before and after a moment are read at the full frame rate.
	reach = 0.2
	// longestSide bounds the pixels of the part of a frame that is coded or compared.
	longestSide = 640
)

// Source passes to take, in order, the frames that a player shows within reach seconds of any of the
// moments, which are ascending and in seconds. The frames are grey, have their true shape, and are
// reduced to fit a size. take keeps them, and ignores a pointer that it has just been given.
type Source func(
	moments []float64, reach float64, size image.Point, take func(seconds float64, frame *image.Gray),
) error

// burst has the consecutive frames around one moment, and their times in seconds.
type burst struct {
	frames []*image.Gray
	times  []float64
}

// rate returns the frames a second, or 0 if there are too few. The first frame may have begun earlier.
func (b burst) rate() float64 {
	const highest = 60
	last := len(b.times) - 1
	if last < 2 {
		return 0
	}
	return min(float64(last-1)/(b.times[last]-b.times[1]), highest)
}

// bursts calls use with the position of each moment that has frames, and with those frames. It holds
// them no longer than that. They have the size at which a box is compared.
func (read Source) bursts(moments []float64, box image.Rectangle, use func(int, burst)) error {
	open := make([]burst, len(moments))
	finish := func(i int) {
		if len(open[i].frames) > 0 {
			use(i, open[i])
			open[i] = burst{}
		}
	}
	size := image.Pt(longestSide*side/max(box.Dx(), side/2), longestSide*side/max(box.Dy(), side/2))
	err := read(moments, reach, size, func(seconds float64, frame *image.Gray) {
		for i, moment := range moments {
			switch b := &open[i]; {
			case seconds > moment+reach:
				finish(i)
			case seconds >= moment-reach && !slices.Contains(b.frames, frame):
				b.frames = append(b.frames, frame)
				b.times = append(b.times, seconds)
			}
		}
	})
	if err != nil {
		return err
	}
	for i := range open {
		finish(i)
	}
	return nil
}

// partOf returns the part of a frame that corresponds to a box of the outline.
func partOf(frame *image.Gray, box image.Rectangle) *image.Gray {
	scaled := func(p image.Point) image.Point {
		return image.Pt(p.X*frame.Rect.Dx()+side/2, p.Y*frame.Rect.Dy()+side/2).Div(side)
	}
	return frame.SubImage(image.Rectangle{Min: scaled(box.Min), Max: scaled(box.Max)}).(*image.Gray)
}
