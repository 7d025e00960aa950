package api_test

import (
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"strings"
	"testing"
	"time"

	"mirnode/api"
	"mirnode/iscc"
)

// frameCodes returns the codes of frames that are not similar to each other.
func frameCodes(count int) (texts []string) {
	for i := range count {
		sum, code := sha256.Sum256(fmt.Append(nil, i)), iscc.Code{Medium: iscc.Image, Bits: iscc.MaxBits}
		for word := range code.Body {
			code.Body[word] = binary.BigEndian.Uint64(sum[8*word:])
		}
		texts = append(texts, code.String())
	}
	return texts
}

func (p *publisher) newFrames(t *testing.T, frames []string) (target, body string) {
	hash := p.newFile()
	payload := p.payload("", hash, "algorithm", "io.iscc.v0")
	delete(payload, "type")
	payload["frames"] = frames
	return "/assertions/" + p.asserts(t, "NOT_ISSUED_BY", hash) + "/content-code", encoded(p.signed(payload))
}

func TestFramesFindAVideo(t *testing.T) {
	f := newFixture(t)
	news, frames := f.publisher(t, "News"), frameCodes(64)
	(&seller{news, "news.example"}).verifies(t, "news.example")
	target, body := news.newFrames(t, frames)
	expect(t, news.post(t, target, body), 200, `"receipt"`)
	expect(t, news.post(t, target, body), 200, `"duplicate":true`)

	untimed := `{"frames":` + encoded(frames[10:15])
	excerpt := untimed + `,"timeline":[0,1,2,3,4],"seconds":5}`
	intro := untimed + `,"timeline":[0,1,2,3,4,-1,-1,-1,-1,-1,-1,-1],"seconds":6}`
	still := `{"code":"` + frames[7] + `","views":["` + frames[8] + `"]}`
	answered(t, "a timeline", f.post(t, "/assertions/similar", excerpt), 200,
		`"grade":"strong","sharedSeconds":5,`, `"positions"`)
	answered(t, "no timeline", f.post(t, "/assertions/similar", untimed+`}`), 200, `"grade":"weak"`)
	weak := f.post(t, "/assertions/similar", intro)
	answered(t, "an intro", weak, 200, `"grade":"weak","sharedSeconds":2.5,`)
	if strings.Contains(weak.Body.String(), `"positions"`) {
		t.Errorf("a shared intro gives a position: %s", weak.Body)
	}
	for _, want := range []string{"Only a possible match", "is possibly related to a video", "share about 3 seconds", "data-weak"} {
		expect(t, f.post(t, "/a/"+file("copy"), intro), 200, want)
	}
	answered(t, "an excerpt", f.post(t, "/assertions/similar", excerpt), 200, `"matched":"frames","frames":5`)
	answered(t, "a still", f.post(t, "/assertions/similar", still), 200, `"views":2`, `"matched":"frame"`)
	expect(t, f.get(t, "/assertions?similar="+frames[7]), 200, `"similar":[]`)
	expect(t, f.post(t, "/assertions/similar", `{"domain":"other.example",`+still[1:]), 200, `"similar":[]`)
	expect(t, f.post(t, "/a/"+file("copy"), excerpt), 200, "This may be a different video. It shows the same scene")
	expect(t, f.post(t, "/a/"+file("copy"), still), 200, "This picture may be from a different video")

	since := encoded(map[string]time.Time{"compromisedAt": f.clock.Now()})
	expect(t, news.post(t, "/issuers/"+news.id+"/keys/"+news.fingerprint+"/revoke", since), 200, "revokedAt")
	expect(t, f.post(t, "/assertions/similar", excerpt), 200, `"similar":[]`)
}

func TestEachFrameCountsAgainstABudget(t *testing.T) {
	f := newFixture(t, with(func(o *api.Options) {
		o.Limits.Read, o.Limits.AssertionWrite = api.Rate{PerSecond: 1, Burst: 100}, api.Rate{PerSecond: 1, Burst: 6}
	}))
	news := f.publisher(t, "News")
	for _, c := range []struct{ frames, status int }{{64, 200}, {33, 429}, {32, 200}} {
		target, body := news.newFrames(t, frameCodes(c.frames))
		answered(t, fmt.Sprint(c.frames, " frames"), news.post(t, target, body), c.status)
	}
	// In an index of this size, a search counts as ten reads, and one more for every four frames.
	for _, c := range []struct{ frames, status int }{{128, 200}, {128, 200}, {28, 429}, {20, 200}} {
		answered(t, fmt.Sprint(c.frames, " frames"), f.post(t, "/assertions/similar", `{"frames":`+encoded(frameCodes(c.frames))+`}`), c.status)
	}
}

func TestTheCodesOfALookUpAreChecked(t *testing.T) {
	f, one := newFixture(t), encoded(frameCodes(1))
	for body, want := range map[string]string{
		`{}`:            "has no code",
		`{"frames":[]}`: "has no code",

		`{"frames":` + one + `,"seconds":1}`:                   "only one of timeline and seconds",
		`{"frames":` + one + `,"timeline":[1],"seconds":1}`:    "names a frame that the request does not have",
		`{"frames":` + one + `,"timeline":[-2],"seconds":1}`:   "timeline[0] is not the position",
		`{"frames":` + one + `,"timeline":[0],"seconds":1e99}`: "seconds must be above 0",

		`{"views":` + one + `,"frames":` + one + `}`:                         "both a picture and a video",
		`{"code":"` + imageCode + `","frames":` + one + `}`:                  "both a picture and a video",
		`{"views":["ISCC:EEA4GQZQTY6J5DTH"]}`:                                "views[0] is not an Image-Code of 256 bits",
		`{"frames":["` + strings.Replace(imageCode, ":EE", ":EM", 1) + `"]}`: "frames[0] is not an Image-Code",
		`{"frames":` + encoded(frameCodes(129)) + `}`:                        "at most 128",
		`{"frames":` + encoded(frameCodes(400)) + `}`:                        "more than 128",
	} {
		expect(t, f.post(t, "/assertions/similar", body), 400, want)
	}
}
