package smalljpeg

import (
	"image"
	"math"
)

// zigzag has the positions of the lowest coefficients, by their vertical and horizontal frequency.
var zigzag = [4][4]int{{0, 1, 5, 6}, {2, 4, 7, 13}, {3, 8, 12, 17}, {9, 11, 18, 24}}

// weights turn a block's stored coefficients into grey levels. They are in zigzag order.
type weights [25]float32

// render turns the coefficients into pixels, each of which is the mean of the pixels that it replaces.
func (d *decoder) render(scale Scale) *image.Gray {
	side := int(scale)
	var w weights
	for v := range side {
		for u := range side {
			k := zigzag[v][u]
			w[k] = d.steps[d.components[0].quantiser][k] * firstMean(u, 8/side) * firstMean(v, 8/side)
		}
	}
	draw := w.drawQuarter
	if scale == Half {
		draw = w.drawHalf
	}
	out := image.NewGray(image.Rect(0, 0, side*d.columns, side*d.rows))
	for y := range d.rows {
		for x := range d.columns {
			draw(out.Pix[side*(y*out.Stride+x):], out.Stride, d.coefficients[(y*d.columns+x)*d.kept:])
		}
	}
	out.Rect = image.Rect(0, 0, d.width*side/8, d.height*side/8)
	return out
}

// firstMean returns the mean of a frequency's wave over a block's first few pixels (T.81, A.3.3).
func firstMean(frequency, pixels int) float32 {
	if frequency == 0 {
		return 1 / (2 * math.Sqrt2)
	}
	sum := 0.0
	for x := range pixels {
		sum += math.Cos(float64((2*x+1)*frequency)*math.Pi/16) / 2
	}
	return float32(sum / float64(pixels))
}

func (w *weights) drawQuarter(pixels []byte, stride int, block []int16) {
	at := func(k int) float32 { return w[k] * float32(block[k]) }
	mean, across, down, twist := at(0), at(1), at(2), at(4)
	pixels[0] = level(mean + across + down + twist)
	pixels[1] = level(mean - across + down - twist)
	pixels[stride] = level(mean + across - down - twist)
	pixels[stride+1] = level(mean - across - down + twist)
}

func (w *weights) drawHalf(pixels []byte, stride int, block []int16) {
	at := func(k int) float32 { return w[k] * float32(block[k]) }
	var rows [4][4]float32
	for v := range rows {
		k, row := &zigzag[v], &rows[v]
		row[0], row[1], row[2], row[3] = waves(at(k[0]), at(k[1]), at(k[2]), at(k[3]))
	}
	for x := range 4 {
		a, b, c, d := waves(rows[0][x], rows[1][x], rows[2][x], rows[3][x])
		pixels[x] = level(a)
		pixels[stride+x] = level(b)
		pixels[2*stride+x] = level(c)
		pixels[3*stride+x] = level(d)
	}
}

// waves adds up the four lowest frequencies at four pixels, given what each adds to the first pixel.
func waves(f0, f1, f2, f3 float32) (a, b, c, d float32) {
	const ratio = math.Sqrt2 - 1 // cos(3π/8) / cos(π/8)
	outer, inner := f1+f3, ratio*f1-(1/ratio)*f3
	return f0 + f2 + outer, f0 - f2 + inner, f0 - f2 - inner, f0 + f2 - outer
}

func level(value float32) byte { return byte(min(max(int32(value+128.5), 0), 255)) }
