package footage_test

import (
	"image"
	"math"
	"sync"

	"mirnode/internal/media/footage"
	"mirnode/internal/media/likeness"
)

// The clips are made of whole numbers, so they are the same on every processor and in every language.
const (
	width, height = 240, 136
	rate          = 24 // frames a second
	seconds       = 8
)

// clip has a video's frames. A frame that stays on the screen is repeated as the same pointer.
type clip []*image.Gray

func drawn(width, height int, shade func(x, y int) byte) *image.Gray {
	picture := image.NewGray(image.Rect(0, 0, width, height))
	for y := range height {
		for x := range width {
			picture.Pix[y*width+x] = shade(x, y)
		}
	}
	return picture
}

// noise returns a value from 0 to 255 that changes smoothly over a size.
func noise(seed uint32, x, y, size int) int {
	at := func(i, j int) int {
		h := seed*0x9E3779B1 + uint32(i)*0x85EBCA6B + uint32(j)*0xC2B2AE35 + uint32(size)
		h = (h ^ h>>15) * 0x2C1B3C6D
		return int((h ^ h>>13) * 0x297A2D39 >> 24)
	}
	i, j, u, v := x/size, y/size, x%size, y%size
	return ((at(i, j)*(size-u)+at(i+1, j)*u)*(size-v) + (at(i, j+1)*(size-u)+at(i+1, j+1)*u)*v) / (size * size)
}

func scene(seed uint32) *image.Gray {
	return drawn(width, height, func(x, y int) byte {
		return byte((noise(seed, x, y, 4) + noise(seed, x, y, 11) + noise(seed, x, y, 29)) / 3)
	})
}

// take shows two figures that sway in front of one backdrop. The seed chooses how they move.
func take(seed uint32) (c clip) {
	backdrop, figure := scene(1), scene(2)
	for n := range seconds * rate {
		frame := drawn(width, height, func(x, y int) byte { return backdrop.Pix[y*width+x] })
		for i := range 2 {
			left := 10 + 115*i + noise(seed, n, 100*i, 9)/8
			top := 10 + noise(seed, n, 100*i+50, 7)/8
			for y := range 80 {
				copy(frame.Pix[(top+y)*width+left:], figure.Pix[y*width+100*i:][:70])
			}
		}
		c = append(c, frame)
	}
	return c
}

var speech = sync.OnceValue(func() clip { return take(1) })

// redrawn returns a clip with another size, each of whose frames is made from the same frame of c.
func (c clip) redrawn(width, height int, shade func(frame *image.Gray, x, y int) byte) (other clip) {
	for _, frame := range c {
		other = append(other, drawn(width, height, func(x, y int) byte { return shade(frame, x, y) }))
	}
	return other
}

// face is where patched changes a clip.
var face = image.Rect(40, 50, 64, 74)

// patched blends another face into a clip, to a percentage.
func (c clip) patched(percent int) clip {
	patch := scene(3)
	return c.redrawn(width, height, func(frame *image.Gray, x, y int) byte {
		shade := int(frame.Pix[y*width+x])
		if image.Pt(x, y).In(face) {
			shade += (int(patch.Pix[y*width+x]) - shade) * percent / 100
		}
		return byte(shade)
	})
}

// shaded darkens the middle of the face by some grey levels, and less towards its edges. The texture stays.
func (c clip) shaded(levels int) clip {
	const radius = 8
	middle := face.Min.Add(face.Max).Div(2)
	return c.redrawn(width, height, func(frame *image.Gray, x, y int) byte {
		away := image.Pt(x, y).Sub(middle)
		shadow := levels * max(radius*radius-away.X*away.X-away.Y*away.Y, 0) / (radius * radius)
		return byte(max(int(frame.Pix[y*width+x])-shadow, 0))
	})
}

// retimed returns count frames, each of which is chosen by its number.
func (c clip) retimed(count int, from func(n int) int) (other clip) {
	for n := range count {
		other = append(other, c[from(n)])
	}
	return other
}

func (c clip) outline() *footage.Outline {
	const side = likeness.FrameSide
	size := c[0].Rect.Size()
	o := &footage.Outline{Aspect: float64(size.X) / float64(size.Y)}
	for n := 0; n < len(c); n += rate / likeness.FramesPerSecond {
		o.Add(drawn(side, side, func(x, y int) byte { return c[n].Pix[y*size.Y/side*size.X+x*size.X/side] }))
	}
	return o
}

// read is a footage.Source. The clips are smaller than any size that is asked for.
func (c clip) read(moments []float64, reach float64, _ image.Point, take func(float64, *image.Gray)) error {
	for n, frame := range c {
		for _, moment := range moments {
			if math.Abs(float64(n)/rate-moment) <= reach {
				take(float64(n)/rate, frame)
				break
			}
		}
	}
	return nil
}
