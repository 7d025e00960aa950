package likeness_test

import (
	"bytes"
	"encoding/json"
	"image"
	"os"
	"slices"
	"testing"

	"mirnode/internal/media/likeness"
	"mirnode/internal/testkit/proctest"
	"mirnode/internal/testkit/testtier"
	"mirnode/iscc"
)

type graded struct {
	Grade         likeness.Grade `json:"grade"`
	SharedSeconds float64        `json:"sharedSeconds"`
}

type vector struct {
	Name  string `json:"name"`
	Asked struct {
		Code     string   `json:"code"`
		Views    []string `json:"views"`
		Frames   []string `json:"frames"`
		Timeline []int    `json:"timeline"`
		Seconds  float64  `json:"seconds"`
	} `json:"asked"`
	Published []string `json:"published"`
	graded
}

func readVectors(t *testing.T) (data []byte, vectors []vector) {
	t.Helper()
	data, err := os.ReadFile("testdata/grades.json")
	if err == nil {
		err = json.Unmarshal(data, &vectors)
	}
	if err != nil || len(vectors) == 0 {
		t.Fatalf("reading the vectors: %v", err)
	}
	return data, vectors
}

func TestGrades(t *testing.T) {
	t.Parallel()
	parse := func(texts ...string) (codes []iscc.Code) {
		for _, text := range texts {
			code, err := iscc.Parse(text)
			if err != nil && text != "" {
				t.Fatal(err)
			}
			codes = append(codes, code)
		}
		return codes
	}
	_, vectors := readVectors(t)
	for _, v := range vectors {
		q := &iscc.Query{
			Whole: parse(v.Asked.Code)[0], Views: parse(v.Asked.Views...), Frames: parse(v.Asked.Frames...),
			Timeline: v.Asked.Timeline, Seconds: v.Asked.Seconds,
		}
		if grade, seconds := likeness.GradeOf(q, parse(v.Published...)); (graded{grade, seconds}) != v.graded {
			t.Errorf("%s: got %s and %g seconds, want %v", v.Name, grade, seconds, v.graded)
		}
	}
}

func TestJavaScriptGivesTheSameGrades(t *testing.T) {
	testtier.Long(t)
	t.Parallel()
	data, vectors := readVectors(t)
	node := proctest.NodeJS(t.Context(), t, "testdata/grades.mjs")
	node.Stdin, node.Stderr = bytes.NewReader(data), os.Stderr
	out, err := node.Output()
	var got []graded
	if err != nil || json.Unmarshal(out, &got) != nil || len(got) != len(vectors) {
		t.Fatalf("node: %v, and it printed %s", err, out)
	}
	for i, v := range vectors {
		if got[i] != v.graded {
			t.Errorf("%s: got %v, want %v", v.Name, got[i], v.graded)
		}
	}
}

func TestAPageShowsOnlyItsLayoutAndAPhotographMore(t *testing.T) {
	t.Parallel()
	for want, picture := range map[likeness.Grade]*image.Gray{
		likeness.Layout: page(400, 560, 1), likeness.Strong: newScene(1).picture(entire),
	} {
		own, _, views := likeness.AllCodes(picture)
		if got, _ := likeness.GradeOf(&iscc.Query{Whole: own, Views: views}, []iscc.Code{own}); got != want {
			t.Errorf("a picture matches its own code with the grade %s, want %s", got, want)
		}
	}
}

func TestASlightlyCroppedCopyIsAStrongMatch(t *testing.T) {
	t.Parallel()
	original := newScene(1)
	crops := likeness.Crops(original.picture(entire))
	for _, v := range []view{{0.01, 0.02, 0.98, 0.99}, {0.02, 0, 0.99, 0.92}, {0.08, 0.01, 1, 0.98}} {
		own, _, views := likeness.AllCodes(original.picture(v))
		q := &iscc.Query{Whole: own, Views: views}
		if got, _ := likeness.GradeOf(q, crops); got != likeness.Strong {
			t.Errorf("the crop %v has the grade %s with a doubt of %d, want strong", v, got, likeness.Doubt(q, crops))
		}
	}
}

func TestAVideoSaysHowManySecondsAreShared(t *testing.T) {
	t.Parallel()
	s := newScene(5)
	published := filmOf(s.pan(0, 8, wholeFrame)).KeyFrames(upright)
	slides := slices.Repeat([]*image.Gray{page(256, 256, 1)}, 6*likeness.FramesPerSecond)
	for name, c := range map[string]struct {
		frames  []*image.Gray
		grade   likeness.Grade
		seconds float64
	}{
		"an excerpt":             {s.pan(2.06, 5, wholeFrame), likeness.Strong, 5},
		"an intro before slides": {slices.Concat(s.pan(0, 2, wholeFrame), slides), likeness.Weak, 2},
	} {
		var q iscc.Query
		q.Frames, q.Timeline, q.Seconds = filmOf(c.frames).Timeline()
		grade, seconds := likeness.GradeOf(&q, published)
		if grade != c.grade || seconds > c.seconds || seconds < c.seconds-1 {
			t.Errorf("%s: got %s and %g seconds, want %s and about %g", name, grade, seconds, c.grade, c.seconds)
		}
	}
}
