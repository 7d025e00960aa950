package media_test

import (
	"encoding/hex"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"mirnode/internal/media"
	"mirnode/internal/testkit/testtier"
	"mirnode/iscc"
)

func run(t *testing.T, program string, args ...string) string {
	t.Helper()
	out, err := exec.CommandContext(t.Context(), testtier.Program(t, program), args...).Output()
	if err != nil {
		t.Fatal(program, err, "(`make deps` installs what is missing)")
	}
	return strings.TrimSpace(string(out))
}

// The standard's reference normalises pictures with Pillow. The photograph is one of x/image's.
func TestPicturesAsPillowSeesThem(t *testing.T) {
	script, _ := filepath.Abs("testdata/pictures.py")
	photo := run(t, "go", "list", "-m", "-f", "{{.Dir}}", "golang.org/x/image") + "/testdata/yellow_rose.png"
	t.Chdir(t.TempDir())
	for line := range strings.SplitSeq(run(t, "/usr/bin/python3", script, photo), "\n") {
		name, digits, _ := strings.Cut(line, " ")
		grey, _ := hex.DecodeString(digits)
		got, err := media.Code(t.Context(), name, "image/*")
		lossy := map[string]int{".jpg": 8, ".webp": 8}[filepath.Ext(name)]
		if distance := got.Distance(iscc.OfPixels([1024]byte(grey))); err != nil || distance > lossy {
			t.Errorf("%s: %d bits differ, %v", name, distance, err)
		}
	}
}

func TestVideo(t *testing.T) {
	t.Chdir(t.TempDir())
	const name = "-a: b.mp4"
	run(t, "ffmpeg", "-f", "lavfi", "-i", "testsrc2=d=10:r=10:s=160x120", "-movflags", "faststart", "file:"+name)
	run(t, "ffmpeg", "-i", "file:"+name, "-vf", "fps=5,signature=format=xml:filename=xml", "-f", "null", "-")
	var frames []iscc.Frame
	for i, found := range regexp.MustCompile(`<FrameSignature>([^<]*)`).FindAllStringSubmatch(run(t, "cat", "xml"), -1) {
		frames = append(frames, iscc.Frame{})
		for j, value := range strings.Fields(found[1]) {
			frames[i][j] = uint16(value[0] - '0')
		}
	}
	if got, err := media.Code(t.Context(), name, "video/mp4"); err != nil || got != iscc.OfFrames(frames) {
		t.Error(got, err)
	}
	whole, _ := os.ReadFile(name)
	os.WriteFile("other.mp4", whole, 0o600)
	for _, c := range [][3]string{
		{"video/mp4", string(whole[:len(whole)/2]), "as a complete video"},
		{"video/mp4", "ffconcat version 1.0\nfile other.mp4\n", "as a complete video"},
		{"image/gif", "GIF89a\xff\xff\xff\xff\x00\x00\x00", "65535 by 65535 pixels"},
		{"image/png", run(t, "ffmpeg", "-f", "lavfi", "-i", "color=red", "-frames", "1", "-f", "apng", "-"), "too little detail"},
		{"text/plain", "x", "only pictures"},
	} {
		os.WriteFile("bad", []byte(c[1]), 0o600)
		if _, err := media.Code(t.Context(), "bad", c[0]); err == nil || !strings.Contains(err.Error(), c[2]) {
			t.Errorf("Code() should fail with %q, but gives %v", c[2], err)
		}
	}
	t.Setenv("PATH", "")
	if _, err := media.Code(t.Context(), name, "video/mp4"); err == nil || !strings.Contains(err.Error(), "not installed") {
		t.Error(err)
	}
}

func FuzzReadSignature(f *testing.F) {
	f.Add([]byte(strings.Repeat("\x00", 20) + "\x80" + strings.Repeat("\x00", 100)))
	f.Fuzz(func(t *testing.T, b []byte) {
		if frames, err := media.ReadSignature(b); (err == nil) != (len(frames) > 0) || len(frames) > len(b)/86 {
			t.Error(len(frames), err)
		}
	})
}
