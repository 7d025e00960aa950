package iscc_test

import (
	"encoding/base32"
	"encoding/json"
	"errors"
	"os"
	"strings"
	"testing"

	"mirnode/iscc"
)

// TestKnownCodes runs the project's own cases. If ISCC_DATA names the conformance data of
// iscc/iscc-core (Apache-2.0), which are not in this repository, it runs those too.
func TestKnownCodes(t *testing.T) {
	checkCases(t, "testdata/cases.json")
	if reference := os.Getenv("ISCC_DATA"); reference != "" {
		checkCases(t, reference)
	}
}

func checkCases(t *testing.T, path string) {
	type cases map[string]struct {
		Inputs  []json.RawMessage
		Outputs struct{ ISCC string }
	}
	var data struct {
		Images cases `json:"gen_image_code_v0"`
		Videos cases `json:"gen_video_code_v0"`
	}
	text, err := os.ReadFile(path)
	if err = errors.Join(err, json.Unmarshal(text, &data)); err != nil || len(data.Images) < 3 || len(data.Videos) < 3 {
		t.Fatal("there are too few cases", err)
	}
	check := func(all cases, input any, code func() iscc.Code) {
		for name, c := range all {
			err := json.Unmarshal(c.Inputs[0], input)
			got := code()
			if err = errors.Join(err, json.Unmarshal(c.Inputs[1], &got.Bits)); err != nil || got.String() != c.Outputs.ISCC {
				t.Errorf("%s: the code is %s, %v, want %s", name, got, err, c.Outputs.ISCC)
			}
		}
	}
	var pixels [1024]byte
	var frames []iscc.Frame
	check(data.Images, &pixels, func() iscc.Code { return iscc.OfPixels(pixels) })
	check(data.Videos, &frames, func() iscc.Code { return iscc.OfFrames(frames) })
}

func FuzzParse(f *testing.F) {
	for text, good := range map[string]bool{
		"ISCC:EEA4GQZQTY6J5DTH": true, "iscc:emav4dud6qorw4x4": true, "EEA4GQZQTY6J5DTH": false, "ISCC:EEA4GQZQ\nTY6J5DTH": false,
		"ISCC:EIAQAAAAAAAAAAAA": false, "ISCC:EED4GQZQTY6J5DTH": false, "": false,
	} {
		if _, err := iscc.Parse(text); (err == nil) != good {
			f.Errorf("%q: %v", text, err)
		}
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		c, err := iscc.Parse(text)
		if again, _ := iscc.Parse(strings.ToLower(c.String())); again != c || err == nil && c.Similar(c) == c.Blank() {
			t.Error(c, again)
		}
	})
}

func TestCompositeCodes(t *testing.T) {
	const content = "\xc3\x43\x30\x9e\x3c\x9e\x8e\x67"
	other := strings.Repeat("\x11", 8)
	for _, c := range []struct{ name, composite, want string }{
		{"meta and content", "\x51\x05" + other + content + other + other, "ISCC:EEA4GQZQTY6J5DTH"},
		{"content alone", "\x51\x01" + content + other + other, "ISCC:EEA4GQZQTY6J5DTH"},
		{"all units of a video", "\x53\x07" + other + other + content + other + other, "ISCC:EMA4GQZQTY6J5DTH"},
		{"no content unit", "\x51\x04" + other + other + other, ""},
		{"a text", "\x50\x01" + content + other + other, ""},
		{"a later version", "\x51\x11" + content + other + other + other, ""},
		{"cut off", "\x51\x05" + other + content + other, ""},
		{"half a header", "\x51", ""},
	} {
		got, err := iscc.Parse("ISCC:" + base32.StdEncoding.WithPadding(base32.NoPadding).EncodeToString([]byte(c.composite)))
		if got.String() != c.want || (err == nil) != (c.want != "") {
			t.Errorf("%s: got %s, %v", c.name, got, err)
		}
	}
}
