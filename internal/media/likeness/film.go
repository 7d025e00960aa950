package likeness

import (
	"image"
	"slices"
	"sync"

	"mirnode/iscc"
)

const (
	// FramesPerSecond is the rate at which a Film takes a video's frames.
	FramesPerSecond = 8
	// FrameSide is the width and the height to which those frames are stretched.
	FrameSide = 256

	// keyFrameBits is the distance above which two frames count as distinct.
	keyFrameBits = 24
	// keyFramesPerSecond bounds how densely a signer publishes frames.
	keyFramesPerSecond = 2
)

var wholeFrame = image.Rect(0, 0, FrameSide, FrameSide)

// Film holds up to MaxAsked evenly spaced frames of a video of any length, in at most 8 MiB.
// Whenever it is full, it drops every second frame and doubles the interval. A video and its copy
// are therefore sampled at the same moments. The zero value is empty. Add must not run at the same
// time as another method.
type Film struct {
	frames   []*image.Gray
	offered  int
	halvings int
	box      image.Rectangle // the part of the frames that counts; empty for that between the bars
	mirrored bool            // the codes are those of the mirror image
	// reduced returns the result of normalise, which a film shares with its mirror image.
	reduced func() []*normalised
}

// Add offers the next frame, which must be a square of FrameSide. The film copies what it keeps.
func (f *Film) Add(frame *image.Gray) {
	number := f.offered
	f.offered++
	if number%(1<<f.halvings) != 0 {
		return
	}
	if len(f.frames) == MaxAsked {
		for i := range MaxAsked / 2 {
			f.frames[i] = f.frames[2*i]
		}
		f.frames = f.frames[:MaxAsked/2]
		f.halvings++
	}
	f.frames = append(f.frames, &image.Gray{Pix: slices.Clone(frame.Pix), Stride: frame.Stride, Rect: frame.Rect})
	f.reduced = sync.OnceValue(f.normalise)
}

// within returns a film that shares the frames, and of which only a box counts.
func (f *Film) within(box image.Rectangle) *Film {
	part := *f
	part.box = box
	part.reduced = sync.OnceValue(part.normalise)
	return &part
}

// KeyFrames returns up to MaxFrames codes that a signer publishes for a video with an aspect (width /
// height). They are in the order of the video. A few codes of its central 9:16 window follow, because
// phone apps crop a wide video to that shape.
func (f *Film) KeyFrames(aspect float64) []iscc.Code {
	const (
		uprightAspect = 9.0 / 16
		uprightFrames = 8
		widestWindow  = 0.9 // of the video's width
	)
	width := FrameSide * uprightAspect / aspect
	if width >= widestWindow*float64(f.Box().Dx()) {
		return f.steadiest(MaxFrames)
	}
	margin := int((FrameSide-width)/2 + 0.5)
	window := f.within(withoutBars(f.frames, image.Rect(margin, 0, FrameSide-margin, FrameSide)))
	most := uprightFrames
	if f.offered < (shortestExcerpt+1)*FramesPerSecond {
		// A short video is a strong match only if most of its published frames agree.
		most = min(len(f.steadiest(MaxFrames))/2, enoughFrames)
	}
	upright := window.steadiest(most)
	keys := f.steadiest(MaxFrames - len(upright))
	for _, code := range upright {
		keys = appendDistinct(keys, code, keyFrameBits)
	}
	return keys
}

// steadiest returns up to most codes. From each stretch of time it takes the steadiest frame that is
// distinct from those before. An excerpt is sampled at other moments, and a steady frame is the most
// likely to look the same then.
func (f *Film) steadiest(most int) (keys []iscc.Code) {
	codes := f.codes()
	motion := func(i int) int {
		return codes[i].Distance(codes[max(i-1, 0)]) + codes[i].Distance(codes[min(i+1, len(codes)-1)])
	}
	stretch := max(FramesPerSecond/keyFramesPerSecond>>f.halvings, 1)
	stretches := min((len(codes)+stretch-1)/stretch, most)
	for n := range stretches {
		steadiest := -1
		for i := n * len(codes) / stretches; i < (n+1)*len(codes)/stretches; i++ {
			if isNew(keys, codes[i], keyFrameBits) && (steadiest < 0 || motion(i) < motion(steadiest)) {
				steadiest = i
			}
		}
		if steadiest >= 0 {
			keys = append(keys, codes[steadiest])
		}
	}
	return keys
}

