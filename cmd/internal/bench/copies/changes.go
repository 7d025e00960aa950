package copies

import (
	"image"
	"image/color"
	"math"
	"math/rand/v2"
	"slices"

	"golang.org/x/image/font"
	"golang.org/x/image/font/opentype"
	"golang.org/x/image/math/fixed"
)

// This file has the changes that a forger makes.

func (c canvas) clone() canvas {
	return canvas{&image.RGBA{Pix: slices.Clone(c.Pix), Stride: c.Stride, Rect: c.Rect}}
}

// withPatch covers 1 % of a photograph with a square from its opposite half, with soft edges.
func withPatch(random *rand.Rand, photo canvas) (canvas, image.Rectangle) {
	size := photo.Rect.Size()
	side := int(math.Sqrt(0.01 * float64(size.X*size.Y)))
	at := image.Pt(size.X/10+random.IntN(max(size.X*8/10-side, 1)), size.Y/10+random.IntN(max(size.Y*8/10-side, 1)))
	patched := photo.clone()
	for y := range side {
		for x := range side {
			cover := min(float64(min(x, y, side-1-x, side-1-y)+1)/4, 1)
			under, over := photo.RGBAAt(at.X+x, at.Y+y), photo.RGBAAt((at.X+x+size.X/2)%size.X, (at.Y+y+size.Y/2)%size.Y)
			mix := func(a, b byte) byte { return byte(float64(a)*(1-cover) + float64(b)*cover) }
			patched.SetRGBA(at.X+x, at.Y+y, color.RGBA{mix(under.R, over.R), mix(under.G, over.G), mix(under.B, over.B), 255})
		}
	}
	return patched, image.Rect(0, 0, side, side).Add(at)
}

// blank is a picture with room for text.
type blank struct {
	canvas
	room image.Rectangle
	size int // of the type, in pixels
	ink  color.RGBA
}

// caption has room for one line across the lower part of a photograph.
func caption(photo canvas) blank {
	c, width, height := photo.clone(), photo.Rect.Dx(), photo.Rect.Dy()
	size := max(width, height) / 22
	c.fill(image.Rect(0, height-3*size, width, height-size), charcoal)
	return blank{c, image.Rect(size, height-11*size/4, width-size, height-size), size, white}
}

func post() blank {
	c := newCanvas(600, 340, white)
	c.fill(image.Rect(24, 24, 72, 72), silver)
	c.fill(image.Rect(88, 32, 260, 46), charcoal)
	c.addButtons(290, silver, white)
	return blank{c, image.Rect(24, 96, 576, 270), 24, black}
}

func letter() blank {
	return blank{newCanvas(620, 877, white), image.Rect(70, 90, 550, 790), 12, black}
}

// withChangedWord writes a text twice. In the second, one word of at least five letters is replaced by
// another of nearly the same width, and nothing else moves. It also returns where that word is.
func withChangedWord(random *rand.Rand, b blank) (genuine, fake canvas, changed image.Rectangle) {
	face, _ := opentype.NewFace(typeface(), &opentype.FaceOptions{Size: float64(b.size), DPI: 72}) // it never fails
	widthOf := func(word string) int { return font.MeasureString(face, word).Ceil() }
	long := slices.DeleteFunc(slices.Clone(vocabulary), func(word string) bool { return len(word) < 5 })
	var words []string
	var boxes []image.Rectangle
	for at := b.room.Min; at.Y+b.size <= b.room.Max.Y; {
		word := pick(random, long...)
		if at.X > b.room.Min.X && at.X+widthOf(word) > b.room.Max.X {
			at = image.Pt(b.room.Min.X, at.Y+3*b.size/2)
			continue
		}
		words, boxes = append(words, word), append(boxes, image.Rect(0, 0, widthOf(word), 5*b.size/4).Add(at))
		at.X += widthOf(word + " ")
	}
	write := func() canvas {
		c := b.clone()
		for i, word := range words {
			dot := fixed.P(boxes[i].Min.X, boxes[i].Min.Y+b.size)
			(&font.Drawer{Dst: c.RGBA, Src: image.NewUniform(b.ink), Face: face, Dot: dot}).DrawString(word)
		}
		return c
	}
	genuine = write()
	if len(words) == 0 {
		return genuine, genuine, changed
	}
	i := random.IntN(len(words))
	others := slices.DeleteFunc(long, func(word string) bool { return word == words[i] })
	apart := func(word string) int { return max(widthOf(word)-boxes[i].Dx(), boxes[i].Dx()-widthOf(word)) }
	words[i] = slices.MinFunc(others, func(a, b string) int { return apart(a) - apart(b) })
	return genuine, write(), boxes[i]
}
