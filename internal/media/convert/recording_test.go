package convert_test

import (
	"bytes"
	"image"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"mirnode/internal/media/convert"
	"mirnode/internal/testkit/proctest"
	"mirnode/internal/testkit/testtier"
)

const (
	movingPictures = " -f lavfi -i testsrc2=s=64x64:r=10:d=8"
	tone           = " -f lavfi -i sine=d=8:r=8000"
	shortTone      = " -f lavfi -i sine=d=4:r=8000"
)

// made has ffmpeg write a file, and then changes its bytes if change is not nil.
func made(t *testing.T, name, args string, change func([]byte) []byte) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), name)
	write := exec.CommandContext(t.Context(), testtier.Program(t, "ffmpeg"), append(strings.Fields(args), path)...)
	if output, err := write.CombinedOutput(); err != nil {
		t.Fatalf("ffmpeg %s: %v: %s", args, err, output)
	}
	if change != nil {
		rewrite(t, path, change)
	}
	return path
}

func rewrite(t *testing.T, path string, change func([]byte) []byte) {
	t.Helper()
	content, err := os.ReadFile(path)
	if err == nil {
		err = os.WriteFile(path, change(content), 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
}

func firstHalf(file []byte) []byte { return file[:len(file)*6/10] }

// zeroed returns a change that clears the bytes between two percentages of a file.
func zeroed(from, to int) func([]byte) []byte {
	return func(file []byte) []byte {
		clear(file[len(file)*from/100 : len(file)*to/100])
		return file
	}
}

func TestAVideoIsCompleteIfItsPicturesReachItsEnd(t *testing.T) {
	t.Parallel()
	const indexFirst = " -g 10 -movflags faststart"
	for _, c := range []struct {
		name, args string
		change     func([]byte) []byte
		complete   bool
	}{
		{"damaged-frame.mp4", movingPictures + indexFirst, zeroed(50, 52), true},
		{"longer-sound.mp4", movingPictures + " -f lavfi -i sine=d=20", nil, true},
		{"late-start.mkv", movingPictures + " -output_ts_offset 100", nil, true},
		{"no-stated-length.mkv", movingPictures + " -live 1", nil, true},
		{"excerpt.ts", movingPictures + " -c:v libx264 -g 10", firstHalf, true},
		{"cut-off.mp4", movingPictures + tone + indexFirst, firstHalf, false},
		{"cut-off.mkv", movingPictures, firstHalf, false},
		{"unfinished-download.mp4", movingPictures + indexFirst, zeroed(60, 100), false},
	} {
		video := convert.Open(t.Context(), made(t, c.name, c.args, c.change))
		_, err := video.Scan(t.Context(), convert.Pass{Signature: true})
		if c.complete != (err == nil) || (err != nil && !strings.Contains(err.Error(), "If it is cut off")) {
			t.Errorf("Scan(%s) = %v, want it to be complete: %t", c.name, err, c.complete)
		}
	}
}

func TestTheSoundIsWhatAPlayerWouldPlay(t *testing.T) {
	t.Parallel()
	spatial := func(file []byte) []byte { // the first sound track gets a codec that ffmpeg cannot decode
		at := bytes.LastIndex(file, []byte("sowt"))
		return append(append(bytes.Clone(file[:at]), "apac"...), file[at+4:]...)
	}
	for _, c := range []struct {
		name, args string
		change     func([]byte) []byte
		track      int
		complete   bool
	}{
		{"first.mp4", twoSounds, nil, 0, true},
		{"default-second.mp4", twoSounds + " -disposition:a:0 0 -disposition:a:1 default", nil, 1, true},
		{"spatial-first.mov", twoSounds + " -c:a:0 pcm_s16le", spatial, 1, true},
		{"cover.mp3", tone + " -f lavfi -i color=s=16x16:d=0.04 -map 0 -map 1 -c:v mjpeg", nil, 0, true},
		{"cut-off.m4a", tone + " -movflags faststart", firstHalf, 0, true},
		{"unfinished-download.m4a", tone + " -movflags faststart", zeroed(60, 100), 0, false},
	} {
		recording := convert.Open(t.Context(), made(t, c.name, c.args, c.change))
		heard, err := recording.Sound(t.Context(), 8000, new(bytes.Buffer))
		hasPictures := strings.Contains(c.args, movingPictures)
		if err != nil || heard.Track.Index != c.track || heard.Complete != c.complete || (recording.Pictures != nil) != hasPictures {
			t.Errorf("Sound(%s) = %+v, %v with the pictures %v; want track %d, and complete: %t",
				c.name, heard, err, recording.Pictures, c.track, c.complete)
		}
	}
}

func TestABuildWithoutTheSignatureStillReadsVideos(t *testing.T) {
	path := made(t, "plain.mp4", movingPictures, nil)
	t.Setenv("PATH", proctest.FFmpegWithoutSignature(t)+":"+os.Getenv("PATH"))
	frames := 0
	pass := convert.Pass{Signature: true, PerSecond: 1, Side: 8, Take: func(*image.Gray) { frames++ }}
	if scanned, err := convert.Open(t.Context(), path).Scan(t.Context(), pass); err != nil || frames != 8 || scanned.Signature != nil {
		t.Errorf("Scan gave %d frames, %d bytes of a signature and %v; want only 8 frames", frames, len(scanned.Signature), err)
	}
}
