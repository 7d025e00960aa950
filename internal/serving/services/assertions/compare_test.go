package assertions_test

import (
	"fmt"
	"reflect"
	"testing"
	"time"

	"mirnode/client"
	"mirnode/iscc"
	"mirnode/protocol"
)

// partsOf returns codes that are similar neither to each other nor to those of another number.
func partsOf(number, count int) (codes []iscc.Code) {
	for i := range count {
		codes = append(codes, looksOf(artifact(1_000_000+1_000*number+i)))
	}
	return codes
}

func (i *issuer) furtherCodes(file [32]byte, further protocol.FurtherCodes) {
	p := protocol.ContentCodePayload{
		Artifact: file, Further: &further, IssuerID: i.id, Timestamp: millis(i.home.clock.Now()),
	}
	c, err := protocol.NewContentCode(p.Encode(), i.signer.key.Fingerprint, unchecked)
	must(i.home.t, err)
	i.home.batch = append(i.home.batch, c)
}

func (h *testHome) alike(q iscc.Query, cursor string) *client.Similar {
	h.t.Helper()
	b, err := h.service.AppendAlike(h.t.Context(), nil, &q, client.Filter{}, cursor)
	must(h.t, err)
	return decode[*client.Similar](h.t, b)
}

func TestAnAnswerSaysWhatMatched(t *testing.T) {
	h := newTestHome(t)
	herald, picture, video := h.issuerWithDomain("herald.test"), artifact(0), artifact(1)
	whole, crops, frames, other := looksOf(picture), partsOf(0, 4), partsOf(1, 64), partsOf(2, 20)
	film := looksOf(video)
	film.Medium = iscc.Video
	herald.says(protocol.NotIssuedBy, picture, "")
	herald.says(protocol.NotIssuedBy, video, "")
	herald.codes(picture, whole)
	herald.codes(video, film)
	herald.furtherCodes(picture, protocol.FurtherCodes{Crops: other[:1]})
	h.clock.advance(time.Second)
	herald.furtherCodes(picture, protocol.FurtherCodes{Crops: crops}) // replaces those, but not the whole code
	herald.furtherCodes(video, protocol.FurtherCodes{Frames: frames})
	h.issuer().furtherCodes(video, protocol.FurtherCodes{Frames: other}) // by somebody who asserts nothing
	h.flush()
	near := whole
	near.Body[0] ^= 0xf
	for name, c := range map[string]struct {
		iscc.Query
		want string
	}{
		"a copy, whose view is nearer to a crop": {iscc.Query{Whole: near, Views: []iscc.Code{near, crops[0]}}, "whole 4 0"},
		"a view of the whole":                    {iscc.Query{Views: []iscc.Code{other[0], near}}, "whole 4 0"},
		"a view that is nearer to a crop":        {iscc.Query{Views: []iscc.Code{near, crops[3]}}, "crop 0 0"},
		"a crop, to a reader who expects none":   {iscc.Query{Whole: crops[0]}, ""},
		"a replaced crop":                        {iscc.Query{Views: other[:1]}, ""},
		"a still":                                {iscc.Query{Views: frames[63:]}, "frame 0 0"},
		"an excerpt":                             {iscc.Query{Frames: frames[59:]}, "frames 0 5"},
		"the whole video":                        {iscc.Query{Whole: film, Frames: frames}, "whole 0 0"},
		"another video with one such frame":      {iscc.Query{Frames: append(partsOf(3, 9), frames[0])}, ""},
		"a video of the crops":                   {iscc.Query{Frames: crops}, ""},
		"frames that lead to nobody's assertion": {iscc.Query{Frames: other}, ""},
	} {
		answer, got := h.alike(c.Query, ""), ""
		for _, m := range answer.Matches {
			got += fmt.Sprint(m.Matched, " ", m.Distance, " ", m.Frames)
		}
		if got != c.want || answer.More != 0 {
			t.Errorf("%s: got %q and %d more, want %q", name, got, answer.More, c.want)
		}
		value, err := h.service.Alike(t.Context(), &c.Query)
		if err != nil || !reflect.DeepEqual(value, answer) {
			t.Errorf("%s: the value is %+v, and the answer %+v (%v)", name, value, answer, err)
		}
	}
}

// The crowd copies all frames of the video, and so matches more closely than the newsroom does.
func TestNoNumberOfFramesHidesADenial(t *testing.T) {
	h := newTestHome(t)
	frames, herald := partsOf(0, 8), h.issuerWithDomain("herald.test")
	denial := herald.says(protocol.NotIssuedBy, artifact(0), "")
	herald.furtherCodes(artifact(0), protocol.FurtherCodes{Frames: frames[:3]})
	file := 1
	for _, i := range h.crowd(110, "") {
		for range 10 {
			i.says(protocol.NotIssuedBy, artifact(file), "")
			i.furtherCodes(artifact(file), protocol.FurtherCodes{Frames: frames})
			file++
		}
	}
	h.flush()
	q := iscc.Query{Frames: frames}
	page := h.alike(q, "")
	if got := page.Matches[0].Assertions[0].ID; got != denial || len(page.Matches)+page.More != file {
		t.Errorf("the first match has %s, and %d more are announced", got, page.More)
	}
	if next := h.alike(q, page.Cursor); next.More != page.More-len(next.Matches) {
		t.Errorf("after %d more, the second page announces %d", page.More, next.More)
	}
	_, err := h.service.AppendAlike(t.Context(), nil, &iscc.Query{Frames: frames[:4]}, client.Filter{}, page.Cursor)
	if err == nil {
		t.Error("the cursor is accepted for other frames")
	}
}

func TestWeakMatchesDoNotHideAStrongOne(t *testing.T) {
	h := newTestHome(t)
	herald, crop, own := h.issuerWithDomain("herald.test"), partsOf(0, 1)[0], partsOf(1, 1)[0]
	for file := 1; file <= 20; file++ { // denials that only share the layout of the reader's picture
		herald.says(protocol.NotIssuedBy, artifact(file), "")
		herald.codes(artifact(file), own)
	}
	published := herald.says(protocol.IssuedBy, artifact(0), "")
	herald.codes(artifact(0), own) // which is nearer than its crop, but shows less
	herald.furtherCodes(artifact(0), protocol.FurtherCodes{Crops: []iscc.Code{crop}})
	h.flush()
	views := []iscc.Code{own, crop, crop}
	views[1].Body[1] ^= 0b11
	views[2].Body[2] ^= 0b1111
	answer := h.alike(iscc.Query{Whole: own, Views: views}, "")
	if p := answer.Positions; len(p) != 1 || p[0].Assertion != published || p[0].Also != "" {
		t.Errorf("the positions are %+v, want only that of %s", p, published)
	}
	if m := answer.Matches; m[0].Grade != client.GradeStrong || m[1].Grade != client.GradeLayout {
		t.Errorf("the first grades are %s and %s, want strong and layout", m[0].Grade, m[1].Grade)
	}
}
