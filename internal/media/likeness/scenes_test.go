package likeness_test

import (
	"image"
	"image/color"
	"image/draw"
	"math"
	"math/rand/v2"
	"slices"

	"mirnode/internal/media/likeness"
	"mirnode/iscc"
)

// scene is an endless landscape of waves. As in a photograph, the coarse ones are the strongest.
type scene []struct{ x, y, phase, height float64 }

func newScene(seed uint64) scene {
	random := rand.New(rand.NewPCG(seed, 1))
	s := make(scene, 24)
	for i := range s {
		frequency, angle := 3+30*random.Float64(), 2*math.Pi*random.Float64()
		s[i].x, s[i].y = frequency*math.Cos(angle), frequency*math.Sin(angle)
		s[i].phase, s[i].height = 2*math.Pi*random.Float64(), 130/frequency
	}
	return s
}

// view says which part of a scene a picture shows. The usual one is 0, 0 to 1, 1.
type view struct{ left, top, right, bottom float64 }

var entire = view{0, 0, 1, 1}

func (s scene) paint(picture *image.Gray, box image.Rectangle, v view) *image.Gray {
	sums := make([]float64, box.Dx()*box.Dy())
	sines, cosines := make([]float64, box.Dx()), make([]float64, box.Dx())
	for _, wave := range s {
		for x := range box.Dx() {
			sines[x], cosines[x] = math.Sincos(wave.x * (v.left + (v.right-v.left)*(float64(x)+0.5)/float64(box.Dx())))
		}
		for y := range box.Dy() {
			sin, cos := math.Sincos(wave.phase + wave.y*(v.top+(v.bottom-v.top)*(float64(y)+0.5)/float64(box.Dy())))
			for x := range box.Dx() {
				sums[y*box.Dx()+x] += wave.height * (sines[x]*cos + cosines[x]*sin)
			}
		}
	}
	for i, sum := range sums {
		picture.SetGray(box.Min.X+i%box.Dx(), box.Min.Y+i/box.Dx(), color.Gray{Y: byte(min(max(128+sum, 0), 255))})
	}
	return picture
}

func (s scene) picture(v view) *image.Gray {
	picture := plain(240, 160, 0)
	return s.paint(picture, picture.Rect, v)
}

// code returns the scene's own Image-Code.
func (s scene) code(v view) iscc.Code {
	picture := plain(iscc.Side, iscc.Side, 0)
	return iscc.OfPixels([iscc.Side * iscc.Side]byte(s.paint(picture, picture.Rect, v).Pix))
}

// screenshot shows the scene off centre among lines of text, in a picture that must be reduced.
func (s scene) screenshot() *image.Gray {
	screen := page(500, 1100, 1)
	fill(screen, image.Rect(0, 0, 500, 90), 60)
	fill(screen, image.Rect(0, 190, 500, 530), 255)
	return s.paint(screen, image.Rect(40, 210, 490, 510), entire)
}

// inChat shows the scene among the messages of a chat.
func (s scene) inChat() *image.Gray {
	screen := chat(1)
	fill(screen, image.Rect(0, 176, 270, 330), 230)
	return s.paint(screen, image.Rect(10, 184, 220, 324), entire)
}

// onBackdrop shows the scene in the middle of an enlargement, which is as smooth as a blurred one.
func (s scene) onBackdrop(width, height int, box image.Rectangle, v view) *image.Gray {
	story := plain(width, height, 0)
	return s.paint(s.paint(story, story.Rect, view{0.3, 0, 0.7, 1}), box, v)
}

func (s scene) story() *image.Gray {
	return s.onBackdrop(240, 426, image.Rect(0, 133, 240, 293), entire)
}

// reposts returns three seconds of pan as people frame them, by name.
func (s scene) reposts() map[string][]*image.Gray {
	captioned, recorded := s.pan(0, 3, image.Rect(0, 60, 256, 256)), s.pan(0, 3, image.Rect(10, 40, 246, 130))
	var story []*image.Gray
	for i := range captioned {
		fill(captioned[i], image.Rect(30, 20, 220, 40), 255)
		fill(recorded[i], image.Rect(10, 200, 120, 210), 200)
		left := 0.08 * float64(i) / likeness.FramesPerSecond
		story = append(story, s.onBackdrop(256, 256, image.Rect(0, 80, 256, 176), view{left, 0, left + 1, 1}))
	}
	return map[string][]*image.Gray{"a caption bar": captioned, "off centre": recorded, "a backdrop": story}
}

func plain(width, height int, shade byte) *image.Gray {
	picture := image.NewGray(image.Rect(0, 0, width, height))
	fill(picture, picture.Rect, shade)
	return picture
}

func fill(picture *image.Gray, box image.Rectangle, shade byte) {
	draw.Draw(picture, box, image.NewUniform(color.Gray{Y: shade}), image.Point{}, draw.Src)
}

// page has lines of black words on white.
func page(width, height int, seed uint64) *image.Gray {
	random := rand.New(rand.NewPCG(seed, 2))
	picture := plain(width, height, 255)
	for y := 20; y < height-20; y += 12 {
		for x := 20; x < width-40; x += 24 {
			fill(picture, image.Rect(x, y, x+4+random.IntN(16), y+5), 0)
		}
	}
	return picture
}

// chat has white bubbles with words on a grey wallpaper, between two toolbars.
func chat(seed uint64) *image.Gray {
	random := rand.New(rand.NewPCG(seed, 3))
	picture := plain(270, 580, 230)
	for y := 60; y < 520; y += 30 {
		left := 10 + 50*random.IntN(2)
		bubble := image.Rect(left, y, left+100+random.IntN(100), y+26)
		fill(picture, bubble, 255)
		for x := left + 6; x < bubble.Max.X-20; x += 20 {
			fill(picture, image.Rect(x, y+10, x+4+random.IntN(12), y+15), 0)
		}
	}
	fill(picture, image.Rect(0, 0, 270, 60), 70)
	fill(picture, image.Rect(0, 520, 270, 580), 70)
	return picture
}

var wholeFrame = image.Rect(0, 0, likeness.FrameSide, likeness.FrameSide)

// pan returns the frames of a camera that moves over the scene, shown in a box between black bars.
func (s scene) pan(from, seconds float64, box image.Rectangle) (frames []*image.Gray) {
	for i := range int(seconds * likeness.FramesPerSecond) {
		left := 0.08 * (from + float64(i)/likeness.FramesPerSecond)
		frame := plain(likeness.FrameSide, likeness.FrameSide, 0)
		frames = append(frames, s.paint(frame, box, view{left, 0, left + 1, 1}))
	}
	return frames
}

func filmOf(frames []*image.Gray) *likeness.Film {
	var film likeness.Film
	for _, frame := range frames {
		film.Add(frame)
	}
	return &film
}

// finds reports whether any asked code is similar to a published one.
func finds(asked []iscc.Code, published ...iscc.Code) bool {
	return slices.ContainsFunc(asked, func(code iscc.Code) bool { return slices.ContainsFunc(published, code.Similar) })
}
