package copies

import (
	"context"
	"image"
	"math"
	"math/bits"

	"golang.org/x/image/draw"

	"mirnode/internal/media"
)

// Public collections contain some photographs twice, and shots taken from one spot moments apart.
// This file recognises such related pictures by their fine texture, which no content code sees.

const (
	textureSide = 128 // the width and the height to which pictures are stretched
	patchSide   = 48  // the compared centre, in cells of two by two of those pixels
	mostShift   = 8   // in cells

	// duplicateCorrelation is the correlation from which two pictures show one scene from one spot.
	duplicateCorrelation = 0.3
)

// texture says of each pixel whether it is darker than its surroundings (-1), lighter (1) or neither.
type texture [textureSide][textureSide]int8

func readTexture(ctx context.Context, path string) (*texture, error) {
	grey, err := media.Grey(ctx, path)
	if err != nil {
		return nil, err
	}
	small := image.NewRGBA(image.Rect(0, 0, textureSide, textureSide))
	draw.BiLinear.Scale(small, small.Rect, grey, grey.Rect, draw.Src, nil)
	mean := func(x, y, radius int) float64 {
		sum, side := 0, 2*radius+1
		for row := y - radius; row <= y+radius; row++ {
			for column := x - radius; column <= x+radius; column++ {
				sum += int(small.Pix[4*(row*textureSide+column)])
			}
		}
		return float64(sum) / float64(side*side)
	}
	const fine, coarse, noise = 1, 3, 0.7
	t := new(texture)
	for y := coarse; y < textureSide-coarse; y++ {
		for x := coarse; x < textureSide-coarse; x++ {
			if difference := mean(x, y, fine) - mean(x, y, coarse); math.Abs(difference) > noise {
				t[y][x] = int8(math.Copysign(1, difference))
			}
		}
	}
	return t, nil
}

// cells has a bit for each darker and each lighter cell of a row.
type cells struct{ darker, lighter uint64 }

// sample returns the side by side cells around the centre, scaled. A negative scale mirrors them.
func (t *texture) sample(side int, scaleX, scaleY float64) []cells {
	rows := make([]cells, side)
	at := func(i int, scale float64) int { return int(textureSide/2 + float64(2*i+1-side)*scale - 0.5) }
	for y := range rows {
		row := &t[at(y, scaleY)]
		for x := range side {
			switch row[at(x, scaleX)] {
			case -1:
				rows[y].darker |= 1 << x
			case 1:
				rows[y].lighter |= 1 << x
			}
		}
	}
	return rows
}

// correlation returns the best correlation with another texture, over all shifts, scales from 82 %
// to 118 % and mirroring. It stops at the first that reaches duplicateCorrelation.
func (t *texture) correlation(other *texture) (best float64) {
	scales := []float64{1, 0.97, 1.03, 0.94, 1.06, 0.91, 1.09, 0.88, 1.12, 0.85, 1.15, 0.82, 1.18}
	field := other.sample(patchSide+2*mostShift, 1, 1)
	for _, mirror := range []float64{1, -1} {
		for _, scaleX := range scales {
			for _, scaleY := range scales {
				best = max(best, bestShift(t.sample(patchSide, mirror*scaleX, scaleY), field))
				if best >= duplicateCorrelation {
					return best
				}
			}
		}
	}
	return best
}

func bestShift(patch, field []cells) (best float64) {
	const inPatch = 1<<patchSide - 1
	own := 0
	for _, row := range patch {
		own += bits.OnesCount64(row.darker | row.lighter)
	}
	for down := range 2*mostShift + 1 {
		for right := range 2*mostShift + 1 {
			sum, theirs := 0, 0
			for y, row := range patch {
				darker, lighter := field[y+down].darker>>right, field[y+down].lighter>>right
				sum += bits.OnesCount64(row.darker&darker|row.lighter&lighter) -
					bits.OnesCount64(row.darker&lighter|row.lighter&darker)
				theirs += bits.OnesCount64((darker | lighter) & inPatch)
			}
			best = max(best, float64(sum)/math.Sqrt(float64(max(own*theirs, 1))))
		}
	}
	return best
}
