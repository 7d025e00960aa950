package scan_test

import (
	"bytes"
	"image"
	"image/draw"
	"image/jpeg"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"testing"

	scale "golang.org/x/image/draw"

	"mirnode/internal/media"
	"mirnode/internal/media/detail"
	"mirnode/internal/media/likeness/scan"
	"mirnode/internal/media/picture"
	"mirnode/iscc"
)

// turnedRight is an EXIF segment with the orientation 6.
const turnedRight = "\xff\xe1\x00\x22Exif\x00\x00MM\x00*\x00\x00\x00\x08\x00\x01" +
	"\x01\x12\x00\x03\x00\x00\x00\x01\x00\x06\x00\x00\x00\x00\x00\x00"

func clouds(width, height int) *image.Gray {
	seed := image.NewGray(image.Rect(0, 0, 24, 24))
	rand.NewChaCha8([32]byte{}).Read(seed.Pix)
	large := image.NewRGBA(image.Rect(0, 0, width, height))
	scale.ApproxBiLinear.Scale(large, large.Rect, seed, seed.Rect, draw.Src, nil)
	grey := image.NewGray(large.Rect)
	for i := range grey.Pix {
		grey.Pix[i] = large.Pix[4*i]
	}
	return grey
}

func writeJPEG(t *testing.T, picture image.Image, exif string) string {
	t.Helper()
	var file bytes.Buffer
	if err := jpeg.Encode(&file, picture, &jpeg.Options{Quality: 100}); err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(t.TempDir(), "picture.jpg")
	if err := os.WriteFile(path, slices.Insert(file.Bytes(), 2, []byte(exif)...), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// Earlier releases published the codes of every pixel, and those must still match.
func TestReducedPicturesMatchTheExactCodes(t *testing.T) {
	photo := clouds(1403, 1285)
	// The standard crops this sky only down to a faint star, which reducing hides.
	night := clouds(1403, 1285)
	copy(night.Pix, bytes.Repeat([]byte{9}, 400*night.Stride))
	copy(night.Pix[50*night.Stride+600:], []byte{11, 7, 11, 7})
	for name, c := range map[string]struct {
		path string
		size image.Point
	}{
		"upright":     {writeJPEG(t, photo, ""), image.Pt(701, 642)},
		"on its side": {writeJPEG(t, photo, turnedRight), image.Pt(642, 701)},
		"night sky":   {writeJPEG(t, night, ""), image.Pt(701, 642)},
	} {
		t.Run(name, func(t *testing.T) {
			exact, published := exactCodes(t, c.path)
			file := scan.NewFile(c.path, "image/jpeg")
			if got, err := file.Code(t.Context()); err != nil || got.Distance(exact) > 6 {
				t.Errorf("Code is %d bits from the exact code (%v), want at most 6", got.Distance(exact), err)
			}
			os.Remove(c.path) // it must not be decoded again
			picture, err := file.Picture(t.Context())
			if err != nil {
				t.Fatalf("Picture after Code: %v", err)
			}
			if picture.Rect.Max != c.size {
				t.Errorf("Picture has the size %v, want %v", picture.Rect.Max, c.size)
			}
			if got := published.Compare(picture); got.Outcome != detail.NoDifference {
				t.Errorf("Compare with the full picture's detail code = %+v, want no difference", got)
			}
		})
	}
}

func exactCodes(t *testing.T, path string) (iscc.Code, *detail.Code) {
	t.Helper()
	own, err := media.Code(t.Context(), path, "image/jpeg")
	if err != nil {
		t.Fatal(err)
	}
	decoded, _ := picture.Read(t.Context(), path)
	full := decoded.Whole
	data, _ := detail.Encode(full)
	code, err := detail.Parse(data)
	if err != nil {
		t.Fatal(err)
	}
	return own, code
}
