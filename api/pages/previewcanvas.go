package pages

import (
	"bytes"
	"image"
	"image/color"
	"image/png"
	"runtime"
	"sync"

	"golang.org/x/image/font"
	"golang.org/x/image/math/fixed"
)

// shade is an index into a preview's palette, which has two even ramps. Mixing two shades of one ramp
// thus mixes their colours. With one byte for each pixel, the PNG is several times quicker to encode.
type shade uint8

// The ends of the ramps.
const (
	tone         shade = 0 // the colour of the answer's state
	white        shade = rampSteps
	cautionPaper shade = rampSteps + 1
	cautionInk   shade = 2*rampSteps + 1

	rampSteps = 127
)

// canvas is the picture on which a preview is drawn.
type canvas struct {
	picture *image.Paletted
	encoder *png.EncoderBuffer
}

// canvases saves each preview two megabytes of allocations.
var canvases = sync.Pool{New: func() any {
	return &canvas{picture: image.NewPaletted(image.Rect(0, 0, previewWidth, previewHeight), nil)}
}}

// takeCanvas returns a canvas that is filled with a colour. Put it back into canvases afterwards.
func takeCanvas(background color.RGBA) *canvas {
	c := canvases.Get().(*canvas)
	clear(c.picture.Pix)
	c.picture.Palette = appendRamp(c.picture.Palette[:0], background, color.RGBA{0xff, 0xff, 0xff, 0xff})
	c.picture.Palette = appendRamp(c.picture.Palette, color.RGBA{0xff, 0xe3, 0xa3, 0xff}, color.RGBA{0x2b, 0x1d, 0, 0xff})
	return c
}

func appendRamp(palette color.Palette, from, to color.RGBA) color.Palette {
	for step := range rampSteps + 1 {
		between := func(a, b uint8) uint8 { return mix(a, b, step, rampSteps) }
		palette = append(palette, color.RGBA{between(from.R, to.R), between(from.G, to.G), between(from.B, to.B), 0xff})
	}
	return palette
}

// mix returns the value that lies part/whole of the way from a to b.
func mix(a, b uint8, part, whole int) uint8 {
	return uint8((int(a)*(whole-part) + int(b)*part + whole/2) / whole)
}

func (c *canvas) fill(area image.Rectangle, with shade) {
	area = area.Intersect(c.picture.Rect)
	row := bytes.Repeat([]byte{byte(with)}, area.Dx())
	for y := area.Min.Y; y < area.Max.Y; y++ {
		copy(c.picture.Pix[c.picture.PixOffset(area.Min.X, y):], row)
	}
}

// paint covers a pixel with a shade, by an opacity of up to 0xff. Across the ramps, nothing can be
// mixed, so the stronger shade wins.
func (c *canvas) paint(x, y int, with shade, opacity uint8) {
	under := c.picture.ColorIndexAt(x, y)
	switch sameRamp := (shade(under) <= white) == (with <= white); {
	case sameRamp:
		c.picture.SetColorIndex(x, y, mix(under, uint8(with), int(opacity), 0xff))
	case opacity > 0x7f:
		c.picture.SetColorIndex(x, y, uint8(with))
	}
}

// drawText draws a text from left to right, beginning at a point on its baseline.
func (c *canvas) drawText(text string, face font.Face, dot fixed.Point26_6, ink shade) {
	runtime.Gosched() // a preview takes as long as a hundred look-ups, which should not wait for all of it
	var previous rune
	for i, letter := range text {
		if i > 0 {
			dot.X += face.Kern(previous, letter)
		}
		area, mask, corner, advance, _ := face.Glyph(dot, letter)
		if glyph, drawn := mask.(*image.Alpha); drawn {
			c.drawGlyph(area, glyph, corner.Sub(area.Min), ink)
		}
		dot.X += advance
		previous = letter
	}
}

func (c *canvas) drawGlyph(area image.Rectangle, glyph *image.Alpha, offset image.Point, ink shade) {
	for y := area.Min.Y; y < area.Max.Y; y++ {
		for x := area.Min.X; x < area.Max.X; x++ {
			if opacity := glyph.AlphaAt(x+offset.X, y+offset.Y).A; opacity > 0 {
				c.paint(x, y, ink, opacity)
			}
		}
	}
}

func (c *canvas) appendPNG(b []byte) ([]byte, error) {
	out := bytes.NewBuffer(b)
	err := (&png.Encoder{CompressionLevel: png.BestSpeed, BufferPool: c}).Encode(out, c.picture)
	return out.Bytes(), err
}

// Get implements [png.EncoderBufferPool].
func (c *canvas) Get() *png.EncoderBuffer { return c.encoder }

// Put implements [png.EncoderBufferPool].
func (c *canvas) Put(encoder *png.EncoderBuffer) { c.encoder = encoder }
