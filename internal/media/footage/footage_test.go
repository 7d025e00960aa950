package footage_test

import (
	"encoding/json"
	"errors"
	"flag"
	"image"
	"math"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"

	"mirnode/internal/media/detail"
	"mirnode/internal/media/footage"
	"mirnode/internal/media/likeness"
	"mirnode/internal/testkit/testtier"
)

var update = flag.Bool("update", false, "write testdata/vectors.json again")

// version is a reader's clip, with the summary of its comparison with speech.
type version struct {
	name, want string
	clip       clip
}

var versions = sync.OnceValue(func() []version {
	s, fake, other := speech(), speech().patched(100), take(2)
	faint := s.patched(26)
	return []version{
		{"grainy", "no-difference", s.redrawn(width, height, func(f *image.Gray, x, y int) byte {
			return f.GrayAt(x, y).Y &^ 3
		})},
		{"mirrored between bars", "no-difference", s.redrawn(width, height+100, func(f *image.Gray, x, y int) byte {
			return f.GrayAt(width-1-x, y-50).Y
		})},
		{"two thirds of the frames", "no-difference", s.retimed(len(s), func(n int) int { return n - n%3/2 })},
		{"cropped", "no-difference cropped", s.redrawn(width-20, height, func(f *image.Gray, x, y int) byte {
			return f.GrayAt(x+10, y).Y
		})},
		{"excerpt", "no-difference excerpt", s[2*rate+1:]},
		{"short excerpt", "unknown", s[3*rate : 5*rate]},
		{"with another ending", "no-difference extended", slices.Concat(s, other[:rate])},
		{"another face", "different", fake},
		{"another face in the second half", "different", slices.Concat(s[:4*rate], fake[4*rate:])},
		{"another face in one sixth", "unknown", slices.Concat(fake[:38], s[38:])},
		{"a faint change throughout", "unknown", faint},
		{"a faint change that is clear once", "different", slices.Concat(fake[:38], faint[38:])},
		{"a soft shadow throughout", "unknown", s.shaded(22)}, // far from both limits, since processors round differently
		{"cut", "different retimed", slices.Concat(s[:4*rate], s[5*rate:])},
		{"reordered", "different retimed", slices.Concat(s[4*rate:], s[:4*rate])},
		{"slowed", "different retimed", s.retimed(len(s)*4/3, func(n int) int { return n * 3 / 4 })},
		{"another take", "unknown", other},
	}
})

func summary(r footage.Result) string {
	words := []string{string(r.Outcome)}
	for word, applies := range map[string]bool{
		"retimed": r.Retimed, "excerpt": r.Excerpt, "cropped": r.Cropped, "extended": r.Share > 0 && r.Share < 1,
	} {
		if applies {
			words = append(words, word)
		}
	}
	slices.Sort(words[1:])
	return strings.Join(words, " ")
}

// vectors are the attachments of speech, and the result for each of its versions.
type vectors struct {
	Attachments [][]byte                  `json:"attachments"`
	Results     map[string]footage.Result `json:"results"`
}

var inGo = sync.OnceValues(func() (v vectors, err error) {
	if v.Attachments, err = footage.Encode(speech().outline(), speech().read); err != nil {
		return v, err
	}
	v.Results = map[string]footage.Result{}
	for _, c := range versions() {
		v.Results[c.name], err = footage.Compare(footage.ParseAll(v.Attachments), c.clip.outline(), c.clip.read)
		if err != nil {
			break
		}
	}
	return v, err
})

func computed(tb testing.TB) vectors {
	tb.Helper()
	v, err := inGo()
	if err != nil {
		tb.Fatal(err)
	}
	return v
}

func TestCopiesAreToldFromChangedVersions(t *testing.T) {
	testtier.Scenario(t)
	t.Parallel()
	for _, c := range versions() {
		if got := computed(t).Results[c.name]; summary(got) != c.want {
			t.Errorf("%s: got %s, want %s: %+v", c.name, summary(got), c.want, got)
		}
	}
}

func TestDifferencesAreLocated(t *testing.T) {
	t.Parallel()
	results := computed(t).Results
	if got := results["cut"].Differs; len(got) != 1 || got[0].From > 4 || got[0].To < 4 || got[0].To-got[0].From > 3 {
		t.Errorf("a cut at second 4 is located at %v, want one short span around it", got)
	}
	half := results["another face in the second half"]
	if len(half.Differs) != 3 || half.Differs[0].From < 4 {
		t.Errorf("the second half differs at %v, want three frames after second 4", half.Differs)
	}
	for _, frame := range half.Frames {
		for _, r := range frame.Regions {
			if centre := image.Pt(int((r.X+r.Width/2)*width), int((r.Y+r.Height/2)*height)); !centre.In(face) {
				t.Errorf("second %g differs around %v, want a place within %v", frame.Seconds, centre, face)
			}
		}
	}
	if whole := results["another face"]; half.Changed >= whole.Changed {
		t.Errorf("half a fake has changed by %g, want less than the whole fake's %g", half.Changed, whole.Changed)
	}
	if got := results["mirrored between bars"].Area; got < 0.9 {
		t.Errorf("%g of the picture between the bars was compared, want nearly all", got)
	}
}

