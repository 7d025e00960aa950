package sound_test

import (
	"bytes"
	"encoding/hex"
	"encoding/json"
	"math"
	"math/bits"
	"os"
	"slices"
	"strings"
	"testing"

	"mirnode/client"
	"mirnode/internal/media/sound"
	"mirnode/internal/testkit/testtier"
	"mirnode/internal/testkit/voice"
)

func listen(t testing.TB, samples voice.Samples) *sound.Sound {
	t.Helper()
	s := new(sound.Sound)
	for chunk := range slices.Chunk(samples.PCM(), 777) { // an odd size splits samples
		if _, err := s.Write(chunk); err != nil {
			t.Fatal(err)
		}
	}
	return s
}

func parse(t testing.TB, parts ...[]byte) *sound.Code {
	t.Helper()
	code, err := sound.Parse(parts)
	if err != nil {
		t.Fatal(err)
	}
	return code
}

// signedPart returns the published code of voice.Speak(1, 12).
func signedPart(t testing.TB) []byte {
	t.Helper()
	text, err := os.ReadFile("testdata/code.hex")
	if err != nil {
		t.Fatal(err)
	}
	part, err := hex.DecodeString(strings.Join(strings.Fields(string(text)), ""))
	if err != nil {
		t.Fatal(err)
	}
	return part
}

// vector is a copy of the signed recording, and what a comparison must find.
type vector struct {
	Name        string
	Pieces      [][3]float64
	Hiss, Speed float64
	Delay       float64
	InVideo     bool // the frames have shown a whole copy
	Alone       bool // the file has no pictures

	Outcome           client.Comparison
	Retimed, Extended bool
	At                []float64 // a second in each span that differs
	Longest           float64   // seconds of such a span, if that is more than 1.6
}

func vectors(t *testing.T) []vector {
	t.Helper()
	var file struct{ Copies []vector }
	text, err := os.ReadFile("testdata/vectors.json")
	if err == nil {
		err = json.Unmarshal(text, &file)
	}
	if err != nil {
		t.Fatal(err)
	}
	return file.Copies
}

func (v *vector) samples() (all voice.Samples) {
	for _, piece := range v.Pieces {
		source := voice.Silence(piece[2])
		if piece[0] > 0 {
			source = voice.Speak(uint64(piece[0]), piece[2])
		}
		all = append(all, source.Between(piece[1], piece[2])...)
	}
	if v.Speed > 0 {
		all = all.AtSpeed(v.Speed)
	}
	return all.WithHiss(v.Hiss)
}

func (v *vector) check(t *testing.T, got client.Track) {
	t.Helper()
	located := slices.EqualFunc(got.Differs, v.At, func(s client.Span, at float64) bool {
		return s.From <= at && at <= s.To && s.To-s.From < max(1.6, v.Longest)
	})
	if got.Outcome != v.Outcome || got.Retimed != v.Retimed || got.Extended != v.Extended || !located {
		t.Errorf("comparing %s gave %+v, want %+v", v.Name, got, *v)
	}
}

func TestCopiesAreCompared(t *testing.T) {
	code := parse(t, signedPart(t))
	for _, v := range vectors(t) {
		heard := listen(t, v.samples())
		heard.Delay = v.Delay
		switch {
		case v.InVideo:
			v.check(t, heard.CompareInVideo(code))
		case v.Alone:
			v.check(t, heard.CompareAlone(code))
		default:
			v.check(t, heard.Compare(code))
		}
	}
}

func TestTheFormatStaysTheSame(t *testing.T) {
	got, want := bytes.Join(listen(t, voice.Speak(1, 12)).Encode(), nil), signedPart(t)
	if len(got) != len(want) {
		t.Fatalf("the code is %x, want %x", got, want)
	}
	wrong := 0
	for i := range got {
		wrong += bits.OnesCount8(got[i] ^ want[i])
	}
	if wrong > 2 { // processors round a sum near zero differently
		t.Errorf("the code differs from the published one in %d bits, want at most 2", wrong)
	}
}

