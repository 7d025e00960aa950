package footage

import (
	"errors"
	"image"

	"mirnode/internal/media/likeness"
)

const (
	// MaxSeconds is the length of the longest video that can be coded or compared.
	MaxSeconds = 2 * 60 * 60

	perSecond = likeness.FramesPerSecond // moments
	side      = likeness.FrameSide       // of the square in which all boxes here lie
	tiles     = 32                       // along each side of a thumbnail
	tileSide  = side / tiles
)

// ErrTooLong means that a video lasts more than MaxSeconds.
var ErrTooLong = errors.New("it lasts more than two hours")

var wholeFrame = image.Rect(0, 0, side, side)

// thumbnail has the mean grey value of each tile of a frame, row by row.
type thumbnail [tiles * tiles]byte

// Outline is a rough record of a whole video, which takes 30 MB for an hour. The zero value is empty.
// Once all frames are added, it is safe for concurrent use.
type Outline struct {
	// Aspect is the video's width divided by its height. The caller must set it.
	Aspect float64
	// Framings are guesses at where the video proper lies in the added frames. A reader may set them.
	Framings []image.Rectangle

	moments []*thumbnail
	tooLong bool
	shown   image.Rectangle // includes whatever has not looked like a bar in some frame
}

// Add takes the next frame, as [likeness.Film.Add] does.
func (o *Outline) Add(frame *image.Gray) {
	if o.tooLong || len(o.moments) == MaxSeconds*perSecond {
		o.moments = nil
		o.tooLong = true
		return
	}
	small := new(thumbnail)
	for tile := range small {
		corner := tileSide * (tile/tiles*frame.Stride + tile%tiles)
		sum := tileSide * tileSide / 2
		for y := range tileSide {
			for _, value := range frame.Pix[corner+y*frame.Stride:][:tileSide] {
				sum += int(value)
			}
		}
		small[tile] = byte(sum / (tileSide * tileSide))
	}
	o.moments = append(o.moments, small)
	if o.shown != wholeFrame {
		o.shown = o.shown.Union(shownIn(frame))
	}
}

func (o *Outline) seconds() float64 { return float64(len(o.moments)) / perSecond }

// shownIn returns the bounds of all that is not a black or white border.
func shownIn(frame *image.Gray) (shown image.Rectangle) {
	const tolerance = 24 // grey levels
	var border byte
	if frame.Pix[0] > 127 {
		border = 255
	}
	for y := range side {
		row := frame.Pix[y*frame.Stride:][:side]
		left, right := 0, side
		for left < right && row[left]^border <= tolerance {
			left++
		}
		for left < right && row[right-1]^border <= tolerance {
			right--
		}
		shown = shown.Union(image.Rect(left, y, right, y+1))
	}
	return shown
}

// picture returns the part of the frames between the bars. Opposite bars are equally wide, and nothing
// ever shows in them, so a caption in a bar belongs to the picture.
func (o *Outline) picture() image.Rectangle {
	bar := func(before, after int) int {
		if width := min(before, after); width > 0 {
			return min(width+1, side/2-tileSide) // the next line is partly a bar
		}
		return 0
	}
	bars := image.Pt(bar(o.shown.Min.X, side-o.shown.Max.X), bar(o.shown.Min.Y, side-o.shown.Max.Y))
	return image.Rectangle{Min: bars, Max: wholeFrame.Max.Sub(bars)}
}

// contrast returns the sum of the differences between each tile and the one below it.
func (t *thumbnail) contrast() int { return distance(t[:len(t)-tiles], t[tiles:]) }

// distance returns the sum of the differences between two equally long runs of grey values.
func distance(a, b []byte) (sum int) {
	for i, value := range a {
		difference := int(value) - int(b[i])
		sum += max(difference, -difference)
	}
	return sum
}
