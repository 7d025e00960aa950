package copies

import (
	"bytes"
	"context"
	"fmt"
	"image"
	"image/jpeg"
	"math"
	"math/rand/v2"
	"os"
)

const (
	halvedRow  = "picture at half size, JPEG quality 30"
	croppedRow = "picture cropped by up to 10 %, anywhere"
	storyRow   = "picture on its own blurred background"
)

// edits are what people and platforms do to a photograph. Each result is saved as a JPEG.
var edits = []struct {
	row      string
	quality  int
	compared bool // with a detail code too
	apply    func(*rand.Rand, canvas) canvas
}{
	{halvedRow, 30, true, halve},
	{croppedRow, 75, true, func(random *rand.Rand, photo canvas) canvas {
		return crop(photo, 0.1*random.Float64(), 0.1*random.Float64(), random.Float64)
	}},
	{"picture cropped by 10 % at a corner", 75, true, func(random *rand.Rand, photo canvas) canvas {
		return crop(photo, 0.1, 0.1, func() float64 { return pick(random, 0.0, 1.0) })
	}},
	{"picture cropped by 20 %, anywhere", 75, false, func(random *rand.Rand, photo canvas) canvas {
		return crop(photo, 0.2, 0.2, random.Float64)
	}},
	{"mirrored picture", 75, true, mirror},
	{"picture with a border", 75, true, addBorder},
	{"phone screenshot with interface", 80, false, screenshot},
	{storyRow, 75, true, onBackdrop},
}

func copyPhotograph(_ context.Context, random *rand.Rand, path, prefix string) (copies []sample, _ error) {
	photo, err := openCanvas(path)
	if err != nil {
		return nil, err
	}
	for i, edit := range edits {
		copies = append(copies, sample{row: edit.row, path: fmt.Sprint(prefix, i, ".jpg")})
		if err := writeJPEG(copies[i].path, edit.apply(random, photo), edit.quality); err != nil {
			return nil, err
		}
	}
	return copies, nil
}

func writeJPEG(path string, picture canvas, quality int) error {
	var data bytes.Buffer
	if err := jpeg.Encode(&data, picture.RGBA, &jpeg.Options{Quality: quality}); err != nil {
		return err
	}
	return os.WriteFile(path, data.Bytes(), 0o600)
}

func halve(_ *rand.Rand, photo canvas) canvas {
	half := newCanvas(max(photo.Rect.Dx()/2, 1), max(photo.Rect.Dy()/2, 1), black)
	half.place(photo, half.Rect)
	return half
}

// crop removes shares of the width and the height, of which position says how much is taken from
// the left and from the top, from 0 to 1.
func crop(photo canvas, ofWidth, ofHeight float64, position func() float64) canvas {
	size := photo.Rect.Size()
	cut := image.Pt(int(ofWidth*float64(size.X)+0.5), int(ofHeight*float64(size.Y)+0.5))
	from := image.Pt(int(position()*float64(cut.X)+0.5), int(position()*float64(cut.Y)+0.5))
	cropped := newCanvas(size.X-cut.X, size.Y-cut.Y, black)
	cropped.place(photo, photo.Rect.Sub(from))
	return cropped
}

func mirror(_ *rand.Rand, photo canvas) canvas {
	mirrored := photo.clone()
	for y := range photo.Rect.Dy() {
		for x := range photo.Rect.Dx() {
			mirrored.SetRGBA(photo.Rect.Dx()-1-x, y, photo.RGBAAt(x, y))
		}
	}
	return mirrored
}

func addBorder(random *rand.Rand, photo canvas) canvas {
	size := photo.Rect.Size()
	border := image.Pt(random.IntN(size.X/4+1), random.IntN(size.Y/4+1))
	framed := newCanvas(size.X+2*border.X, size.Y+2*border.Y, pick(random, black, white, charcoal))
	framed.place(photo, photo.Rect.Add(border))
	return framed
}

// onBackdrop puts a photograph in the middle of its own blurred enlargement, as a story does.
func onBackdrop(random *rand.Rand, photo canvas) canvas {
	story := newCanvas(540, 960, black)
	if photo.Rect.Dy() > photo.Rect.Dx() {
		story = newCanvas(960, 540, black)
	}
	// centred returns the photograph's box at a multiple of the size that fits, or that fills the story.
	centred := func(choose func(a, b float64) float64, multiple float64) image.Rectangle {
		width, height := float64(photo.Rect.Dx()), float64(photo.Rect.Dy())
		scale := multiple * choose(float64(story.Rect.Dx())/width, float64(story.Rect.Dy())/height)
		size := image.Pt(int(scale*width), int(scale*height))
		return image.Rectangle{Max: size}.Add(story.Rect.Size().Sub(size).Div(2))
	}
	story.place(scaled(photo, 0.04+0.08*random.Float64()), centred(math.Max, 1))
	story.place(photo, centred(math.Min, pick(random, 1, 1, 0.9)))
	return story
}
