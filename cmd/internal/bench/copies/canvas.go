package copies

import (
	"image"
	"image/color"
	"math/rand/v2"
	"os"
	"strings"
	"sync"

	"golang.org/x/image/draw"
	"golang.org/x/image/font"
	"golang.org/x/image/font/gofont/goregular"
	"golang.org/x/image/font/opentype"
	"golang.org/x/image/math/fixed"
)

var (
	black    = rgb(0x000000)
	charcoal = rgb(0x202428)
	silver   = rgb(0x9098a0)
	white    = rgb(0xffffff)
)

func rgb(hex uint32) color.RGBA {
	return color.RGBA{R: byte(hex >> 16), G: byte(hex >> 8), B: byte(hex), A: 255}
}

func pick[T any](random *rand.Rand, choices ...T) T { return choices[random.IntN(len(choices))] }

// canvas is a picture to draw on, which begins at 0, 0.
type canvas struct{ *image.RGBA }

func newCanvas(width, height int, background color.RGBA) canvas {
	c := canvas{image.NewRGBA(image.Rect(0, 0, width, height))}
	c.fill(c.Rect, background)
	return c
}

func openCanvas(path string) (canvas, error) {
	file, err := os.Open(path)
	if err != nil {
		return canvas{}, err
	}
	defer file.Close() //nolint:errcheck // it was only read
	picture, _, err := image.Decode(file)
	if err != nil {
		return canvas{}, err
	}
	c := canvas{image.NewRGBA(picture.Bounds())}
	draw.Draw(c.RGBA, c.Rect, picture, image.Point{}, draw.Src)
	return c, nil
}

func (c canvas) fill(box image.Rectangle, colour color.RGBA) {
	draw.Draw(c.RGBA, box, image.NewUniform(colour), image.Point{}, draw.Src)
}

// place scales a picture into a box, which may reach beyond the canvas.
func (c canvas) place(picture canvas, box image.Rectangle) {
	if box.Size() == picture.Rect.Size() {
		draw.Draw(c.RGBA, box, picture.RGBA, image.Point{}, draw.Src)
		return
	}
	draw.BiLinear.Scale(c.RGBA, box, picture.RGBA, picture.Rect, draw.Src, nil)
}

// roundCorners paints what lies outside the rounded corners of a box.
func (c canvas) roundCorners(box image.Rectangle, radius int, outside color.RGBA) {
	for y := range radius {
		for x := range radius {
			if (radius-x)*(radius-x)+(radius-y)*(radius-y) > radius*radius {
				c.SetRGBA(box.Min.X+x, box.Min.Y+y, outside)
				c.SetRGBA(box.Max.X-1-x, box.Min.Y+y, outside)
				c.SetRGBA(box.Min.X+x, box.Max.Y-1-y, outside)
				c.SetRGBA(box.Max.X-1-x, box.Max.Y-1-y, outside)
			}
		}
	}
}

var (
	typeface = sync.OnceValue(func() *opentype.Font {
		parsed, _ := opentype.Parse(goregular.TTF) // the font is compiled in
		return parsed
	})
	vocabulary = strings.Fields("the of and a to in is that for with on as by at from council report minister " +
		"water budget school harbour election morning statement committee figures quarter growth public " +
		"announced increased reviewed agreed expected northern annual several important Monday Europe 2024 17")
)

// write draws a line of random words that is size pixels high and at most width pixels long.
func (c canvas) write(random *rand.Rand, at image.Point, width, size int, ink color.RGBA) {
	face, _ := opentype.NewFace(typeface(), &opentype.FaceOptions{Size: float64(size), DPI: 72}) // it never fails
	pen := font.Drawer{Dst: c.RGBA, Src: image.NewUniform(ink), Face: face, Dot: fixed.P(at.X, at.Y+size)}
	for first := true; ; first = false {
		word := pick(random, vocabulary...) + " "
		if !first && (pen.Dot.X+pen.MeasureString(word)).Ceil() > at.X+width {
			return
		}
		pen.DrawString(word)
	}
}
