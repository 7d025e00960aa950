package demopictures

import (
	"image"
	"math"

	"golang.org/x/image/draw"
)

const (
	// FramesPerSecond is the frame rate of a [Clip].
	FramesPerSecond = 8
	clipSeconds     = 6
)

// clipBounds is three tenths of a drawing, which is a whole number of macroblocks.
var clipBounds = image.Rect(0, 0, 288, 192)

// Clip has the frames of a silent video.
type Clip []*image.RGBA

// Speech returns a clip of a speaker, and a fake whose second half has other lips and another subtitle.
func Speech() (genuine, fake Clip) {
	c := studio()
	caption(c, "“We will never ask for your savings.”")
	honest := c.reduced()
	caption(c, "“Please send us all your savings today.”")
	forged := c.reduced()
	head := speakersHead().reduced()
	for n := range clipSeconds * FramesPerSecond {
		opening := 1 + n*n%7%4
		frame := speaking(honest, head, n, opening)
		genuine = append(genuine, frame)
		if n >= clipSeconds*FramesPerSecond/2 {
			frame = speaking(forged, head, n, 10-opening)
		}
		fake = append(fake, frame)
	}
	return genuine, fake
}

// studio draws a speaker's shoulders in front of a skyline.
func studio() canvas {
	c := newCanvas(0x27407a, 0xf2b880)
	for house := range 12 {
		left, top := 80*house, 90+house*house*67%290
		c.box(0x1d2638+0x141414*uint32(house*3%5), left, top, left+72, height)
		for floor := top + 20; floor < height; floor += 50 {
			window := left + 10 + floor%3*16
			c.box(0xffd166, window, floor, window+20, floor+24)
		}
	}
	c.ellipse(0x8c2f24, 400, 600, 205, 200)
	c.polygon(0xffffff, 345, 406, 455, 406, 400, 560)
	return c
}

// speakersHead draws a head without a mouth on a transparent canvas.
func speakersHead() canvas {
	c := canvas{image.NewRGBA(image.Rect(0, 0, width, height))}
	c.ellipse(0x4a3222, 400, 275, 94, 92)
	c.ellipse(0xe8b48c, 400, 330, 82, 104)
	c.ellipse(0x1c1f2b, 368, 315, 8, 8)
	c.ellipse(0x1c1f2b, 432, 315, 8, 8)
	return c
}

// speaking returns frame n, in which the mouth is open by some pixels.
func speaking(backdrop, head *image.RGBA, n, opening int) *image.RGBA {
	sway := image.Pt(int(4*math.Sin(float64(n*n)/150)), int(2.5*math.Sin(float64(n)/2)))
	frame := image.NewRGBA(clipBounds)
	copy(frame.Pix, backdrop.Pix)
	draw.Draw(frame, clipBounds.Add(sway), head, image.Point{}, draw.Over)
	draw.Draw(frame, image.Rect(111, 111, 129, 111+opening).Add(sway), paint(0x5a1a1a), image.Point{}, draw.Src)
	return frame
}

func (c canvas) reduced() *image.RGBA {
	smaller := image.NewRGBA(clipBounds)
	draw.BiLinear.Scale(smaller, clipBounds, c.RGBA, c.Rect, draw.Src, nil)
	return smaller
}

// Grey returns the frames in grey, stretched to a size.
func (c Clip) Grey(size image.Point) (frames []*image.Gray) {
	stretched := image.NewRGBA(image.Rectangle{Max: size})
	for _, frame := range c {
		draw.ApproxBiLinear.Scale(stretched, stretched.Rect, frame, frame.Rect, draw.Src, nil)
		grey := image.NewGray(stretched.Rect)
		draw.Draw(grey, grey.Rect, stretched, image.Point{}, draw.Src)
		frames = append(frames, grey)
	}
	return frames
}
