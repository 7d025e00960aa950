package media_test

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"mirnode/internal/media"
	"mirnode/internal/testkit/testtier"
	"mirnode/iscc"
)

// deviceFile is a file that has the code of its original, or else is refused with these words.
type deviceFile struct{ name, mediaType, refusal string }

func checkDeviceFiles(t *testing.T, original iscc.Code, files []deviceFile) {
	t.Helper()
	for _, f := range files {
		got, err := media.Code(t.Context(), f.name, f.mediaType)
		switch {
		case f.refusal == "" && (err != nil || !got.Similar(original)):
			t.Errorf("%s: %d bits differ, %v", f.name, got.Distance(original), err)
		case f.refusal != "" && (err == nil || !strings.Contains(err.Error(), f.refusal)):
			t.Errorf("%s: got %v, want a refusal that says %q", f.name, err, f.refusal)
		}
	}
}

func codeOf(t *testing.T, name, mediaType string) iscc.Code {
	t.Helper()
	code, err := media.Code(t.Context(), name, mediaType)
	if err != nil {
		t.Fatal(err)
	}
	return code
}

// join writes the files one after the other into a new file, and keeps so many percent of it.
func join(t *testing.T, to string, percent int, from ...string) {
	t.Helper()
	var all []byte
	for _, name := range from {
		part, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, part...)
	}
	if err := os.WriteFile(to, all[:len(all)*percent/100], 0o600); err != nil {
		t.Fatal(err)
	}
}

// withUnknownCodec writes a complete HEIC file that no version of libheif can decode.
func withUnknownCodec(t *testing.T, to, from string) {
	t.Helper()
	data, err := os.ReadFile(from)
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(to, bytes.ReplaceAll(data, []byte("hvc1"), []byte("hvc9")), 0o600); err != nil {
		t.Fatal(err)
	}
}

// makeLastPrimary makes the last visible item of a HEIC file its primary picture.
func makeLastPrimary(t *testing.T, path string) {
	t.Helper()
	data, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	const idAt = 8 // after a box's name, version and flags
	last := bytes.LastIndex(data, []byte("infe\x02\x00\x00\x00"))
	copy(data[bytes.Index(data, []byte("pitm"))+idAt:], data[last+idAt:][:2])
	if err := os.WriteFile(path, data, 0o600); err != nil {
		t.Fatal(err)
	}
}

func TestPicturesAsDevicesWriteThem(t *testing.T) {
	testtier.Long(t)
	script, _ := filepath.Abs("testdata/devices.py")
	photo := run(t, "go", "list", "-m", "-f", "{{.Dir}}", "golang.org/x/image") + "/testdata/yellow_rose.png"
	t.Chdir(t.TempDir())
	run(t, "/usr/bin/python3", script, photo)
	run(t, "heif-enc", "-p", "preset=ultrafast", "-o", "-phone.heic", "upright.png")
	run(t, "heif-enc", "-p", "preset=ultrafast", "-o", "burst.heic", "upright.png", "turned.png")
	run(t, "heif-enc", "-p", "preset=ultrafast", "-o", "second.heic", "turned.png", "upright.png")
	makeLastPrimary(t, "second.heic")
	run(t, "heif-enc", "--avif", "-p", "speed=9", "-o", "web.avif", "upright.png")
	run(t, "cjpeg", "-progressive", "-restart", "1", "-outfile", "restarts %d.jpg", "upright.ppm")
	join(t, "cut.jpg", 60, "restarts %d.jpg")
	join(t, "cut.heic", 60, "-phone.heic")
	join(t, "cut.webp", 30, "moving.webp")
	join(t, "cut.png", 60, "upright.png")
	join(t, "DSC_0001.NEF", 100, "jpeg.tif") // like many RAW files, it is a TIFF with JPEG compression
	withUnknownCodec(t, "future.heic", "-phone.heic")
	original := codeOf(t, "upright.png", "image/png")

	checkDeviceFiles(t, original, []deviceFile{
		{"-phone.heic", "image/heic", ""},
		{"burst.heic", "image/heic", ""},
		{"second.heic", "image/heic", ""},
		{"web.avif", "image/avif", ""},
		{"restarts %d.jpg", "image/jpeg", ""},
		{"cmyk.tif", "image/tiff", ""},
		{"planar.tif", "image/tiff", ""},
		{"turned.webp", "image/webp", ""},
		{"prefixed.webp", "image/webp", ""},
		{"moving.webp", "image/webp", ""},
		{"sticker.webp", "image/webp", ""},
		{"lossless-sticker.webp", "image/webp", ""},
		{"jpeg.tif", "image/tiff", ""},
		{"scan.tif", "image/tiff", ""},
		{"tiled-planar.tif", "image/tiff", "mir cannot read this kind of TIFF picture"},
		{"jpeg-cmyk.tif", "image/tiff", "mir cannot read this kind of TIFF picture"},
		{"cut.webp", "image/webp", "this WebP picture is cut off"},
		{"cut.jpg", "image/jpeg", "this JPEG picture is cut off"},
		{"cut.heic", "image/heic", "this HEIC picture is cut off"},
		{"future.heic", "image/heic", "need libheif 1.18 or later"},
		{"DSC_0001.NEF", "image/tiff", "it is a camera's RAW file"},
		{"cut.png", "image/png", "this PNG picture is cut off"},
		{"upright.ppm", "image/x-portable-pixmap", "its format is not JPEG"},
	})

	t.Setenv("PATH", "")
	checkDeviceFiles(t, original, []deviceFile{
		{"-phone.heic", "image/heic", "this HEIC picture needs libheif"},
		{"web.avif", "image/avif", "this AVIF picture needs libheif"},
		{"cmyk.tif", "image/tiff", "this TIFF picture needs the program ffmpeg"},
	})
}

func TestVideosAsDevicesWriteThem(t *testing.T) {
	testtier.Long(t)
	t.Chdir(t.TempDir())
	ffmpeg := func(arguments string) { run(t, "ffmpeg", strings.Fields(arguments)...) }
	ffmpeg("-f lavfi -i testsrc2=d=3:r=25:s=160x120 -f lavfi -i mandelbrot=r=25:s=160x120,trim=duration=3 " +
		"-filter_complex concat -pix_fmt yuv420p clip.mp4")
	ffmpeg("-i clip.mp4 -c copy clip.mkv -c:v mpeg2video -q 3 clip.mxf -c:v libvpx -deadline realtime clip.webm")
	ffmpeg("-i clip.mp4 -t 3 first.ts -ss 3 second.ts -ss 3 -s 320x240 larger.ts")
	join(t, "joined.ts", 100, "first.ts", "second.ts")
	join(t, "grows.ts", 100, "first.ts", "larger.ts")
	ffmpeg("-i grows.ts -c copy grows.mp4")
	for _, name := range []string{"clip.mkv", "clip.webm", "clip.mxf"} {
		join(t, "cut-"+name, 60, name)
	}

	checkDeviceFiles(t, codeOf(t, "clip.mp4", "video/mp4"), []deviceFile{
		{"clip.webm", "video/webm", ""},
		{"clip.mxf", "application/mxf", ""},
		{"joined.ts", "video/mp2t", ""},
		{"grows.mp4", "video/mp4", ""},
		{"cut-clip.mkv", "video/x-matroska", "If it is cut off, get it again"},
		{"cut-clip.webm", "video/webm", "If it is cut off, get it again"},
		{"cut-clip.mxf", "application/mxf", "If it is cut off, get it again"},
	})
}
