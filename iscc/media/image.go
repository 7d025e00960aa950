package media

import (
	"image"
	"image/draw"
	"io"
	"math"

	"mirnode/iscc"
)

// MaxPixels bounds a picture. One of that size takes up to 2.3 GB while it is read.
const MaxPixels = 128_000_000

// ImageCode returns the code of a picture: upright, on white, without an empty border, grey, and 32 by 32.
// pages/js/iscc.js takes the same steps. Unlike [Code], it runs no other program, and so reads only
// JPEG, PNG, WebP, GIF, TIFF and BMP.
func ImageCode(file io.ReaderAt) (iscc.Code, error) {
	g, err := decodeGrey(file, readMetadata(fromStart(file)))
	if err != nil {
		return iscc.Code{}, err
	}
	return g.code(), nil
}

func (g grey) code() iscc.Code {
	return iscc.OfPixels([iscc.Side * iscc.Side]byte(g.narrow().narrow().values))
}

// grey is a view of a picture: the value of x, y is at first + x*right + y*down.
type grey struct {
	values                            []byte
	width, height, first, right, down int
	uncropped                         *grey // the view with the border; nil if this is not a picture's view
}

// greyOf crops the border that has the colour of the upper left corner, as the picture is shown.
func greyOf(picture image.Image, bounds image.Rectangle, o orientation) grey {
	width, height := bounds.Dx(), bounds.Dy()
	line := image.NewRGBA(image.Rect(0, 0, width, 1))
	row := func(y int) []byte {
		draw.Draw(line, line.Rect, image.White, image.Point{}, draw.Src)
		draw.Draw(line, line.Rect, picture, image.Pt(0, y), draw.Over)
		return line.Pix
	}
	corner := o.corner(bounds)
	border, values := [4]byte(row(corner.Y)[4*corner.X:]), make([]byte, width*height)
	var box image.Rectangle
	for y := range height {
		pixels, from, to := row(y), width, 0
		for x := range width {
			p := [4]byte(pixels[4*x:])
			values[y*width+x] = byte((19595*int(p[0]) + 38470*int(p[1]) + 7471*int(p[2]) + 1<<15) >> 16) // BT.601
			if p != border {
				from, to = min(from, x), x+1
			}
		}
		box = box.Union(image.Rectangle{Min: image.Pt(from, y), Max: image.Pt(to, y+1)})
	}
	if box.Empty() {
		box = bounds
	}
	g, uncropped := o.view(values, width, box), o.view(values, width, bounds)
	g.uncropped = &uncropped
	return g
}

// view returns a part of a picture's values upright.
func (o orientation) view(values []byte, width int, box image.Rectangle) grey {
	corner := o.corner(box)
	g := grey{values, box.Dx(), box.Dy(), corner.Y*width + corner.X, 1, width, nil}
	if o.flipX {
		g.right = -g.right
	}
	if o.flipY {
		g.down = -g.down
	}
	if o.turn {
		g.width, g.height, g.right, g.down = g.height, g.width, g.down, g.right
	}
	return g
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

// narrow resamples each row to iscc.Side values, bicubically, and makes it a column. Rounding between the two passes
// is what the standard's reference does, and x/image/draw does not.
func (g grey) narrow() grey {
	out := grey{make([]byte, iscc.Side*g.height), g.height, iscc.Side, 0, 1, g.height, nil}
	scale := float64(g.width) / iscc.Side
	for x := range iscc.Side {
		centre, stretch := (float64(x)+0.5)*scale, max(scale, 1)
		from, to := max(int(centre-2*stretch+0.5), 0), min(int(centre+2*stretch+0.5), g.width)
		weights, total := make([]float64, to-from), 0.0
		for i := range weights {
			weights[i] = cubic(math.Abs(float64(from+i)+0.5-centre) / stretch)
			total += weights[i]
		}
		for y := range g.height {
			sum, at := 0.0, g.first+y*g.down+from*g.right
			for i, weight := range weights {
				sum += weight * float64(g.values[at+i*g.right])
			}
			out.values[x*g.height+y] = byte(min(max(sum/total+0.5, 0), 255))
		}
	}
	return out
}

// cubic is the kernel of Catmull and Rom, from 0 to 2.
func cubic(t float64) float64 {
	if t < 1 {
		return (1.5*t-2.5)*t*t + 1
	}
	return ((-0.5*t+2.5)*t-4)*t + 2
}
