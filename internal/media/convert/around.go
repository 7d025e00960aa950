package convert

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"image"
	"slices"
	"strings"
)

const (
	// ticksPerSecond is the rate at which Around samples a video.
	ticksPerSecond = 60
	// shortestSkip is the least gap in seconds that is worth a new process, which has to begin decoding
	// at the key frame before its first moment.
	shortestSkip = 5
)

// indexed lists the containers in which ffmpeg finds a time exactly. Others are read from their start.
var indexed = []string{"mov", "matroska"}

// Around passes to take, in order, the frames that a player shows within reach seconds of any of the
// moments, which must be ascending. They are grey, and reduced to fit a size. take may keep them, and
// gets the same pointer again for as long as the picture stays. Call [Recording.Scan] for frames first.
func (r *Recording) Around(ctx context.Context, moments []float64, reach float64, size image.Point,
	take func(seconds float64, frame *image.Gray),
) error {
	latest := -1.0
	once := func(seconds float64, frame *image.Gray) {
		if seconds > latest {
			latest = seconds
			take(seconds, frame)
		}
	}
	for len(moments) > 0 && slices.Contains(indexed, r.format) {
		n := 1
		for n < len(moments) && moments[n]-moments[n-1] < shortestSkip {
			n++
		}
		if err := r.readFrom(ctx, moments[0]-reach, ticksAround(moments[:n], reach), size, once); err != nil {
			break // a frame is damaged, or needs what the first frame says about the encoder
		}
		moments = moments[n:]
	}
	if len(moments) == 0 {
		return nil
	}
	return r.readFrom(ctx, 0, ticksAround(moments, reach), size, once)
}

// readFrom runs ffmpeg once. It skips to a time in seconds, if that is above 0.
func (r *Recording) readFrom(
	ctx context.Context, from float64, wanted selection, size image.Point, take func(float64, *image.Gray),
) error {
	var input []string
	clock := "PTS-STARTPTS"
	if from > 0 {
		// An accurate seek would drop a frame that has begun earlier and is still shown.
		input = []string{"-xerror", "-noaccurate_seek", "-ss", fmt.Sprintf("%f", r.firstPicture+from)}
		clock = fmt.Sprintf("PTS+%f/TB", from)
	}
	zoom := fmt.Sprintf("min(1,min(%d/(iw*sar),%d/ih))", size.X, size.Y)
	filters := fmt.Sprintf("setpts=%s,fps=%d:start_time=%f,select='%s',setpts=N,"+
		"scale='max(1,round(iw*sar*%s))':'max(1,round(ih*%[5]s))':flags=area,format=gray",
		clock, ticksPerSecond, float64(wanted.ticks[0])/ticksPerSecond, strings.Join(wanted.terms, "+"), zoom)
	limits := []string{"-r", fmt.Sprint(ticksPerSecond), "-frames:v", fmt.Sprint(len(wanted.ticks))}
	output := slices.Concat(limits, r.filtered(greyFormat, filters))
	stream := greyStream{take: timed(wanted.ticks, take)}
	err := r.readPictures(ctx, input, output, &stream, "")
	if from <= 0 && stream.count == len(wanted.ticks) { // ffmpeg may still report a damaged frame
		return nil
	}
	return cmp.Or(ctx.Err(), unreadableVideo(err))
}

// selection has some ticks in ascending order, and the terms of ffmpeg's expression for them.
type selection struct {
	ticks []int
	terms []string
}

func ticksAround(moments []float64, reach float64) (s selection) {
	next := 0
	for _, moment := range moments {
		next = max(next, int((moment-reach)*ticksPerSecond))
		last := int((moment + reach) * ticksPerSecond)
		s.terms = append(s.terms, fmt.Sprintf("between(pts,%d,%d)", next, last))
		for ; next <= last; next++ {
			s.ticks = append(s.ticks, next)
		}
	}
	return s
}

// timed gives each frame of a stream the next of the ticks, and copies it unless it is a repetition.
func timed(ticks []int, take func(float64, *image.Gray)) func(*image.Gray) {
	var shown *image.Gray
	return func(frame *image.Gray) {
		if len(ticks) == 0 {
			return
		}
		if shown == nil || !bytes.Equal(shown.Pix, frame.Pix) {
			shown = &image.Gray{Pix: slices.Clone(frame.Pix), Stride: frame.Stride, Rect: frame.Rect}
		}
		take(float64(ticks[0])/ticksPerSecond, shown)
		ticks = ticks[1:]
	}
}
