package likeness_test

import (
	"image"
	"slices"
	"testing"

	"mirnode/internal/media/likeness"
	"mirnode/iscc"
)

func TestCopiesOfAPictureAreFound(t *testing.T) {
	t.Parallel()
	original, other := newScene(1), newScene(2)
	published := append(likeness.Crops(original.picture(entire)), original.code(entire))
	unrelated := append(likeness.Crops(other.picture(entire)), other.code(entire))
	for name, v := range map[string]view{
		"cropped at the upper left":  {0.1, 0.1, 1, 1},
		"cropped at the upper right": {0, 0.1, 0.9, 1},
		"mirrored":                   {1, 0, 0, 1},
		"mirrored and cropped":       {0.92, 0, 0, 0.92},
	} {
		if original.code(v).Similar(original.code(entire)) {
			t.Errorf("%s: the picture's own code suffices, so this case tests nothing", name)
		}
		views := likeness.Views(original.picture(v))
		if !finds(views, published...) || finds(views, unrelated...) {
			t.Errorf("%s: it finds the original: %t, and another picture: %t",
				name, finds(views, published...), finds(views, unrelated...))
		}
	}
}

func TestAScreenshotAndItsPictureFindEachOther(t *testing.T) {
	t.Parallel()
	s := newScene(3)
	if !finds(likeness.Views(s.screenshot()), s.code(entire)) {
		t.Error("a reader's screenshot does not find the picture")
	}
	if !finds([]iscc.Code{s.code(entire)}, likeness.Crops(s.screenshot())...) {
		t.Error("a reader's picture does not find the signer's screenshot")
	}
	if finds(likeness.Views(s.screenshot()), likeness.Crops(newScene(4).screenshot())...) {
		t.Error("two screenshots match because of their interface")
	}
}

func TestAPictureInAChatIsFound(t *testing.T) {
	t.Parallel()
	s := newScene(3)
	if !finds(likeness.Views(s.inChat()), s.code(entire)) {
		t.Error("a screenshot of a chat does not find the picture that it shows")
	}
}

func TestAPictureOnItsBlurredBackgroundIsFound(t *testing.T) {
	t.Parallel()
	if s := newScene(3); !finds(likeness.Views(s.story()), s.code(entire)) {
		t.Error("a story does not find the picture that it shows")
	}
}

func TestRepostsOfAVideoAreFoundInAnotherFraming(t *testing.T) {
	t.Parallel()
	s := newScene(5)
	original := filmOf(s.pan(0, 3, wholeFrame))
	published := original.KeyFrames(upright)
	for name, frames := range s.reposts() {
		agrees := func(film *likeness.Film) bool { return likeness.Agreeing(film.Frames(), published) >= 3 }
		if others := filmOf(frames).Reframed(); !slices.ContainsFunc(others, agrees) {
			t.Errorf("%s: none of %d framings finds the video", name, len(others))
		}
	}
	if others := original.Reframed(); len(others) > 0 {
		t.Errorf("a video without surroundings has %d other framings, each of which costs a search", len(others))
	}
}

func TestLittleDetailGivesNoCodes(t *testing.T) {
	t.Parallel()
	for name, picture := range map[string]*image.Gray{
		"a page of text": page(400, 560, 1),
		"a chat of text": chat(1),
		"a black frame":  plain(300, 200, 0),
		"an icon":        newScene(1).paint(plain(40, 40, 0), image.Rect(0, 0, 40, 40), entire),
		"a long line":    newScene(1).paint(plain(5000, 1, 0), image.Rect(0, 0, 5000, 1), entire),
		"nothing":        plain(0, 0, 0),
	} {
		if crops, views := likeness.Crops(picture), likeness.Views(picture); len(crops)+len(views) > 0 {
			t.Errorf("%s has %d crops and %d views", name, len(crops), len(views))
		}
	}
	slides := []*image.Gray{page(256, 256, 1), page(256, 256, 2), plain(256, 256, 0)}
	for _, film := range []*likeness.Film{filmOf(slides), filmOf(slides[2:]), filmOf(nil)} {
		if keys, frames := film.KeyFrames(upright), film.Frames(); len(keys)+len(frames) > 0 {
			t.Errorf("a film without detail has %d key frames and %d frames", len(keys), len(frames))
		}
	}
}

