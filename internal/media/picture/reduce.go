package picture

import (
	"cmp"
	"context"
	"errors"
	"image"
	"image/jpeg"
	"io"
	"os"

	"mirnode/internal/media/picture/smalljpeg"
)

// leastSide is how many pixels a reduced picture keeps on its shorter side. That leaves enough to
// compare a picture that fills only half of a screenshot's width.
const leastSide = 640

// ReadReduced reads a file as [Read] does, but divides a large picture's sides by a whole factor, so
// that the shorter one has 640 to 1,279 pixels. Its codes can then differ from the exact ones by a few
// bits. A smaller picture keeps its exact values.
func ReadReduced(ctx context.Context, path string) (Picture, error) {
	small, ok := readSmallJPEG(path)
	if ok && small.Cropped == small.Whole {
		return small.reduced(), nil
	}
	// A border ends at the first pixel that differs at all, and reducing hides faint specks. Only the
	// full picture shows where the standard crops it, so it is read too, unless memory is short.
	full, err := Read(ctx, path)
	if ok && errors.Is(err, errTooLarge) {
		return small.reduced(), nil
	}
	if err != nil {
		return Picture{}, err
	}
	return full.reduced(), nil
}

// readSmallJPEG decodes a large JPEG picture at a half or a quarter of its size. It reports no errors,
// because Read takes every other file and says what is wrong with it.
func readSmallJPEG(path string) (_ Picture, ok bool) {
	const maxBytesPerPixel = 4 // more than noise takes at the best quality
	file, err := os.Open(path)
	if err != nil {
		return Picture{}, false
	}
	defer file.Close() //nolint:errcheck // it was only read
	size, err := jpeg.DecodeConfig(file)
	shorter := min(size.Width, size.Height)
	if err != nil || shorter < 2*leastSide {
		return Picture{}, false
	}
	info, err := file.Stat()
	if err != nil {
		return Picture{}, false
	}
	outline := outlineJPEG(file)
	pixels := int64(size.Width) * int64(size.Height)
	length := min(cmp.Or(outline.end, info.Size())+int64(len(jpegEnd)), maxBytesPerPixel*pixels)
	if checkSize(file, size.Width, size.Height, smallBytes+int(2*length/pixels)) != nil {
		return Picture{}, false
	}
	data := make([]byte, length)
	n, err := io.ReadFull(outline.content(file), data)
	if err != nil && !errors.Is(err, io.ErrUnexpectedEOF) {
		return Picture{}, false
	}
	scale := smalljpeg.Half
	if shorter >= 4*leastSide {
		scale = smalljpeg.Quarter
	}
	stored, err := smalljpeg.Decode(data[:n], scale, int(pixels))
	if err != nil {
		return Picture{}, false
	}
	return greyOf(stored, stored.Rect, readMetadata(io.NewSectionReader(file, 0, info.Size())).orientation), true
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
