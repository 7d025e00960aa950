package picture

import (
	"image"
	"image/color"
	"image/draw"
)

// greyOf turns a decoded picture grey and upright. Its border is whatever has the colour of the upper
// left corner, as the picture is shown.
func greyOf(decoded image.Image, bounds image.Rectangle, o orientation) Picture {
	grey := image.NewGray(bounds)
	rows := rowsOf(decoded, bounds)
	corner := o.corner(bounds)
	rows.read(grey.Pix[:grey.Stride], corner.Y)
	border := rows.colour(corner.X, corner.Y)
	var box image.Rectangle
	for y := range bounds.Dy() {
		rows.read(grey.Pix[y*grey.Stride:][:grey.Stride], y)
		from, to := 0, bounds.Dx()
		for from < to && rows.colour(from, y) == border {
			from++
		}
		for from < to && rows.colour(to-1, y) == border {
			to--
		}
		box = box.Union(image.Rect(from, y, to, y+1))
	}
	whole := o.upright(grey, bounds)
	if box.Empty() || box == bounds {
		return Picture{Whole: whole, Cropped: whole}
	}
	return Picture{Whole: whole, Cropped: o.upright(grey, box)}
}

// rowReader reads a picture as it looks on white.
type rowReader interface {
	// read writes the grey values of row y.
	read(grey []byte, y int)
	// colour returns the red, green and blue of a pixel in the row that was read last.
	colour(x, y int) [3]byte
}

func rowsOf(decoded image.Image, bounds image.Rectangle) rowReader {
	if decoded.Bounds() == bounds {
		switch decoded := decoded.(type) {
		case *image.Gray:
			return greyRows{decoded}
		case *image.YCbCr:
			if decoded.SubsampleRatio <= image.YCbCrSubsampleRatio420 {
				return jpegRows{decoded}
			}
		}
	}
	rows := drawnRows{picture: decoded, line: image.NewRGBA(image.Rect(0, 0, bounds.Dx(), 1)), op: draw.Over}
	if known, ok := decoded.(interface{ Opaque() bool }); ok && known.Opaque() {
		rows.op = draw.Src
	}
	return rows
}

// brightness weighs the colours as BT.601 does.
func brightness(r, g, b int32) byte { return byte((19595*r + 38470*g + 7471*b + 1<<15) >> 16) }

// drawnRows reads any kind of picture. The other readers give the same values faster.
type drawnRows struct {
	picture image.Image
	line    *image.RGBA
	op      draw.Op
}

func (d drawnRows) read(grey []byte, y int) {
	draw.Draw(d.line, d.line.Rect, image.White, image.Point{}, draw.Src)
	draw.Draw(d.line, d.line.Rect, d.picture, image.Pt(0, y), d.op)
	for x := range grey {
		pixel := d.line.Pix[4*x:][:3]
		grey[x] = brightness(int32(pixel[0]), int32(pixel[1]), int32(pixel[2]))
	}
}

func (d drawnRows) colour(x, _ int) [3]byte { return [3]byte(d.line.Pix[4*x:]) }

type greyRows struct{ *image.Gray }

func (g greyRows) read(grey []byte, y int) { copy(grey, g.Pix[y*g.Stride:]) }

func (g greyRows) colour(x, y int) [3]byte {
	value := g.Pix[y*g.Stride+x]
	return [3]byte{value, value, value}
}

// jpegRows reads a picture whose colours are subsampled 4:4:4, 4:2:2 or 4:2:0.
type jpegRows struct{ *image.YCbCr }

// read has the arithmetic of color.YCbCrToRGB, which is too slow to call for each pixel.
func (j jpegRows) read(grey []byte, y int) {
	shift := 1
	if j.SubsampleRatio == image.YCbCrSubsampleRatio444 {
		shift = 0
	}
	blue, red := j.Cb[j.COffset(0, y):], j.Cr[j.COffset(0, y):]
	for x, value := range j.Y[y*j.YStride:][:len(grey)] {
		luma := int32(value) * 0x10101
		cb, cr := int32(blue[x>>shift])-128, int32(red[x>>shift])-128
		r, g, b := (luma+91881*cr)>>16, (luma-22554*cb-46802*cr)>>16, (luma+116130*cb)>>16
		if (r|g|b)&^0xff != 0 {
			r, g, b = min(max(r, 0), 255), min(max(g, 0), 255), min(max(b, 0), 255)
		}
		grey[x] = brightness(r, g, b)
	}
}

func (j jpegRows) colour(x, y int) [3]byte {
	pixel := j.YCbCrAt(x, y)
	r, g, b := color.YCbCrToRGB(pixel.Y, pixel.Cb, pixel.Cr)
	return [3]byte{r, g, b}
}

// upright returns a part of a stored picture as it is shown.
func (o orientation) upright(stored *image.Gray, box image.Rectangle) *image.Gray {
	if o == (orientation{}) && box == stored.Rect {
		return stored
	}
	width, height := box.Dx(), box.Dy()
	right, down := 1, stored.Stride
	if o.flipX {
		right = -right
	}
	if o.flipY {
		down = -down
	}
	if o.turn {
		width, height = height, width
		right, down = down, right
	}
	corner := o.corner(box)
	first := stored.PixOffset(corner.X, corner.Y)
	shown := image.NewGray(image.Rect(0, 0, width, height))
	for y := range height {
		row := shown.Pix[y*width:][:width]
		for x := range row {
			row[x] = stored.Pix[first+y*down+x*right]
		}
	}
	return shown
}

// corner returns the pixel that is shown at the upper left.
func (o orientation) corner(r image.Rectangle) image.Point {
	if o.flipX {
		r.Min.X = r.Max.X - 1
	}
	if o.flipY {
		r.Min.Y = r.Max.Y - 1
	}
	return r.Min
}
