package api_test

import (
	"encoding/base64"
	"encoding/binary"
	"encoding/json"
	"slices"
	"testing"

	"mirnode/client"
	"mirnode/internal/media/keypoint"
)

// lastSoundPart returns the data of sound.7, with one mark and one check.
func lastSoundPart(mark uint64) string {
	data := binary.BigEndian.AppendUint64([]byte{7, 8, 1, 1, 0, 0}, mark)
	return base64.RawURLEncoding.EncodeToString(binary.BigEndian.AppendUint64(data, 0))
}

func TestSoundFindsOnlyWarningsThatAreInForce(t *testing.T) {
	f := newFixture(t, withholds)
	news := f.publisher(t, "News")
	const kind, mark = "NOT_ISSUED_BY", uint64(0x0123456789abcdef)
	claim, denial := news.asserts(t, "ISSUED_BY", news.newFile()), news.asserts(t, kind, news.newFile())
	news.attaches(t, claim, "ISSUED_BY", "sound.7", lastSoundPart(mark), 200, `"receipt"`)
	news.attaches(t, denial, kind, "sound.7", lastSoundPart(mark), 200, `"receipt"`)
	wantFound := func(when string, asked uint64, want int) {
		t.Helper()
		answer := f.post(t, "/assertions/similar", encoded(object{"sound": keypoint.FormatWords([]uint64{asked})}))
		expect(t, answer, 200, `"sound":1,"similar":[]`)
		var found client.Similar
		if err := json.Unmarshal(answer.Body.Bytes(), &found); err != nil || len(found.Candidates) != want {
			t.Fatalf("%s, the search gave %s, want %d candidates", when, answer.Body, want)
		}
		for _, m := range found.Candidates {
			if m.Assertions[0].ID != denial || m.Matched != client.MatchedSound || len(m.Attachments) != 1 {
				t.Errorf("%s, the search gave %+v, want the denial with its sound code", when, m)
			}
		}
	}
	wantFound("with 11 wrong bits", mark^0x7ff, 1)
	wantFound("with 12 wrong bits", mark^0xfff, 0)
	news.attaches(t, denial, kind, "sound.7", lastSoundPart(^mark), 200, `"receipt"`)
	wantFound("for a replaced part", mark, 0)
	f.withhold(t, denial, "text", false)
	wantFound("while the denial is withheld", ^mark, 0)
	f.lift(t, denial)
	wantFound("for the new part", ^mark, 1)
	news.revokes(t, denial, "a mistake")
	wantFound("after the revocation", ^mark, 0)
}

func TestMalformedSoundIsRefused(t *testing.T) {
	f := newFixture(t)
	news := f.publisher(t, "News")
	id := news.asserts(t, "ISSUED_BY", news.newFile())
	news.attaches(t, id, "ISSUED_BY", "sound.0", "AQID", 400, "not a part of a sound code")
	news.attaches(t, id, "ISSUED_BY", "sound.0", lastSoundPart(1), 400, "belongs in the attachment sound.7")
	for body, want := range map[string]string{
		`{"sound":""}`:     "has no code",
		`{"sound":"AQID"}`: "128 words",
		`{"sound":"AAAAAAAAAAA","code":"` + imageCode + `"}`: "both a picture and sound",
	} {
		expect(t, f.post(t, "/assertions/similar", body), 400, want)
	}
}

func TestAMalformedFrameIsRefused(t *testing.T) {
	f := newFixture(t)
	news := f.publisher(t, "News")
	id := news.asserts(t, "ISSUED_BY", news.newFile())
	// frame returns a blank frame of 30 by 30 cells, with its time and its video's length in seconds.
	frame := func(seconds, length uint32) []byte {
		times := binary.BigEndian.AppendUint32(binary.BigEndian.AppendUint32(nil, 1000*seconds), 1000*length)
		return slices.Concat(times, make([]byte, 427), []byte{30, 30, 128, 0, 8, 8}, make([]byte, 900))
	}
	text := base64.RawURLEncoding.EncodeToString
	for _, data := range [][]byte{frame(1, 9)[:3], frame(1, 9)[:1000], frame(9, 9), frame(1, 7201)} {
		news.attaches(t, id, "ISSUED_BY", "frame.0", text(data), 400, "not a frame of a video")
	}
	news.attaches(t, id, "ISSUED_BY", "frame.0", text(frame(1, 9)), 200, `"receipt"`)
}
