package keypoint_test

import (
	"bytes"
	"encoding/json"
	"os"
	"slices"
	"sync"
	"testing"

	"mirnode/internal/media/detail"
	"mirnode/internal/media/keypoint"
	"mirnode/internal/testkit/drawing"
	"mirnode/internal/testkit/proctest"
)

type copyCase struct {
	name    string
	Picture drawing.Picture
	Alike   bool // as if the content codes were similar
	want    string
}

var (
	original = sync.OnceValue(func() drawing.Picture { return drawing.Photo(1, 480, 320) })
	copies   = sync.OnceValue(drawCopies)
)

func drawCopies() []copyCase {
	photo, other := original(), drawing.Photo(2, 700, 480)
	patched := photo.With(other.Cropped(0, 0, 50, 50), 90, 200)
	return []copyCase{
		{"three times as large", photo.Scaled(1440, 960), false, "no-difference"},
		{"in a collage", other.With(photo, 200, 30), false, "no-difference"},
		{"stretched in a collage", other.With(photo.Scaled(480, 370), 200, 30), false, "no-difference"},
		{"a square crop", photo.Cropped(100, 0, 320, 320), false, "cropped"},
		{"a mirrored crop", photo.Cropped(10, 20, 380, 290).Mirrored(), false, "cropped"},
		{"without its bottom tenth", photo.Cropped(0, 0, 480, 288), true, "cropped"},
		// A genuine photograph lacks only the strip that a forger has added to it.
		{"without a thin strip at the bottom", photo.Cropped(0, 0, 480, 304), true, "cropped"},
		{"without a thin strip at the top", photo.Cropped(0, 6, 480, 314), true, "cropped"},
		{"without a thin strip on the right", photo.Cropped(0, 0, 470, 320), false, "cropped"},
		{"mirrored, without a thin strip", photo.Cropped(0, 0, 470, 320).Mirrored(), true, "cropped"},
		{"without one pixel on each side", photo.Cropped(1, 1, 478, 318), true, "no-difference"},
		{"smaller, with rounded dimensions", photo.Scaled(317, 211), true, "no-difference"},
		{"less than half", photo.Cropped(100, 40, 280, 230), false, "shared-part"},
		{"patched", patched, true, "different"},
		{"patched, and found only by keypoints", patched, false, "shared-part"},
		{"another picture", other, false, "unknown"},
		{"another picture with similar codes", other, true, "layout"},
		{"a thumbnail of another picture", other.Scaled(90, 60), true, "unconfirmed"},
		{"one pixel", drawing.Plain(1, 1, 0), false, "unknown"},
	}
}

func signOriginal(t testing.TB) (*detail.Code, *keypoint.Set) {
	t.Helper()
	data, _ := detail.Encode(original().Gray)
	code, err := detail.Parse(data)
	if err != nil {
		t.Fatalf("making the detail code: %v", err)
	}
	set, err := keypoint.Parse(keypoint.Encode(original().Gray))
	if err != nil {
		t.Fatalf("making the keypoints: %v", err)
	}
	return code, set
}

func TestCopiesAreFoundAndCompared(t *testing.T) {
	t.Parallel()
	code, set := signOriginal(t)
	var index keypoint.Index[int]
	const pictures = 200 // enough for the index to sort them into a segment
	for i := range pictures {
		index.Add(i, set)
		index.Arrange()
	}
	for _, c := range copies() {
		copied := keypoint.NewCopy(c.Picture.Gray)
		got := copied.Compare(code, set, c.Alike)
		if got.Comparison() != c.want {
			t.Errorf("Compare(%s) = %+v, want %s", c.name, got, c.want)
		}
		var scores []int
		index.Search(copied.Words(), func(_, score int) { scores = append(scores, score) })
		var want []int
		if got.Covered > 0 {
			want = slices.Repeat([]int{set.Score(copied.Words())}, pictures)
		}
		if !slices.Equal(scores, want) {
			t.Errorf("Search(%s) gave the scores %v, want %v", c.name, scores, want)
		}
	}
}

