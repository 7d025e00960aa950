package detail_test

import (
	"bytes"
	"encoding/json"
	"flag"
	"image"
	"image/draw"
	"image/jpeg"
	"math"
	"os"
	"slices"
	"sync"
	"testing"

	"mirnode/internal/media/detail"
	"mirnode/internal/testkit/proctest"
)

var update = flag.Bool("update", false, "write testdata/vectors.json again")

// scene is a picture with detail at every size. It is made of whole numbers, so it is the same everywhere.
func scene(seed uint32, width, height int) *image.Gray {
	noise := func(x, y, size int) int {
		h := seed*0x9E3779B1 + uint32(x)*0x85EBCA6B + uint32(y)*0xC2B2AE35 + uint32(size)
		h = (h ^ h>>15) * 0x2C1B3C6D
		return int((h ^ h>>13) * 0x297A2D39 >> 24)
	}
	return drawn(width, height, func(x, y int) byte {
		sum := 0
		for _, size := range []int{5, 13, 31, 70} {
			i, j, u, v := x/size, y/size, x%size, y%size
			sum += ((noise(i, j, size)*(size-u)+noise(i+1, j, size)*u)*(size-v) +
				(noise(i, j+1, size)*(size-u)+noise(i+1, j+1, size)*u)*v) / (size * size)
		}
		return byte(sum / 4)
	})
}

func drawn(width, height int, shade func(x, y int) byte) *image.Gray {
	picture := image.NewGray(image.Rect(0, 0, width, height))
	for i := range picture.Pix {
		picture.Pix[i] = shade(i%width, i/width)
	}
	return picture
}

// compressed returns a picture as it comes out of a JPEG file.
func compressed(picture *image.Gray) *image.Gray {
	var file bytes.Buffer
	jpeg.Encode(&file, picture, &jpeg.Options{Quality: 60})
	decoded, _ := jpeg.Decode(&file)
	return decoded.(*image.Gray)
}

type copyCase struct {
	name    string
	picture *image.Gray
	want    detail.Outcome
	changed image.Point // a pixel that a region must cover
}

var (
	original = sync.OnceValue(func() *image.Gray { return scene(1, 480, 320) })
	copies   = sync.OnceValue(drawCopies)
)

func drawCopies() []copyCase {
	photo, other := original(), scene(2, 480, 320)
	at := func(x, y int) byte { return photo.GrayAt(x, y).Y }
	patched := func(x, y int) byte {
		if image.Pt(x, y).In(image.Rect(80, 220, 120, 260)) {
			return other.GrayAt(x, y).Y
		}
		return at(x, y)
	}
	smaller := func(by int) *image.Gray {
		return drawn(480/by, 320/by, func(x, y int) byte {
			sum := 0
			for i := range by * by {
				sum += int(at(by*x+i%by, by*y+i/by))
			}
			return byte(sum / (by * by))
		})
	}
	coarse := compressed(smaller(2))
	striped := func(x, y int) byte {
		if !image.Pt(x, y).In(image.Rect(300, 200, 500, 400)) {
			return at(x/2, y/2)
		}
		fade := math.Sin(math.Pi*float64(x-300)/200) * math.Sin(math.Pi*float64(y-200)/200)
		return byte(float64(at(x/2, y/2)) + 0.5 + 50*fade*math.Sin(2.85*float64(x)))
	}
	none := image.Point{}
	return []copyCase{
		{"half size", smaller(2), detail.NoDifference, none},
		{"cropped, with less contrast", drawn(440, 295, func(x, y int) byte { return 20 + byte(int(at(x+33, y+7))*9/10) }),
			detail.NoDifference, none},
		{"in a screenshot", drawn(640, 1100, func(x, y int) byte { return at(x-117, y-603) }), detail.NoDifference, none},
		{"patched", drawn(480, 320, patched), detail.Different, image.Pt(100, 240)},
		{"patched and mirrored", drawn(470, 320, func(x, y int) byte { return patched(479-x, y) }),
			detail.Different, image.Pt(379, 240)},
		{"patched and four times as large", drawn(1920, 1280, func(x, y int) byte { return patched(x/4, y/4) }),
			detail.Different, image.Pt(400, 960)},
		{"enlarged from a thumbnail", drawn(1200, 800, func(x, y int) byte { return coarse.GrayAt(x/5, y/5).Y }),
			detail.NoDifference, none},
		{"with stripes that the original is too small to show", drawn(960, 640, striped), detail.NoDifference, none},
		{"another picture", other, detail.Layout, none},
		{"a blank picture", drawn(480, 320, func(int, int) byte { return 200 }), detail.Layout, none},
		{"a thumbnail", smaller(4), detail.Unknown, none},
		{"a long strip", scene(1, 200, 1200), detail.Unknown, none},
	}
}

// vectors are the code of the original, and the result for each of the copies.
type vectors struct {
	Code    []byte          `json:"code"`
	Results []detail.Result `json:"results"`
}

func inGo(t *testing.T) (v vectors) {
	t.Helper()
	var err error
	if v.Code, err = detail.Encode(original()); err != nil {
		t.Fatal(err)
	}
	code, err := detail.Parse(v.Code)
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range copies() {
		v.Results = append(v.Results, code.Compare(c.picture))
	}
	return v
}

