package likeness

import (
	"image"
	"math"
	"slices"

	"mirnode/iscc"
)

const (
	// workingSide bounds the longer side of a picture in which framings are searched.
	workingSide = 1024
	// thumbnailSide is the width and the height from which windows are cut.
	thumbnailSide = 128
)

// margins are the shares of a width or a height that are cut off before and after a window.
type margins struct{ before, after float64 }

// reduce returns a picture that begins at 0, 0 and whose longer side is at most workingSide.
func reduce(picture *image.Gray) *image.Gray {
	width, height := picture.Rect.Dx(), picture.Rect.Dy()
	longer := max(width, height)
	if longer <= workingSide {
		return &image.Gray{Pix: picture.Pix, Stride: picture.Stride, Rect: image.Rect(0, 0, width, height)}
	}
	across := resample(picture, margins{}, max(width*workingSide/longer, 1))
	return resample(across, margins{}, max(height*workingSide/longer, 1))
}

// thumbnail returns a part of a picture as a square of thumbnailSide.
func thumbnail(picture *image.Gray, box image.Rectangle) *image.Gray {
	return resample(resample(partOf(picture, box), margins{}, thumbnailSide), margins{}, thumbnailSide)
}

func partOf(picture *image.Gray, box image.Rectangle) *image.Gray {
	return &image.Gray{Pix: picture.Pix[picture.PixOffset(box.Min.X, box.Min.Y):], Stride: picture.Stride, Rect: box}
}

// normalised is what an Image-Code is made of.
type normalised = [iscc.Side * iscc.Side]byte

// windows returns every window of a picture that has one of the margins in each direction.
func windows(picture *image.Gray, cuts []margins) (all []normalised) {
	for _, horizontal := range cuts {
		across := resample(picture, horizontal, iscc.Side)
		for _, vertical := range cuts {
			all = append(all, normalised(resample(across, vertical, iscc.Side).Pix))
		}
	}
	return all
}

// whole normalises a picture without cutting anything off.
func whole(picture *image.Gray) normalised { return windows(picture, []margins{{}})[0] }

func mirrored(pixels normalised) normalised {
	for row := range slices.Chunk(pixels[:], iscc.Side) {
		slices.Reverse(row)
	}
	return pixels
}

// resample scales what lies between the margins of each row to n values, bicubically, and makes the
// row a column. Two calls therefore scale a picture in both directions.
// Rounding between the two passes is what the standard's reference does, and x/image/draw does not.
func resample(picture *image.Gray, cut margins, n int) *image.Gray {
	width, height := picture.Rect.Dx(), picture.Rect.Dy()
	kernels := kernelsFor(cut.before*float64(width), (1-cut.after)*float64(width), n)
	out := image.NewGray(image.Rect(0, 0, height, n))
	// Four rows are summed side by side, which keeps the processor busy without reordering any sum.
	rows := make([][4]float64, width)
	for y := 0; y < height; y += 4 {
		for j := range 4 {
			for i, value := range picture.Pix[min(y+j, height-1)*picture.Stride:][:len(rows)] {
				rows[i][j] = float64(value)
			}
		}
		for x, k := range kernels {
			sums := weigh(rows[k.first:], k.weights)
			for j, sum := range sums[:min(4, height-y)] {
				out.Pix[x*height+y+j] = byte(min(max(int(sum/k.total+0.5), 0), 255))
			}
		}
	}
	return out
}

// weigh returns the weighted sums of four interleaved rows.
func weigh(rows [][4]float64, weights []float64) [4]float64 {
	var a, b, c, d float64
	rows = rows[:len(weights)]
	for i, weight := range weights {
		values := &rows[i]
		a += weight * values[0]
		b += weight * values[1]
		c += weight * values[2]
		d += weight * values[3]
	}
	return [4]float64{a, b, c, d}
}

// kernel has the weights of the pixels from a first one on, and their total.
type kernel struct {
	first   int
	weights []float64
	total   float64
}

// kernelsFor returns the kernels of n samples between two positions in a row.
func kernelsFor(left, right float64, n int) []kernel {
	scale := (right - left) / float64(n)
	stretch := max(scale, 1)
	kernels := make([]kernel, n)
	for x := range kernels {
		centre := left + (float64(x)+0.5)*scale
		from, to := int(max(centre-2*stretch, left)+0.5), int(min(centre+2*stretch, right)+0.5)
		k := kernel{first: from, weights: make([]float64, to-from)}
		for i := range k.weights {
			k.weights[i] = cubic(math.Abs(float64(from+i)+0.5-centre) / stretch)
			k.total += k.weights[i]
		}
		kernels[x] = k
	}
	return kernels
}

// cubic is the kernel of Catmull and Rom, from 0 to 2.
func cubic(t float64) float64 {
	if t < 1 {
		return (1.5*t-2.5)*t*t + 1
	}
	return ((-0.5*t+2.5)*t-4)*t + 2
}
