// Package detail makes and compares detail codes, which show where a copy of a picture was changed.
//
// A code divides a grey picture into about 1,500 square cells. It has a header of six bytes, and then
// one byte for each cell, row by row:
//
//	columns, rows   one byte each
//	aspect          two bytes, big-endian: 32768 + 4096 ln(width / height)
//	units           one byte for the sketch and one for the checks, in quarters of a grey level
//	cell            81 sketch + 9 check + check
//
// The sketch says whether a cell is darker than its neighbours, like them or lighter, and serves to
// align a copy. Each check is a sum of the cell's 3 by 3 fine samples with pseudo-random signs, in nine
// steps. A reader never compares bits. It measures the same values on its copy, and asks how far each
// lies outside the published interval, so two implementations need not round alike.
//
// A code amounts to a rough thumbnail. Publish one only if the signer has chosen to.
//
// api/pages/js/detail takes the same steps, and testdata/vectors.json holds both to the same
// results. Nothing here does I/O, and all functions are safe for concurrent use.
package detail

import (
	"encoding/binary"
	"errors"
	"image"
	"math"
	"slices"
)

const (
	maxCells                  = 1500
	shortestSide, longestSide = 12, 125 // in cells
	headerBytes               = 6
	leastUnit                 = 8 // in quarters of a grey level

	// leastPixels is how many pixels a cell's side needs, in the original and in a copy.
	leastPixels = 3
	// leastDetail is how many cells must show something. With fewer, unrelated pictures can agree.
	leastDetail = 60
)

// The bounds between the steps of a sketch and of a check, in their units.
var (
	sketchSteps = []float64{-0.7, 0.7}
	checkSteps  = []float64{-2.5, -1.23, -0.61, -0.3, 0.3, 0.61, 1.23, 2.5}
)

// Code is a parsed detail code. It must not be changed.
type Code struct {
	grid
	aspect     float64
	sketchUnit float64   // in grey levels
	low, high  []float64 // the interval of each of the signer's values, perCell for each cell
}

// Encode returns the code of a picture, which must have its borders. The error says why the picture
// cannot have one.
func Encode(picture *image.Gray) ([]byte, error) {
	width, height := float64(picture.Rect.Dx()), float64(picture.Rect.Dy())
	cell := math.Sqrt(width * height / maxCells)
	if cell < leastPixels {
		return nil, errors.New("it is too small")
	}
	g := grid{columns: max(int(width/cell+0.5), 1)}
	if g.rows = maxCells / g.columns; !g.valid() {
		return nil, errors.New("it is too long and narrow")
	}
	grey := planeOf(picture, reduction(cell))
	// Half a cell stays free on each side, because copies often get a border.
	frame := Box{Width: float64(grey.width*g.columns) / float64(g.columns+1),
		Height: float64(grey.height*g.rows) / float64(g.rows+1)}
	frame.X, frame.Y = (float64(grey.width)-frame.Width)/2, (float64(grey.height)-frame.Height)/2
	values := g.measure(grey, frame).values

	sketchUnit, checkUnit := units(values)
	data := []byte{byte(g.columns), byte(g.rows)}
	data = binary.BigEndian.AppendUint16(data, uint16(32768.5+4096*math.Log(frame.Width/frame.Height)))
	data = append(data, sketchUnit, checkUnit)
	for v := range slices.Chunk(values, perCell) {
		data = append(data, 81*stepOf(v[0], sketchSteps, sketchUnit)+
			9*stepOf(v[1], checkSteps, checkUnit)+stepOf(v[2], checkSteps, checkUnit))
	}
	code, err := Parse(data)
	if err != nil {
		return nil, err
	}
	if len(code.probes()) < leastDetail {
		return nil, errors.New("it shows too little detail")
	}
	return data, nil
}

// units returns the typical size of the sketch's values and of the checks, leaving out flat cells.
func units(values []float64) (sketch, check byte) {
	var sizes [2][]float64
	for i, value := range values {
		if kind := min(i%perCell, 1); math.Abs(value) > 1 {
			sizes[kind] = append(sizes[kind], math.Abs(value))
		}
	}
	unit := func(of []float64) byte { return byte(min(max(4*median(of), leastUnit), 255)) }
	return unit(sizes[0]), unit(sizes[1])
}

// median sorts the values, and returns 0 if there are none.
func median(values []float64) float64 {
	if len(values) == 0 {
		return 0
	}
	slices.Sort(values)
	return values[len(values)/2]
}

func stepOf(value float64, steps []float64, unit byte) byte {
	step, _ := slices.BinarySearch(steps, 4*value/float64(unit))
	return byte(step)
}

var errNoCode = errors.New("the bytes are not a detail code")

// Parse reads what [Encode] wrote.
func Parse(data []byte) (*Code, error) {
	if len(data) <= headerBytes {
		return nil, errNoCode
	}
	c := &Code{
		grid:       grid{columns: int(data[0]), rows: int(data[1])},
		aspect:     math.Exp((float64(binary.BigEndian.Uint16(data[2:])) - 32768) / 4096),
		sketchUnit: float64(data[4]) / 4,
	}
	cells := data[headerBytes:]
	if !c.valid() || len(cells) != c.cells() || slices.Max(cells) >= 3*81 || min(data[4], data[5]) < leastUnit {
		return nil, errNoCode
	}
	if shape := c.aspect * float64(c.rows) / float64(c.columns); shape < 0.8 || shape > 1.25 {
		return nil, errNoCode // its cells are not square
	}
	for _, cell := range cells {
		c.addInterval(int(cell/81), sketchSteps, data[4])
		c.addInterval(int(cell/9%9), checkSteps, data[5])
		c.addInterval(int(cell%9), checkSteps, data[5])
	}
	return c, nil
}

func (c *Code) addInterval(step int, steps []float64, unit byte) {
	low, high := math.Inf(-1), math.Inf(1)
	if step > 0 {
		low = steps[step-1] * float64(unit) / 4
	}
	if step < len(steps) {
		high = steps[step] * float64(unit) / 4
	}
	c.low, c.high = append(c.low, low), append(c.high, high)
}

// sign returns 1 or -1 if the signer's value was clearly above or below zero, and otherwise 0.
func (c *Code) sign(value int) float64 {
	switch {
	case c.low[value] > 0:
		return 1
	case c.high[value] < 0:
		return -1
	}
	return 0
}

// miss returns what must be added to a measured value to bring it into the signer's interval.
func (c *Code) miss(value int, measured float64) float64 {
	return min(max(measured, c.low[value]), c.high[value]) - measured
}