func TestAPartOfAPictureIsAPicture(t *testing.T) {
	t.Parallel()
	box := image.Rect(30, 50, 270, 210)
	part := newScene(1).paint(plain(300, 300, 0), box, entire).SubImage(box).(*image.Gray)
	if !slices.Equal(likeness.Views(part), likeness.Views(newScene(1).picture(entire))) {
		t.Error("the codes depend on where a picture begins")
	}
}

func TestCopiesOfAVideoAreFound(t *testing.T) {
	t.Parallel()
	s := newScene(5)
	published := filmOf(s.pan(0, 10, wholeFrame)).KeyFrames(upright)
	for name, frames := range map[string][]*image.Gray{
		"an excerpt":           s.pan(3.06, 5, wholeFrame),
		"with bars above":      s.pan(0, 3, image.Rect(0, 60, 256, 196)),
		"with bars beside":     s.pan(0, 3, image.Rect(88, 0, 168, 256)),
		"within other footage": slices.Concat(newScene(6).pan(0, 4, wholeFrame), s.pan(5, 3, wholeFrame)),
	} {
		if n := likeness.Agreeing(filmOf(frames).Frames(), published); n < 3 {
			t.Errorf("%s: %d frames agree", name, n)
		}
	}
	if n := likeness.Agreeing(filmOf(newScene(6).pan(0, 3, wholeFrame)).Frames(), published); n != 0 {
		t.Errorf("%d frames of another video agree", n)
	}
	if !finds(likeness.Views(s.picture(view{0.33, 0, 1.33, 1})), published...) {
		t.Error("a still does not find its video")
	}
}

func TestALongFilmStaysWithinBoundsAndCoversItsLength(t *testing.T) {
	t.Parallel()
	const count = 2 * likeness.MaxAsked
	frames := make([]*image.Gray, count)
	for i := range frames {
		frames[i] = plain(likeness.FrameSide, likeness.FrameSide, 0)
		if i%2 == 0 {
			newScene(uint64(i)).paint(frames[i], wholeFrame, entire)
		}
	}
	film := filmOf(frames)
	keys, asked := film.KeyFrames(upright), film.Frames()
	if len(keys) != likeness.MaxFrames || len(asked) != likeness.MaxAsked {
		t.Fatalf("there are %d key frames and %d frames", len(keys), len(asked))
	}
	if !asked[0].Similar(newScene(0).code(entire)) || !asked[len(asked)-1].Similar(newScene(count-2).code(entire)) {
		t.Error("the frames do not reach from the beginning to the end")
	}
}

func TestAgreeing(t *testing.T) {
	t.Parallel()
	codes := func(seeds ...uint64) (list []iscc.Code) {
		for _, seed := range seeds {
			list = append(list, newScene(seed).code(entire))
		}
		return list
	}
	// variants returns three codes that are all similar to one, but distinct from each other.
	variants := func(seed uint64) []iscc.Code {
		list := codes(seed, seed, seed)
		for i := range list {
			list[i].Body[1+i] ^= 1<<20 - 1
		}
		return list
	}
	for name, c := range map[string]struct {
		asked, published []iscc.Code
		want             int
	}{
		"three among many":                {codes(1, 2, 3, 4, 5, 6, 7), codes(9, 1, 2, 3), 3},
		"two among many":                  {codes(1, 2, 3, 4, 5), codes(1, 2, 9), 0},
		"half of the copy":                {codes(1, 2, 3, 4), codes(1, 2, 9), 2},
		"a still shot":                    {codes(1), codes(1, 2, 3), 1},
		"one picture published thrice":    {codes(1, 2, 3), codes(1, 1, 1), 0},
		"three variants of one published": {codes(1, 2, 3), variants(1), 0},
		"three variants of one asked":     {append(variants(1), codes(2, 3, 4, 5)...), codes(1), 0},
		"nothing asked":                   {nil, codes(1), 0},
	} {
		if got := likeness.Agreeing(c.asked, c.published); got != c.want {
			t.Errorf("%s: got %d, want %d", name, got, c.want)
		}
	}
}
