package smalljpeg_test

import (
	"bytes"
	"fmt"
	"image"
	"image/color"
	"image/jpeg"
	"math"
	"math/rand/v2"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"mirnode/internal/media/picture/smalljpeg"
	"mirnode/internal/testkit/testtier"
)

const maxPixels = 1 << 20

var scales = []smalljpeg.Scale{smalljpeg.Quarter, smalljpeg.Half}

// sample returns a picture with waves, grain and a plain stripe, and its JPEG file.
func sample(t testing.TB, width, height int) (*image.RGBA, []byte) {
	picture := image.NewRGBA(image.Rect(0, 0, width, height))
	grain := rand.New(rand.NewPCG(1, 2))
	for y := range height {
		for x := range width {
			wave := byte(110 + 80*math.Sin(float64(x)/4)*math.Cos(float64(y)/5) + 12*grain.Float64())
			if y/24 == 2 {
				wave = 90
			}
			picture.SetRGBA(x, y, color.RGBA{wave + 40, wave, wave / 2, 255})
		}
	}
	var file bytes.Buffer
	if err := jpeg.Encode(&file, picture, &jpeg.Options{Quality: 97}); err != nil {
		t.Fatal(err)
	}
	return picture, file.Bytes()
}

// checkMeans decodes a file, and compares each pixel with the mean of the pixels that it replaces.
func checkMeans(t *testing.T, file []byte, scale smalljpeg.Scale, original image.Image) *image.Gray {
	t.Helper()
	got, err := smalljpeg.Decode(file, scale, maxPixels)
	if err != nil {
		t.Fatalf("Decode at %d/8: %v", scale, err)
	}
	factor := 8 / int(scale)
	if want := original.Bounds().Max.Div(factor); got.Rect.Max != want {
		t.Fatalf("Decode at %d/8 gives the size %v, want %v", scale, got.Rect.Max, want)
	}
	for y := range got.Rect.Dy() {
		for x := range got.Rect.Dx() {
			want := 0.0
			for i := range factor * factor {
				grey, _, _, _ := color.GrayModel.Convert(original.At(x*factor+i%factor, y*factor+i/factor)).RGBA()
				want += float64(grey>>8) / float64(factor*factor)
			}
			if value := got.GrayAt(x, y).Y; math.Abs(float64(value)-want) > 4 {
				t.Fatalf("Decode at %d/8 gives %d at %d, %d, want %.1f within 4", scale, value, x, y, want)
			}
		}
	}
	return got
}

func TestPixelsAreMeans(t *testing.T) {
	picture, file := sample(t, 149, 101)
	for _, scale := range scales {
		checkMeans(t, file, scale, picture)
	}
}

func cjpeg(t *testing.T, picture *image.RGBA, options string) []byte {
	t.Helper()
	ppm := fmt.Appendf(nil, "P6 %d %d 255\n", picture.Rect.Dx(), picture.Rect.Dy())
	for pixel := range slices.Chunk(picture.Pix, 4) {
		ppm = append(ppm, pixel[:3]...)
	}
	program := exec.CommandContext(t.Context(), testtier.Program(t, "cjpeg"), strings.Fields("-quality 97 "+options)...)
	program.Stdin = bytes.NewReader(ppm)
	file, err := program.Output()
	if err != nil {
		t.Fatalf("cjpeg %s: %v", options, err)
	}
	return file
}

// These options change how the brightness is stored, but none of its coefficients.
func TestEveryLayoutGivesTheSamePixels(t *testing.T) {
	picture, _ := sample(t, 149, 101)
	for _, scale := range scales {
		want := checkMeans(t, cjpeg(t, picture, ""), scale, picture)
		for _, layout := range []string{
			"-optimise", "-grayscale", "-sample 1x1", "-sample 2x1", "-sample 1x2", "-sample 4x1", "-restart 3B",
		} {
			for _, options := range []string{layout, layout + " -progressive"} {
				t.Run(options, func(t *testing.T) {
					got := checkMeans(t, cjpeg(t, picture, options), scale, picture)
					for y := range want.Rect.Dy() {
						row := func(of *image.Gray) []byte { return of.Pix[y*of.Stride:][:of.Rect.Dx()] }
						if !bytes.Equal(row(got), row(want)) {
							t.Fatalf("row %d at %d/8 is %v, want %v", y, scale, row(got), row(want))
						}
					}
				})
			}
		}
	}
	for _, options := range []string{"-rgb", "-arithmetic", "-sample 1x1,2x2,2x2"} {
		if _, err := smalljpeg.Decode(cjpeg(t, picture, options), smalljpeg.Half, maxPixels); err == nil {
			t.Errorf("Decode accepts the output of cjpeg %s, want a refusal", options)
		}
	}
}

// progressive returns a grey file of two blocks, with a scan of each kind and so many more refinements.
func progressive(refinements int) []byte {
	scan := func(band, data string) string { return "\xff\xda\x00\x08\x01\x01\x00" + band + data }
	twoCodes := "\x01\x01" + strings.Repeat("\x00", 14) + "\x00\x01"
	return []byte("\xff\xd8\xff\xdb\x00\x43\x00" + strings.Repeat("\x10", 64) +
		"\xff\xc2\x00\x0b\x08\x00\x08\x00\x10\x01\x01\x11\x00" +
		"\xff\xc4\x00\x28\x00" + twoCodes + "\x10" + twoCodes +
		scan("\x00\x00\x01", "\xa0") + scan("\x01\x3f\x01", "\xa0") + scan("\x00\x00\x10", "\x80") +
		strings.Repeat(scan("\x01\x3f\x10", "\x40"), 1+refinements) + "\xff\xd9")
}

func TestLimits(t *testing.T) {
	_, sequential := sample(t, 40, 24)
	for _, file := range [][]byte{sequential, progressive(0)} {
		for length := range len(file) + 1 {
			if _, err := smalljpeg.Decode(file[:length], smalljpeg.Half, maxPixels); (err == nil) != (length == len(file)) {
				t.Fatalf("Decode of %d of %d bytes: %v, want only the whole file to pass", length, len(file), err)
			}
		}
	}
	if _, err := smalljpeg.Decode(sequential, smalljpeg.Half, 40*24-1); err == nil {
		t.Error("Decode accepts more than maxPixels, want a refusal")
	}
	if _, err := smalljpeg.Decode(progressive(100), smalljpeg.Half, maxPixels); err == nil {
		t.Error("Decode accepts over 100 scans, want a refusal")
	}
}

func FuzzDecode(f *testing.F) {
	_, sequential := sample(f, 20, 12)
	f.Add(sequential)
	f.Add(progressive(1))
	f.Fuzz(func(t *testing.T, file []byte) {
		for _, scale := range scales {
			got, err := smalljpeg.Decode(file, scale, maxPixels)
			if err != nil {
				continue
			}
			size, err := jpeg.DecodeConfig(bytes.NewReader(file))
			if want := image.Pt(size.Width, size.Height).Mul(int(scale)).Div(8); err == nil && got.Rect.Max != want {
				t.Errorf("Decode at %d/8 gives the size %v, want %v", scale, got.Rect.Max, want)
			}
		}
	})
}
