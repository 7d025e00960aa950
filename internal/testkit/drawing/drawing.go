// Package drawing draws the grey pictures with which tests look for copies.
package drawing

import (
	"image"
	"image/color"
	"image/jpeg"
	"math/rand/v2"
	"slices"
	"strings"

	"golang.org/x/image/draw"
	"golang.org/x/image/font"
	"golang.org/x/image/font/gofont/goregular"
	"golang.org/x/image/font/opentype"
	"golang.org/x/image/math/fixed"
)

// Picture begins at 0, 0. Its methods return new pictures, and leave it as it is.
type Picture struct{ *image.Gray }

// Plain returns a picture of one shade.
func Plain(width, height int, shade byte) Picture {
	pixels := slices.Repeat([]byte{shade}, width*height)
	return Picture{&image.Gray{Pix: pixels, Stride: width, Rect: image.Rect(0, 0, width, height)}}
}

// Photo returns a picture with detail of every size, which depends on the seed.
func Photo(seed uint64, width, height int) Picture {
	random := rand.New(rand.NewPCG(seed, 0)) //nolint:gosec // a test must be repeatable
	photo := Plain(width, height, 0)
	for _, size := range []int{5, 13, 31, 70} {
		noise := Plain(width/size+1, height/size+1, 0)
		for i := range noise.Pix {
			noise.Pix[i] = byte(random.IntN(64))
		}
		for i, shade := range noise.Scaled(width, height).Pix {
			photo.Pix[i] += shade
		}
	}
	return photo
}

// Scaled returns the picture in another size.
func (p Picture) Scaled(width, height int) Picture {
	out := Plain(width, height, 0)
	coloured := image.NewRGBA(out.Rect) // the only destination for which scaling is fast
	draw.BiLinear.Scale(coloured, out.Rect, p.Gray, p.Rect, draw.Src, nil)
	for i := range out.Pix {
		out.Pix[i] = coloured.Pix[4*i]
	}
	return out
}

// Cropped returns a part of the picture.
func (p Picture) Cropped(left, top, width, height int) Picture {
	return Plain(width, height, 0).With(p, -left, -top)
}

// With returns the picture with another one laid over it.
func (p Picture) With(other Picture, left, top int) Picture {
	out := p.clone()
	draw.Draw(out.Gray, other.Rect.Add(image.Pt(left, top)), other.Gray, image.Point{}, draw.Src)
	return out
}

// WithText returns the picture with black lines of text, whose size is in pixels.
func (p Picture) WithText(left, top, size int, lines ...string) Picture {
	typeface, _ := opentype.Parse(goregular.TTF) // it is compiled in, so neither call fails
	face, _ := opentype.NewFace(typeface, &opentype.FaceOptions{Size: float64(size), DPI: 72})
	out := p.clone()
	pen := font.Drawer{Dst: out.Gray, Src: image.NewUniform(color.Black), Face: face}
	for i, line := range lines {
		pen.Dot = fixed.P(left, top+size+i*size*3/2)
		pen.DrawString(line)
	}
	return out
}

// Mirrored returns the picture with left and right exchanged.
func (p Picture) Mirrored() Picture {
	out := p.clone()
	for row := range slices.Chunk(out.Pix, out.Stride) {
		slices.Reverse(row)
	}
	return out
}

// JPEG returns the content of a file, with a quality from 1 to 100.
func (p Picture) JPEG(quality int) string {
	var file strings.Builder
	_ = jpeg.Encode(&file, p.Gray, &jpeg.Options{Quality: quality}) // a Builder takes everything
	return file.String()
}

func (p Picture) clone() Picture {
	return Picture{&image.Gray{Pix: slices.Clone(p.Pix), Stride: p.Stride, Rect: p.Rect}}
}