// codes returns the code of each frame without the video's bars. A frame with too little detail
// gets the zero value.
func (f *Film) codes() []iscc.Code {
	codes := make([]iscc.Code, len(f.frames))
	for i := range codes {
		switch pixels := f.reduced()[i]; {
		case pixels == nil:
		case f.mirrored:
			codes[i] = iscc.OfPixels(mirrored(*pixels))
		default:
			codes[i] = iscc.OfPixels(*pixels)
		}
	}
	return codes
}

// normalise returns what each frame's code is made of, or nil for a frame with too little detail.
func (f *Film) normalise() []*normalised {
	all := make([]*normalised, len(f.frames))
	box := f.Box()
	for i, frame := range f.frames {
		if detailed(frame, box) {
			all[i] = new(whole(thumbnail(frame, box)))
		}
	}
	return all
}

// Box returns the part of the frames that the film's codes describe.
func (f *Film) Box() image.Rectangle {
	if f.box.Empty() {
		return withoutBars(f.frames, wholeFrame)
	}
	return f.box
}

// Mirrored returns the film's mirror image, which a reader tries last. It shares the film's frames, and
// nothing may be added to it.
func (f *Film) Mirrored() *Film {
	other := *f
	other.mirrored = !f.mirrored
	return &other
}

// withoutBars returns the part of the frames that lies between the video's bars. A line belongs to a
// bar if it is plain in more than three quarters of the frames, because a single dark frame cannot
// tell its bars from its picture. Opposite bars are equally wide. A plain edge on one side only is a
// table or the sky, which would be cut off in one excerpt and kept in the next.
func withoutBars(frames []*image.Gray, within image.Rectangle) image.Rectangle {
	box := contentOf(frames, within, background{anyShade, plainPercents[0]})
	before, after := box.Min.Sub(within.Min), within.Max.Sub(box.Max)
	bars := image.Pt(min(before.X, after.X), min(before.Y, after.Y))
	return image.Rectangle{Min: within.Min.Add(bars), Max: within.Max.Sub(bars)}
}

// contentOf returns the largest block whose lines differ from a background in a quarter of the frames.
func contentOf(frames []*image.Gray, within image.Rectangle, around background) image.Rectangle {
	return content(within, func(line image.Rectangle) bool {
		showing := 0
		for i := 0; i < len(frames) && 4*showing < len(frames); i++ {
			if tooVaried(frames[i], line, around.percent) || !around.fills(frames[i], line) {
				showing++
			}
		}
		return 4*showing >= len(frames)
	})
}

// tooVaried reports whether no shade can fill so many percent of a row or a column. It may miss such a
// line, but usually needs only a few pixels: if two of them are far apart, one lacks the shade.
func tooVaried(frame *image.Gray, line image.Rectangle, percent int) bool {
	length := line.Dx() * line.Dy()
	step := 1
	if line.Dx() == 1 {
		step = frame.Stride
	}
	first := frame.PixOffset(line.Min.X, line.Min.Y)
	mostPlain := length
	for i := range length / 2 {
		a, b := frame.Pix[first+i*step], frame.Pix[first+(i+length/2)*step]
		if max(a, b)-min(a, b) > 2*shadeTolerance {
			mostPlain--
		}
		if 100*mostPlain < percent*length {
			return true
		}
	}
	return false
}

// Reframed returns the film as it is in up to two other guesses at where the video proper lies: on a
// blurred backdrop, beside a caption bar, or in the interface of an app. A reader tries them if the
// film itself finds nothing. They share its frames, and nothing may be added to them.
func (f *Film) Reframed() (others []*Film) {
	const mostOthers, samples = 2, 8
	if len(f.frames) == 0 {
		return nil
	}
	var some []*image.Gray
	for i := range samples {
		some = append(some, f.frames[(2*i+1)*len(f.frames)/(2*samples)])
	}
	paper, _, _ := commonestShades(some[samples/2], wholeFrame)
	known := []image.Rectangle{withoutBars(f.frames, wholeFrame), wholeFrame}
	for _, box := range []image.Rectangle{
		contentOf(some, wholeFrame, background{anyShade, plainPercents[0]}), withoutBars(some, withinBackdrop(some)),
		contentOf(some, wholeFrame, background{paper, plainPercents[1]}),
	} {
		isKnown := slices.ContainsFunc(known, func(other image.Rectangle) bool { return nearlySame(box, other) })
		if !isKnown && smallestFraming*box.Dx()*box.Dy() >= FrameSide*FrameSide && len(others) < mostOthers {
			known = append(known, box)
			others = append(others, f.within(box))
		}
	}
	return others
}
