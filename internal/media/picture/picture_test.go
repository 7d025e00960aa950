package picture_test

import (
	"bytes"
	"encoding/binary"
	"image"
	"image/jpeg"
	"image/png"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"mirnode/internal/media/picture"
)

func stripes(width, height int) *image.Gray {
	drawn := image.NewGray(image.Rect(0, 0, width, height))
	for i := range drawn.Pix {
		drawn.Pix[i] = byte(i%width + 3*(i/width))
	}
	return drawn
}

func asJPEG(drawn image.Image) string {
	var file strings.Builder
	jpeg.Encode(&file, drawn, nil)
	return file.String()
}

func asPNG(drawn image.Image) string {
	var file strings.Builder
	png.Encode(&file, drawn)
	return file.String()
}

// progressive returns a grey JPEG of two blocks without its end marker, and with up to four of its scans.
func progressive(scans int) string {
	const startOfScan = "\xff\xda\x00\x08\x01\x01\x00"
	all := []string{"\x00\x00\x01\xa0", "\x01\x3f\x01\xa0", "\x00\x00\x10\x80", "\x01\x3f\x10\x40"}
	twoCodes := "\x01\x01" + strings.Repeat("\x00", 14) + "\x00\x01"
	return "\xff\xd8\xff\xdb\x00\x43\x00" + strings.Repeat("\x10", 64) +
		"\xff\xc2\x00\x0b\x08\x00\x08\x00\x10\x01\x01\x11\x00" +
		"\xff\xc4\x00\x28\x00" + twoCodes + "\x10" + twoCodes + startOfScan + strings.Join(all[:scans], startOfScan)
}

// tiledTIFF returns a grey, big-endian TIFF that is 16 pixels high and has two JPEG tiles of 16 by 16.
func tiledTIFF(width int, left, right string) string {
	tags := [][]int{
		{256, width}, {257, 16}, {259, 7}, {262, 1}, {322, 16}, {323, 16},
		{324, 8, 8 + len(left)}, {325, len(left), len(right)},
	}
	file := binary.BigEndian.AppendUint32([]byte("MM\x00*"), uint32(8+len(left+right)))
	file = binary.BigEndian.AppendUint16(append(file, left+right...), uint16(len(tags)))
	for _, tag := range tags {
		const short = 3
		for _, field := range slices.Concat([]int{tag[0], short, 0, len(tag) - 1}, tag[1:], []int{0})[:6] {
			file = binary.BigEndian.AppendUint16(file, uint16(field))
		}
	}
	return string(file) + "\x00\x00\x00\x00"
}

func read(t *testing.T, content string) (*image.Gray, error) {
	t.Helper()
	path := filepath.Join(t.TempDir(), "picture")
	if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
	decoded, err := picture.ReadReduced(t.Context(), path)
	return decoded.Whole, err
}

func TestAPictureNeedsNoEndMarker(t *testing.T) {
	for name, c := range map[string]struct {
		file     string
		endBytes int
	}{
		"a JPEG":             {asJPEG(stripes(90, 70)), 2},
		"a large JPEG":       {asJPEG(stripes(1290, 1280)), 2},
		"a progressive JPEG": {progressive(4) + "\xff\xd9", 2},
		"a PNG":              {asPNG(stripes(90, 70)), 12},
	} {
		want, err := read(t, c.file)
		if err != nil {
			t.Fatalf("reading %s: %v", name, err)
		}
		for _, trailer := range []string{"", "\x00\x00\x01\x02Panorama_Shot_Info\x00SEFT", "\x00video\xff\xc4\x7f\xff\xd8\xff"} {
			got, err := read(t, c.file[:len(c.file)-c.endBytes]+trailer)
			if err != nil || !bytes.Equal(got.Pix, want.Pix) {
				t.Errorf("%s that ends with %q gives other pixels (%v), want the same", name, trailer, err)
			}
		}
	}
}

func TestMissingPixelsAreNoticed(t *testing.T) {
	t.Setenv("PATH", "") // no other program gets a try
	small, large, lossless := asJPEG(stripes(90, 70)), asJPEG(stripes(1290, 1280)), asPNG(stripes(90, 70))
	tile := asJPEG(stripes(16, 16))
	for name, file := range map[string]string{
		"a JPEG without its last blocks":           small[:len(small)-20],
		"a large JPEG without its last blocks":     large[:len(large)-20],
		"a download that is filled with zeros":     small[:len(small)-20] + strings.Repeat("\x00", 9000),
		"a progressive JPEG without its last scan": progressive(3),
		"a PNG without its last rows":              lossless[:len(lossless)-30],
		"a TIFF without its last tile":             tiledTIFF(40, tile, tile),
		"a TIFF with a tile that is too small":     tiledTIFF(30, tile, asJPEG(stripes(8, 8))),
	} {
		if _, err := read(t, file); err == nil {
			t.Errorf("%s was read, want a refusal", name)
		}
	}
}

func TestTheTilesOfATIFFAreJoined(t *testing.T) {
	want := stripes(32, 16)
	left, right := want.SubImage(image.Rect(0, 0, 16, 16)), want.SubImage(image.Rect(16, 0, 32, 16))
	got, err := read(t, tiledTIFF(30, asJPEG(left), asJPEG(right)))
	if err != nil {
		t.Fatal(err)
	}
	for x := range 30 {
		if difference := int(got.GrayAt(x, 9).Y) - int(want.GrayAt(x, 9).Y); max(difference, -difference) > 3 {
			t.Errorf("column %d has the value %v, want %v within 3", x, got.GrayAt(x, 9), want.GrayAt(x, 9))
		}
	}
}

func FuzzDecode(f *testing.F) {
	const animation = "RIFF\x44\x00\x00\x00WEBPVP8X\x0a\x00\x00\x00\x12\x00\x00\x00\x03\x00\x00\x03\x00\x00" +
		"ANMF\x26\x00\x00\x00\x01\x00\x00\x01\x00\x00\x00\x00\x00\x00\x00\x00\x64\x00\x00\x00" +
		"VP8L\x0d\x00\x00\x00\x2f\x00\x00\x00\x10\x07\x10\x11\x11\x88\x88\xfe\x07\x00"
	tile := asJPEG(stripes(16, 16))
	for _, seed := range []string{tile, progressive(4), asPNG(stripes(4, 4)), tiledTIFF(30, tile, tile), animation} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, file string) {
		got, err := picture.Decode(strings.NewReader(file))
		if err == nil && !got.Cropped.Rect.In(got.Whole.Rect) {
			t.Errorf("the cropped picture has the size %v, want at most %v", got.Cropped.Rect, got.Whole.Rect)
		}
	})
}
