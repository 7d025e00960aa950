package likeness_test

import (
	"image"
	"testing"

	"mirnode/internal/media/likeness"
	"mirnode/iscc"
)

// The aspects of videos.
const upright, wide = 9.0 / 16, 16.0 / 9

// withColumns returns the frames with each column taken from another one.
func withColumns(frames []*image.Gray, from func(x int) int) (changed []*image.Gray) {
	for _, frame := range frames {
		next := image.NewGray(frame.Rect)
		for i := range next.Pix {
			x := i % likeness.FrameSide
			next.Pix[i] = frame.Pix[i-x+from(x)]
		}
		changed = append(changed, next)
	}
	return changed
}

func TestMirroredAndUprightCopiesOfAVideoAreFound(t *testing.T) {
	t.Parallel()
	for _, frames := range [][]*image.Gray{newScene(5).pan(0, 6, wholeFrame), newScene(5).pan(0, 3, wholeFrame)} {
		published := filmOf(frames).KeyFrames(wide)
		for name, film := range map[string]*likeness.Film{
			"mirrored":        filmOf(withColumns(frames, func(x int) int { return 255 - x })).Mirrored(),
			"cropped to 9:16": filmOf(withColumns(frames, func(x int) int { return (175*128 + 81*x) / 256 })),
		} {
			if got := likeness.Agreeing(film.Frames(), published); got < 3 {
				t.Errorf("%d frames, %s: %d agree, want at least 3", len(frames), name, got)
			}
		}
		var whole iscc.Query
		whole.Frames, whole.Timeline, whole.Seconds = filmOf(frames).Timeline()
		if got, _ := likeness.GradeOf(&whole, published); got != likeness.Strong {
			t.Errorf("a whole copy of %d frames is a %s match, want a strong one", len(frames), got)
		}
	}
}