func TestANeighbourInWhichTheFaceFitsIsNotPreferred(t *testing.T) {
	t.Parallel()
	// The face changes completely with each frame, while the light on the rest changes only slightly.
	backdrop := scene(1)
	frame := func(lips *image.Gray, light uint32) *image.Gray {
		return drawn(width, height, func(x, y int) byte {
			if image.Pt(x, y).In(face) {
				return lips.Pix[y*width+x]
			}
			return byte((11*int(backdrop.Pix[y*width+x]) + noise(light, x, y, 4)) / 12)
		})
	}
	data, err := detail.Encode(frame(scene(2), 7))
	if err != nil {
		t.Fatal(err)
	}
	code, err := detail.Parse(data)
	if err != nil {
		t.Fatal(err)
	}
	at, got := code.CompareAmong(clip{frame(scene(3), 7), frame(scene(2), 8)}, detail.Hint{})
	if at != 0 || got.Outcome != detail.Different {
		t.Errorf("CompareAmong chose frame %d with the outcome %s, want frame 0 to differ", at, got.Outcome)
	}
}

func TestAnExcerptOfASlideShowDoesNotDiffer(t *testing.T) {
	t.Parallel()
	slides := speech().retimed(60*rate, func(n int) int { return n / (10 * rate) * rate })
	attached, err := footage.Encode(slides.outline(), slides.read)
	if err != nil {
		t.Fatal(err)
	}
	for from, want := range map[int]detail.Outcome{0: detail.NoDifference, 10: detail.Unknown} {
		part := slides[from*rate:]
		if got, _ := footage.Compare(footage.ParseAll(attached), part.outline(), part.read); got.Outcome != want {
			t.Errorf("from second %d: got %s, want %s", from, summary(got), want)
		}
	}
}

func TestUnsuitableVideosSayWhy(t *testing.T) {
	t.Parallel()
	for want, c := range map[string]clip{
		"less than two seconds": speech()[:rate],
		"too little detail":     slices.Repeat(clip{drawn(width, height, func(int, int) byte { return 90 })}, 2*rate),
	} {
		if _, err := footage.Encode(c.outline(), c.read); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("Encode returned %v, want an error with %q", err, want)
		}
	}
}

func TestAVeryLongVideoIsNotCompared(t *testing.T) {
	testtier.Scenario(t)
	t.Parallel()
	long := new(footage.Outline)
	frame := drawn(likeness.FrameSide, likeness.FrameSide, func(int, int) byte { return 90 })
	for range footage.MaxSeconds*likeness.FramesPerSecond + 1 {
		long.Add(frame)
	}
	if _, err := footage.Compare(nil, long, nil); !errors.Is(err, footage.ErrTooLong) {
		t.Errorf("Compare of over two hours returned %v, want ErrTooLong", err)
	}
}

func TestGoFollowsTheVectors(t *testing.T) {
	t.Parallel()
	if *update {
		text, _ := json.MarshalIndent(computed(t), "", " ")
		if err := os.WriteFile(vectorsPath, append(text, '\n'), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	checkVectors(t, computed(t))
}

const vectorsPath = "testdata/vectors.json"

func checkVectors(t *testing.T, got vectors) {
	t.Helper()
	var want vectors
	if text, err := os.ReadFile(vectorsPath); err != nil || json.Unmarshal(text, &want) != nil {
		t.Fatalf("%s cannot be read: %v", vectorsPath, err)
	}
	gotBytes, wantBytes := slices.Concat(got.Attachments...), slices.Concat(want.Attachments...)
	differing := 0
	for i := range min(len(gotBytes), len(wantBytes)) {
		if gotBytes[i] != wantBytes[i] {
			differing++
		}
	}
	if len(gotBytes) != len(wantBytes) || differing > 3*footage.MaxFrames { // a value may lie right on a step
		t.Errorf("the attachments have %d bytes, of which %d differ; want %d", len(gotBytes), differing, len(wantBytes))
	}
	near := func(a, b float64) bool { return math.Abs(a-b) < 0.1 }
	sameSpan := func(a, b footage.Span) bool { return near(a.From, b.From) && near(a.To, b.To) }
	for name, w := range want.Results {
		g := got.Results[name]
		sameSizes := len(g.Frames) == len(w.Frames) && near(g.Area, w.Area) && near(10*g.Changed, 10*w.Changed)
		if summary(g) != summary(w) || !sameSizes || !slices.EqualFunc(g.Differs, w.Differs, sameSpan) {
			t.Errorf("%s: got\n%+v\nwant\n%+v", name, g, w)
		}
	}
}

// FuzzCompare replaces the first of three attachments, since any issuer can publish any bytes.
func FuzzCompare(f *testing.F) {
	attached := computed(f).Attachments
	f.Add(attached[0])
	f.Add(attached[0][:500])
	f.Add(attached[5])
	outline := speech().outline()
	f.Fuzz(func(t *testing.T, data []byte) {
		frames := footage.ParseAll([][]byte{data, attached[1], attached[2]})
		result, err := footage.Compare(frames, outline, speech().read)
		if _, unprintable := json.Marshal(result); err != nil || unprintable != nil {
			t.Errorf("Compare = %+v, %v; want finite numbers and no error", result, err)
		}
	})
}