func TestChangesAreFoundWhereTheyAre(t *testing.T) {
	t.Parallel()
	results := inGo(t).Results
	for i, c := range copies() {
		got := results[i]
		if got.Outcome != c.want {
			t.Errorf("%s: got %+v, want %s", c.name, got, c.want)
			continue
		}
		if c.want != detail.Different {
			continue
		}
		x, y := float64(c.changed.X)/float64(c.picture.Rect.Dx()), float64(c.changed.Y)/float64(c.picture.Rect.Dy())
		r := got.Regions[0]
		if len(got.Regions) != 1 || x < r.X || x > r.X+r.Width || y < r.Y || y > r.Y+r.Height || r.Width*r.Height > 0.05 {
			t.Errorf("%s: got the regions %+v, want a small one around %.2f, %.2f", c.name, got.Regions, x, y)
		}
	}
}

// The code does not say that its picture was small and compressed, so the comparison has to notice.
func TestALargeCopyOfACoarseOriginal(t *testing.T) {
	data, _ := detail.Encode(compressed(copies()[0].picture))
	code, err := detail.Parse(data)
	if err != nil {
		t.Fatal(err)
	}
	large := drawn(1440, 960, func(x, y int) byte { return original().GrayAt(x/3, y/3).Y })
	if got := code.Compare(large); got.Outcome != detail.NoDifference {
		t.Errorf("Compare(an honest copy) = %+v, want no difference", got)
	}
	//nolint:gocritic // one part of the picture is copied over another
	draw.Draw(large, image.Rect(300, 600, 400, 700), large, image.Pt(900, 100), draw.Src)
	if got := code.Compare(large); len(got.Regions) != 1 {
		t.Errorf("Compare(a patched copy) = %+v, want one region", got)
	}
}

// Published codes must keep their meaning, and a signer and a reader may use either implementation.
func TestGoAndJavaScriptFollowTheVectors(t *testing.T) {
	t.Parallel()
	const path = "testdata/vectors.json"
	fromGo := inGo(t)
	if *update {
		text, _ := json.MarshalIndent(fromGo, "", " ")
		if err := os.WriteFile(path, append(text, '\n'), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	var want vectors
	if text, err := os.ReadFile(path); err != nil || json.Unmarshal(text, &want) != nil {
		t.Fatalf("%s cannot be read: %v", path, err)
	}
	for name, got := range map[string]vectors{"Go": fromGo, "JavaScript": inJavaScript(t, want.Code)} {
		differing := 0
		for i := range min(len(got.Code), len(want.Code)) {
			if got.Code[i] != want.Code[i] {
				differing++
			}
		}
		if len(got.Code) != len(want.Code) || differing > 3 { // a value may lie right on a step
			t.Errorf("%s: the code has %d bytes, of which %d differ from the vector", name, len(got.Code), differing)
		}
		if !slices.EqualFunc(got.Results, want.Results, agree) {
			t.Errorf("%s: got the results\n%+v\nwant\n%+v", name, got.Results, want.Results)
		}
	}
}

func agree(a, b detail.Result) bool {
	near := func(a, b detail.Box) bool {
		return max(math.Abs(a.X-b.X), math.Abs(a.Y-b.Y), math.Abs(a.Width-b.Width), math.Abs(a.Height-b.Height)) < 0.002
	}
	return a.Outcome == b.Outcome && near(a.Frame, b.Frame) && math.Abs(a.Covered-b.Covered) < 0.05 &&
		slices.EqualFunc(a.Regions, b.Regions, near)
}

func inJavaScript(t *testing.T, code []byte) (v vectors) {
	t.Helper()
	pictures := []*image.Gray{original()}
	for _, c := range copies() {
		pictures = append(pictures, c.picture)
	}
	input, _ := json.Marshal(map[string]any{"code": code, "pictures": pictures})
	node := proctest.NodeJS(t.Context(), t, "testdata/vectors.mjs")
	node.Stdin, node.Stderr = bytes.NewReader(input), os.Stderr
	if out, err := node.Output(); err != nil || json.Unmarshal(out, &v) != nil {
		t.Fatalf("node: %v, and it printed %s", err, out)
	}
	return v
}

func TestSomePicturesGetNoCode(t *testing.T) {
	for want, picture := range map[string]*image.Gray{
		"it is too small":            scene(1, 100, 100),
		"it is too long and narrow":  scene(1, 2000, 100),
		"it shows too little detail": drawn(480, 320, func(x, _ int) byte { return byte(x / 8) }),
	} {
		if _, err := detail.Encode(picture); err == nil || err.Error() != want {
			t.Errorf("got the error %v, want %q", err, want)
		}
	}
}

// A code comes from a stranger, so none may make a comparison fail.
func FuzzCompare(f *testing.F) {
	picture := scene(1, 400, 200)
	for _, size := range []image.Point{{480, 320}, {1000, 100}, {100, 1000}} {
		code, err := detail.Encode(scene(1, size.X, size.Y))
		if err != nil {
			f.Fatal(err)
		}
		f.Add(code)
		f.Add(code[:len(code)-1])
		f.Add(slices.Concat(code[:2], []byte{code[2] - 3}, code[3:]))
		f.Add(slices.Concat(code[:6], bytes.Repeat([]byte{242}, len(code)-6)))
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		if code, err := detail.Parse(data); err == nil && code.Compare(picture).Outcome == "" {
			t.Error("the comparison has no outcome")
		}
	})
}
