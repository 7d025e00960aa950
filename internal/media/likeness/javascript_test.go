package likeness_test

import (
	"bytes"
	"encoding/json"
	"image"
	"maps"
	"os"
	"slices"
	"testing"

	"mirnode/internal/media/likeness"
	"mirnode/internal/testkit/proctest"
	"mirnode/internal/testkit/testtier"
	"mirnode/iscc"
)

// Given the same grey values, the pages' scripts must choose the same codes. A few bits may differ,
// because Go fuses multiplications and additions on some processors.
func TestJavaScriptChoosesTheSameCodes(t *testing.T) {
	testtier.Program(t, "node")
	t.Parallel()
	type input struct {
		Width  int      `json:"width"`
		Video  bool     `json:"video"`
		Frames [][]byte `json:"frames"`
	}
	var inputs []input
	var want [][]iscc.Code
	var timelines [][]int
	s := newScene(1)
	for _, picture := range []*image.Gray{
		s.picture(entire), s.screenshot(), s.inChat(), s.story(), page(400, 560, 1), chat(1), speckledLetter(),
	} {
		inputs = append(inputs, input{Width: picture.Rect.Dx(), Frames: [][]byte{picture.Pix}})
		want = append(want, likeness.Crops(picture), likeness.DocumentCrops(picture), documentQuery(picture, picture).Views)
	}
	black := slices.Repeat([]*image.Gray{plain(likeness.FrameSide, likeness.FrameSide, 0)}, 5)
	withBars := slices.Concat(black, s.pan(0, 3, image.Rect(0, 40, 256, 220)))
	for _, frames := range slices.AppendSeq([][]*image.Gray{withBars, s.pan(0, 17, wholeFrame)}, maps.Values(s.reposts())) {
		video := input{Width: likeness.FrameSide, Video: true}
		for _, frame := range frames {
			video.Frames = append(video.Frames, frame.Pix)
		}
		inputs = append(inputs, video)
		asked, timeline, _ := filmOf(frames).Timeline()
		want, timelines = append(want, filmOf(frames).KeyFrames(16.0/9), asked), append(timelines, timeline)
		for _, other := range append(filmOf(frames).Reframed(), filmOf(frames).Mirrored()) {
			want = append(want, other.Frames())
		}
	}

	data, _ := json.Marshal(inputs)
	node := proctest.NodeJS(t.Context(), t, "testdata/codes.mjs")
	node.Stdin, node.Stderr = bytes.NewReader(data), os.Stderr
	out, err := node.Output()
	var made struct {
		Lists     [][]string `json:"lists"`
		Timelines [][]int    `json:"timelines"`
	}
	if err != nil || json.Unmarshal(out, &made) != nil || len(made.Lists) != len(want) {
		t.Fatalf("node: %v, and it printed %s", err, out)
	}
	if !slices.EqualFunc(made.Timelines, timelines, slices.Equal) {
		t.Errorf("the timelines differ:\nJavaScript: %v\nGo: %v", made.Timelines, timelines)
	}
	got := made.Lists
	for i := range want {
		same := slices.EqualFunc(got[i], want[i], func(text string, code iscc.Code) bool {
			parsed, err := iscc.Parse(text)
			return err == nil && parsed.Distance(code) <= 2
		})
		if !same {
			t.Errorf("list %d differs:\nJavaScript: %v\nGo: %v", i, got[i], want[i])
		}
	}
}
