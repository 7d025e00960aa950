package extent_test

import (
	"bytes"
	"encoding/json"
	"image"
	"image/color/palette"
	"image/gif"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"

	"mirnode/internal/media/extent"
	"mirnode/internal/testkit/proctest"
	"mirnode/internal/testkit/testtier"
)

func TestFilesOfOtherPrograms(t *testing.T) {
	testtier.Program(t, "heif-enc")
	script, err := os.ReadFile("testdata/files.py")
	if err != nil {
		t.Fatal(err)
	}
	draw := exec.CommandContext(t.Context(), "/usr/bin/python3", "-", "1")
	draw.Stdin = bytes.NewReader(script)
	draw.Dir = t.TempDir()
	if out, err := draw.CombinedOutput(); err != nil {
		t.Fatalf("drawing the files failed: %v\n%s", err, out)
	}
	wanted := map[string]extent.Extent{filepath.Join(draw.Dir, "pdf-signed.pdf"): extent.FirstPage}
	for kind, want := range map[string]extent.Extent{
		"gif": extent.FirstFrame, "png": extent.FirstFrame, "webp": extent.FirstFrame,
		"tiff": extent.OnePicture, "heic": extent.OnePicture, "avif": extent.OnePicture,
	} {
		wanted[filepath.Join(draw.Dir, kind+"-single."+kind)] = extent.Whole
		wanted[filepath.Join(draw.Dir, kind+"-signed."+kind)] = want
	}

	args := slices.AppendSeq([]string{"testdata/extents.mjs"}, maps.Keys(wanted))
	out, err := proctest.NodeJS(t.Context(), t, args...).CombinedOutput()
	var inJavaScript map[string]extent.Extent
	if err != nil || json.Unmarshal(out, &inJavaScript) != nil {
		t.Fatalf("the script failed: %v\n%s", err, out)
	}
	for path, want := range wanted {
		content, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		if got := extent.Of(bytes.NewReader(content)); got != want || inJavaScript[path] != want {
			t.Errorf("%s has the extent %q in Go and %q in JavaScript, want %q", path, got, inJavaScript[path], want)
		}
	}
}

// FuzzOf checks that no file makes Of panic, and that it counts a GIF's frames as Go's decoder does.
func FuzzOf(f *testing.F) {
	var animation gif.GIF
	for range 2 {
		animation.Image = append(animation.Image, image.NewPaletted(image.Rect(0, 0, 2, 2), palette.Plan9[:2]))
		animation.Delay = append(animation.Delay, 1)
		var file bytes.Buffer
		if err := gif.EncodeAll(&file, &animation); err != nil {
			f.Fatal(err)
		}
		f.Add(file.Bytes())
	}
	for _, start := range []string{
		"", "\x89PNG", "II*\x00\x08", "RIFF....WEBPVP8X",
		"\x00\x00\x00\x08ftyp\x00\x00\x00\x40meta\x00\x00\x00\x00\x00\x00\x00\x20iref",
	} {
		f.Add([]byte(start))
	}
	f.Fuzz(func(t *testing.T, file []byte) {
		got := extent.Of(bytes.NewReader(file))
		if size, err := gif.DecodeConfig(bytes.NewReader(file)); err != nil || size.Width*size.Height > 1<<16 {
			return
		}
		decoded, err := gif.DecodeAll(bytes.NewReader(file))
		if err == nil && len(decoded.Image) > 1 && !got.OnePart() {
			t.Errorf("a GIF with %d frames has the extent %q, want %q", len(decoded.Image), got, extent.FirstFrame)
		}
	})
}
