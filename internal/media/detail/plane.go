package detail

import (
	"image"
	"math"
	"slices"
)

// Box is a rectangle. In a [Result], its numbers are shares of the copy's width and height.
type Box struct {
	X      float64 `json:"x"`
	Y      float64 `json:"y"`
	Width  float64 `json:"width"`
	Height float64 `json:"height"`
}

func (b Box) scaled(across, down float64) Box {
	return Box{b.X * across, b.Y * down, b.Width * across, b.Height * down}
}

// plane has grey values, row by row.
type plane struct {
	values        []float64
	width, height int
}

func newPlane(width, height int) plane { return plane{make([]float64, width*height), width, height} }

func (p plane) row(y int) []float64 { return p.values[y*p.width:][:p.width] }

// reduction returns the whole factor that leaves at least nine pixels to a cell's side.
func reduction(cell float64) int { return max(int(cell/9), 1) }

// planeOf returns a picture that is reduced by a whole factor.
func planeOf(picture *image.Gray, factor int) plane {
	p := newPlane(picture.Rect.Dx(), picture.Rect.Dy())
	for y := range p.height {
		row := p.row(y)
		for x, value := range picture.Pix[y*picture.Stride:][:len(row)] {
			row[x] = float64(value)
		}
	}
	return p.thinned(factor)
}

// thinned reduces a picture by a whole factor, and returns the plane itself if that is 1. It blurs
// slightly, because plain means turn fine stripes, as in cloth or in an engraving, into a moiré
// pattern that a copy of another size does not have.
func (p plane) thinned(factor int) plane {
	const sigma = 0.5
	if factor == 1 {
		return p
	}
	width, height := p.width/factor, p.height/factor
	return p.sample(Box{Width: float64(width * factor), Height: float64(height * factor)}, width, height, sigma)
}

// reduced returns the means of squares of factor by factor values.
func (p plane) reduced(factor int) plane {
	out, share := newPlane(p.width/factor, p.height/factor), 1/float64(factor*factor)
	for y := range out.height * factor {
		from, to := p.row(y), out.row(y/factor)
		for x := range to {
			for _, value := range from[x*factor:][:factor] {
				to[x] += share * value
			}
		}
	}
	return out
}

func (p plane) mirrored() plane {
	p.values = slices.Clone(p.values)
	for y := range p.height {
		slices.Reverse(p.row(y))
	}
	return p
}

// kernel has the weights of the pixels from a first one on.
type kernel struct {
	first   int
	weights []float64
}

// kernels returns the Gaussian weights of count samples along one axis of size pixels. They allow for
// the blur that the pixels have already.
func kernels(count int, start, length float64, size int, sigma float64) []kernel {
	step := length / float64(count)
	variance := max(sigma*sigma*step*step-0.15, 0.2)
	reach := 3 * math.Sqrt(variance)
	all := make([]kernel, count)
	for i := range all {
		at := min(max(start+(float64(i)+0.5)*step-0.5, 0), float64(size-1))
		k, total := kernel{first: max(int(math.Ceil(at-reach)), 0)}, 0.0
		k.weights = make([]float64, min(int(at+reach), size-1)+1-k.first)
		for j := range k.weights {
			distance := float64(k.first+j) - at
			k.weights[j] = math.Exp(-distance * distance / (2 * variance))
			total += k.weights[j]
		}
		for j := range k.weights {
			k.weights[j] /= total
		}
		all[i] = k
	}
	return all
}

// usualSigma is the standard deviation of the Gaussian with which a code's samples are taken, in samples.
const usualSigma = 0.6

// sample returns a part of the plane with another width and height, blurred by sigma samples.
func (p plane) sample(part Box, width, height int, sigma float64) plane {
	out, line := newPlane(width, height), make([]float64, p.width)
	across := kernels(width, part.X, part.Width, p.width, sigma)
	for y, down := range kernels(height, part.Y, part.Height, p.height, sigma) {
		p.weighRows(line, down)
		weighColumns(out.row(y), line, across)
	}
	return out
}

// weighRows writes the weighted sum of some rows. It takes four at a time, because most of an
// alignment's time goes here.
func (p plane) weighRows(line []float64, k kernel) {
	clear(line)
	y, weights := k.first, k.weights
	for ; len(weights) >= 4; y, weights = y+4, weights[4:] {
		a, b, c, d := p.row(y)[:len(line)], p.row(y + 1)[:len(line)], p.row(y + 2)[:len(line)], p.row(y + 3)[:len(line)]
		wa, wb, wc, wd := weights[0], weights[1], weights[2], weights[3]
		for x := range line {
			line[x] += wa*a[x] + wb*b[x] + wc*c[x] + wd*d[x]
		}
	}
	for j, weight := range weights {
		for x, value := range p.row(y + j)[:len(line)] {
			line[x] += weight * value
		}
	}
}

func weighColumns(out, line []float64, across []kernel) {
	for x, k := range across {
		sum := 0.0
		for j, value := range line[k.first:][:len(k.weights)] {
			sum += k.weights[j] * value
		}
		out[x] = sum
	}
}

// blurred returns the mean of each 3 by 3 values, with the edges repeated.
func (p plane) blurred() plane {
	out := newPlane(p.width, p.height)
	for y := range p.height {
		above, row, below, to := p.row(max(y-1, 0)), p.row(y), p.row(min(y+1, p.height-1)), out.row(y)
		here := above[0] + row[0] + below[0]
		left := here
		for x := range to {
			next := min(x+1, p.width-1)
			right := above[next] + row[next] + below[next]
			to[x] = (left + here + right) / 9
			left, here = here, right
		}
	}
	return out
}