func TestTinyLongAndPlainPicturesGetNoKeypoints(t *testing.T) {
	t.Parallel()
	for _, picture := range []drawing.Picture{
		drawing.Plain(0, 0, 0), drawing.Photo(1, 19, 19), drawing.Photo(1, 21, 3000), drawing.Plain(400, 300, 200),
	} {
		if got := keypoint.Encode(picture.Gray); got != nil {
			t.Errorf("Encode(a picture of %v) gave %d bytes, want none", picture.Rect.Size(), len(got))
		}
	}
}

func TestMalformedKeypointsAreRefused(t *testing.T) {
	t.Parallel()
	good := keypoint.Encode(original().Gray)
	for name, data := range map[string][]byte{
		"nothing":          nil,
		"eleven keypoints": good[:2+11*11],
		"a byte too few":   good[:len(good)-1],
		"49 keypoints":     slices.Concat(good, make([]byte, 11)),
		"a thin strip":     slices.Concat([]byte{0, 0}, good[2:]),
		"a repeated word":  slices.Concat(good[:len(good)-11], good[2:13]),
	} {
		if _, err := keypoint.Parse(data); err == nil {
			t.Errorf("Parse(%s) succeeded, want an error", name)
		}
	}
}

// Whatever keypoints a stranger publishes, the result stays within the reader's picture.
func FuzzCompare(f *testing.F) {
	code, _ := signOriginal(f)
	copied := keypoint.NewCopy(original().Gray)
	good := keypoint.Encode(original().Gray)
	f.Add(good)
	heaped := slices.Clone(good)
	for point := range slices.Chunk(heaped[2:], 11) {
		clear(point[8:])
	}
	f.Add(heaped)
	f.Fuzz(func(t *testing.T, data []byte) {
		set, _ := keypoint.Parse(data)
		got := copied.Compare(code, set, false)
		if share := got.Frame.Width * got.Frame.Height; !(share >= 0 && share <= 1) {
			t.Errorf("Compare gave the frame %+v, want one within the picture", got.Frame)
		}
	})
}

// A signer may use the command line and a reader a browser, or the other way round. The two round
// differently, so a few keypoints may differ.
func TestJavaScriptFindsTheSameKeypoints(t *testing.T) {
	node := proctest.NodeJS(t.Context(), t, "testdata/compare.mjs")
	t.Parallel()
	code, _ := detail.Encode(original().Gray)
	signed := keypoint.Encode(original().Gray)
	input, _ := json.Marshal(map[string]any{"original": original(), "code": code, "keypoints": signed, "copies": copies()})
	node.Stdin, node.Stderr = bytes.NewReader(input), os.Stderr
	output, err := node.Output()
	var got struct {
		Comparisons []string `json:"comparisons"`
		Signed      []byte   `json:"signed"`
		Words       string   `json:"words"`
	}
	if err != nil || json.Unmarshal(output, &got) != nil || len(got.Comparisons) != len(copies()) {
		t.Fatalf("node: %v, and it printed %s", err, output)
	}
	for i, c := range copies() {
		if got.Comparisons[i] != c.want {
			t.Errorf("compareCopy(%s) = %s, want %s", c.name, got.Comparisons[i], c.want)
		}
	}
	differing := slices.DeleteFunc(slices.Collect(slices.Chunk(signed[2:], 11)), func(point []byte) bool {
		return bytes.Contains(got.Signed, point)
	})
	if len(differing) > 4 || len(got.Signed) != 530 || !bytes.HasPrefix(got.Signed, signed[:2]) {
		t.Errorf("a browser would publish\n%x\nwant nearly\n%x", got.Signed, signed)
	}
	words, _ := keypoint.ParseWords(got.Words)
	missing := slices.DeleteFunc(keypoint.NewCopy(original().Gray).Words(), func(word uint64) bool {
		return slices.Contains(words, word)
	})
	if len(missing) > 8 || !slices.IsSorted(words) {
		t.Errorf("a browser would send %x, want sorted words that include most of %x", words, missing)
	}
}

func BenchmarkNewCopy(b *testing.B) {
	picture := original().Scaled(1000, 750)
	for b.Loop() {
		keypoint.NewCopy(picture.Gray)
	}
}
