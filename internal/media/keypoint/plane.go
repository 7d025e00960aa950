package keypoint

import (
	"image"
	"math"
)

// plane has grey values, row by row.
type plane struct {
	values        []float32
	width, height int
}

func newPlane(width, height int) plane { return plane{make([]float32, width*height), width, height} }

func (p plane) row(y int) []float32 { return p.values[y*p.width:][:p.width] }

// planeOf returns the means of squares of factor by factor pixels.
func planeOf(picture *image.Gray, factor int) plane {
	out := newPlane(picture.Rect.Dx()/factor, picture.Rect.Dy()/factor)
	share := 1 / float32(factor*factor)
	columns := make([]uint32, out.width*factor)
	for y := range out.height {
		clear(columns)
		for i := range factor {
			for x, value := range picture.Pix[(y*factor+i)*picture.Stride:][:len(columns)] {
				columns[x] += uint32(value)
			}
		}
		for x := range out.width {
			var sum uint32
			for _, value := range columns[x*factor:][:factor] {
				sum += value
			}
			out.values[y*out.width+x] = float32(sum) * share
		}
	}
	return out
}

// sampled takes a sample every step pixels, with a Gaussian whose standard deviation is sigma pixels.
func (p plane) sampled(step, sigma float64) plane { return p.turned(step, sigma).turned(step, sigma) }

// turned samples each column, and makes it a row.
func (p plane) turned(step, sigma float64) plane {
	out := newPlane(int(float64(p.height)/step), p.width)
	line := make([]float32, p.width)
	for y := range out.width {
		centre := (float64(y)+0.5)*step - 0.5
		last := min(int(centre+3*sigma), p.height-1)
		var total float32
		weighted := func(i int) (float32, []float32) {
			if i > last {
				return 0, p.row(last)
			}
			away := (float64(i) - centre) / sigma
			weight := float32(math.Exp(-away * away / 2))
			total += weight
			return weight, p.row(i)
		}
		clear(line)
		// Most of the time goes into this loop, so it adds three rows at once.
		for i := max(int(math.Ceil(centre-3*sigma)), 0); i <= last; i += 3 {
			a, first := weighted(i)
			b, second := weighted(i + 1)
			c, third := weighted(i + 2)
			first, second, third = first[:len(line)], second[:len(line)], third[:len(line)]
			for x := range line {
				line[x] += a*first[x] + b*second[x] + c*third[x]
			}
		}
		for x, sum := range line {
			out.values[x*out.width+y] = sum / total
		}
	}
	return out
}

// at interpolates the value at a position, with the edges repeated.
func (p plane) at(x, y float64) float64 {
	x = min(max(x-0.5, 0), float64(p.width)-1.001)
	y = min(max(y-0.5, 0), float64(p.height)-1.001)
	right, down := float32(x-math.Floor(x)), float32(y-math.Floor(y))
	above, below := p.row(int(y))[int(x):], p.row(int(y) + 1)[int(x):]
	return float64((above[0]*(1-right)+above[1]*right)*(1-down) + (below[0]*(1-right)+below[1]*right)*down)
}
