package demopictures

import (
	"bytes"
	"image"
	"image/color"
	"image/jpeg"
	"math"

	"golang.org/x/image/draw"
	"golang.org/x/image/font"
	"golang.org/x/image/font/gofont/gomedium"
	"golang.org/x/image/font/opentype"
	"golang.org/x/image/math/fixed"
	"golang.org/x/image/vector"
)

// The size of every drawing, in pixels.
const (
	width  = 960
	height = 640
)

// canvas is a picture that is being drawn. Its methods take colours as 0xRRGGBB.
type canvas struct{ *image.RGBA }

// newCanvas returns a canvas that fades from one colour at the top to another at the bottom.
func newCanvas(top, bottom uint32) canvas {
	c := canvas{image.NewRGBA(image.Rect(0, 0, width, height))}
	c.box(top, 0, 0, width, height)
	for y := range height {
		share := image.NewUniform(color.Alpha{A: uint8(255 * y / height)})
		draw.DrawMask(c.RGBA, image.Rect(0, y, width, y+1), paint(bottom), image.Point{}, share, image.Point{}, draw.Over)
	}
	return c
}

func paint(colour uint32) *image.Uniform {
	return image.NewUniform(color.RGBA{R: uint8(colour >> 16), G: uint8(colour >> 8), B: uint8(colour), A: 255})
}

func (c canvas) box(colour uint32, left, top, right, bottom int) {
	draw.Draw(c.RGBA, image.Rect(left, top, right, bottom), paint(colour), image.Point{}, draw.Src)
}

// polygon fills a shape whose corners are given as pairs of x and y.
func (c canvas) polygon(colour uint32, corners ...float32) {
	shape := vector.NewRasterizer(width, height)
	shape.MoveTo(corners[0], corners[1])
	for i := 2; i+1 < len(corners); i += 2 {
		shape.LineTo(corners[i], corners[i+1])
	}
	shape.ClosePath()
	shape.Draw(c.RGBA, c.Rect, paint(colour), image.Point{})
}

func (c canvas) ellipse(colour uint32, x, y, radiusX, radiusY float64) {
	const sides = 72
	var corners []float32
	for i := range sides {
		sin, cos := math.Sincos(2 * math.Pi * float64(i) / sides)
		corners = append(corners, float32(x+radiusX*cos), float32(y+radiusY*sin))
	}
	c.polygon(colour, corners...)
}

// text writes lines of letters that are size pixels high. The first line's baseline begins at x, y.
func (c canvas) text(colour uint32, size, x, y int, lines ...string) {
	typeface, _ := opentype.Parse(gomedium.TTF) // the font is built in, so neither call can fail
	face, _ := opentype.NewFace(typeface, &opentype.FaceOptions{Size: float64(size), DPI: 72})
	for i, line := range lines {
		pen := font.Drawer{Dst: c.RGBA, Src: paint(colour), Face: face, Dot: fixed.P(x, y+i*size*5/4)}
		pen.DrawString(line)
	}
}

// published returns the JPEG file as its maker would save it.
func (c canvas) published() []byte { return encode(c.RGBA, 92) }

// forwarded returns the JPEG file as a messaging app would pass it on: smaller, and of lower quality.
func (c canvas) forwarded() []byte {
	smaller := image.NewRGBA(image.Rect(0, 0, width*3/4, height*3/4))
	draw.BiLinear.Scale(smaller, smaller.Rect, c.RGBA, c.Rect, draw.Src, nil)
	return encode(smaller, 65)
}

func encode(picture image.Image, quality int) []byte {
	var file bytes.Buffer
	_ = jpeg.Encode(&file, picture, &jpeg.Options{Quality: quality}) // writing to a buffer cannot fail
	return file.Bytes()
}
