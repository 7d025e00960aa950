package picture

import (
	"context"
	"image"
)

// leastSide is how many pixels a reduced picture keeps on its shorter side. That leaves enough to
// compare a picture that fills only half of a screenshot's width.
const leastSide = 640

// ReadReduced reads a file as [Read] does, but divides a large picture's sides by a whole factor, so
// that the shorter one has 640 to 1,279 pixels. Its codes can then differ from the exact ones by a few
// bits. A smaller picture keeps its exact values.
func ReadReduced(ctx context.Context, path string) (Picture, error) {
	full, err := Read(ctx, path)
	if err != nil {
		return Picture{}, err
	}
	return full.reduced(), nil
}

func (p Picture) reduced() Picture {
	whole := reduce(p.Whole)
	if p.Cropped == p.Whole {
		return Picture{Whole: whole, Cropped: whole}
	}
	return Picture{Whole: whole, Cropped: reduce(p.Cropped)}
}

// reduce returns the means of squares of pixels. It drops the few rows and columns that fill no square.
func reduce(picture *image.Gray) *image.Gray {
	size := picture.Rect.Size()
	factor := min(size.X, size.Y) / leastSide
	if factor < 2 {
		return picture
	}
	out := image.NewGray(image.Rectangle{Max: size.Div(factor)})
	share := 1 / float32(factor*factor)
	columns := make([]int32, size.X)
	for y := range out.Rect.Dy() {
		clear(columns)
		for i := range factor {
			for x, value := range picture.Pix[(y*factor+i)*picture.Stride:][:len(columns)] {
				columns[x] += int32(value)
			}
		}
		row := out.Pix[y*out.Stride:][:out.Stride]
		for x := range row {
			var sum int32
			for _, column := range columns[x*factor:][:factor] {
				sum += column
			}
			row[x] = byte(float32(sum)*share + 0.5)
		}
	}
	return out
}