func TestPlainSoundGetsNoCode(t *testing.T) {
	tone := voice.Silence(5)
	for i := range tone {
		tone[i] = 0.3 * math.Sin(2*math.Pi*440*float64(i)/voice.Rate)
	}
	for name, samples := range map[string]voice.Samples{
		"nothing": nil, "silence": voice.Silence(5), "a tone": tone, "one second": voice.Speak(1, 1),
	} {
		if got := listen(t, samples).Encode(); got != nil {
			t.Errorf("the code of %s is %x, want none", name, got)
		}
	}
}

func TestAnExcerptOfALongSpeechIsFound(t *testing.T) {
	testtier.Long(t)
	speech := voice.Speak(3, 490)
	parts := listen(t, speech).Encode()
	if len(parts) != 5 {
		t.Fatalf("the code has %d parts, want 5 of two minutes each", len(parts))
	}
	var index sound.Index[int]
	for _, data := range parts {
		part, err := sound.ParsePart(data)
		if err != nil {
			t.Fatal(err)
		}
		index.Add(part.Number, part)
	}
	excerpt := listen(t, speech.Between(300.1, 320).WithHiss(0.003))
	var found []int
	index.Search(excerpt.Marks(), func(number, score int) {
		if score >= sound.ClearScore {
			found = append(found, number)
		}
	})
	if !slices.Equal(found, []int{2}) {
		t.Errorf("the search found the parts %v, want [2]", found)
	}
	if got := excerpt.Compare(parse(t, parts...)); got.Outcome != client.ComparedCropped {
		t.Errorf("comparing the excerpt gave %+v, want %s", got, client.ComparedCropped)
	}
}

func TestMalformedCodesAreRefused(t *testing.T) {
	part := func(words int, header ...byte) []byte { return append(header, make([]byte, 2+8*words)...) }
	for _, c := range []struct {
		parts [][]byte
		want  string
	}{
		{nil, "is missing"},
		{[][]byte{{0, 1, 1}}, "not a part"},
		{[][]byte{part(1, 8, 9, 1, 0)}, "1 to 8 parts"},
		{[][]byte{part(1, 0, 1, 0, 0)}, "1 to 16 minutes"},
		{[][]byte{part(1, 0, 1, 1, 2)}, "1 to 200 checks"},
		{[][]byte{part(3, 0, 1, 1, 2)}, "nearly the same word"},
		{[][]byte{part(199, 0, 2, 1, 0)}, "only the last part"},
		{[][]byte{part(200, 0, 2, 1, 0)}, "is missing"},
		{[][]byte{part(200, 0, 2, 1, 0), part(1, 1, 2, 2, 0)}, "another code"},
	} {
		if _, err := sound.Parse(c.parts); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("Parse(%.4x) = %v, want an error with %q", c.parts, err, c.want)
		}
	}
}

func FuzzCompare(f *testing.F) {
	own := listen(f, voice.Speak(1, 4))
	f.Add(signedPart(f))
	f.Add(own.Encode()[0])
	f.Fuzz(func(t *testing.T, data []byte) {
		code, err := sound.Parse([][]byte{data})
		if err != nil {
			return
		}
		got := own.Compare(code)
		outside := func(s client.Span) bool { return s.From < 0 || s.To < s.From || s.To > 4 }
		isShare := got.Share >= 0 && got.Share <= 1
		if got.Outcome == "" || !isShare || slices.ContainsFunc(got.Differs, outside) {
			t.Errorf("Compare gave %+v, want an outcome, a share, and times within the four seconds", got)
		}
	})
}

func TestARecordingNeverDiffersFromItsSignedBeginning(t *testing.T) {
	whole := voice.Speak(1, 8)
	heard := listen(t, whole)
	for end := 5.0; end < 6.5; end += 0.05 {
		code := parse(t, listen(t, whole.Between(0, end)).Encode()...)
		if got := heard.CompareAlone(code); got.Outcome == client.ComparedDifferent {
			t.Errorf("against its first %.2f seconds, the recording gets %+v, want no difference", end, got)
		}
	}
}
