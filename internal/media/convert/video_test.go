package convert_test

import (
	"bytes"
	"image"
	"math"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"mirnode/internal/media/convert"
	"mirnode/internal/testkit/testtier"
)

// Both passes must agree about the time, or an honest copy would be compared at the wrong frames.
func TestAroundReadsTheFramesThatScanHasTimed(t *testing.T) {
	ffmpeg := testtier.Program(t, "ffmpeg")
	t.Parallel()
	// The picture brightens by ten levels in each second, and its pixels are twice as wide as high.
	const clock = "-f lavfi -i color=s=32x32:r=10:d=20,geq=lum=16+N*219/255:cb=128:cr=128,setsar=2"
	for _, c := range []struct {
		name, args string
		tracks     int
	}{
		{"plain.mp4", clock, 1},
		{"late-pictures.mkv", "-f lavfi -i sine=d=1 -itsoffset 1.5 " + clock, 1},
		{"stream.ts", clock, 1},
		{"two-tracks.mp4", clock + " -map 0 -map 0", 2},
	} {
		path := filepath.Join(t.TempDir(), c.name)
		args := append(strings.Fields(c.args), "-c:v", "libx264", "-qp", "1", "-g", "30", path)
		if output, err := exec.CommandContext(t.Context(), ffmpeg, args...).CombinedOutput(); err != nil {
			t.Fatalf("ffmpeg: %v: %s", err, output)
		}
		video, count := convert.Open(t.Context(), path), 0
		scanned, err := video.Scan(t.Context(),
			convert.Pass{PerSecond: 1, Side: 8, Take: func(*image.Gray) { count++ }})
		if err != nil || scanned.Aspect != 2 || count != 20 {
			t.Fatalf("%s: Scan gave %d frames with the aspect %g, and %v; want 20 with 2",
				c.name, count, scanned.Aspect, err)
		}
		distinct := map[*image.Gray]bool{}
		moments := []float64{0.1, 8, 10, 17}
		err = video.Around(t.Context(), moments, 0.2, image.Pt(32, 32), func(at float64, frame *image.Gray) {
			distinct[frame] = true
			if shown := float64(frame.Pix[0]) / 10; math.Abs(shown-at) > 0.3 || frame.Rect.Max != image.Pt(32, 16) {
				t.Errorf("%s: got second %g at the size %v, want second %.2f at (32,16)",
					c.name, shown, frame.Rect.Max, at)
			}
		})
		if err != nil || len(distinct) < 15 || len(distinct) > 20 {
			t.Errorf("%s: Around gave %d distinct frames and %v, want four or five for each moment",
				c.name, len(distinct), err)
		}
		for _, limit := range []int{19, 25} {
			if got := video.LastsBeyond(t.Context(), limit); got != (limit < 20) || len(video.Pictures) != c.tracks {
				t.Errorf("%s: LastsBeyond(%d) = %t with %d tracks, want 20 seconds and %d tracks",
					c.name, limit, got, len(video.Pictures), c.tracks)
			}
		}
	}
}

func TestSoundDelayIsWhatAPlayerShows(t *testing.T) {
	ffmpeg := testtier.Program(t, "ffmpeg")
	t.Parallel()
	const pictures, sound = " -f lavfi -i color=s=32x32:d=3", " -f lavfi -i sine=d=3"
	dir := t.TempDir()
	for _, c := range []struct {
		name, args string
		want       float64
	}{
		{"plain.mp4", pictures + sound, 0},
		{"cut.mp4", "-ss 1.5 -i plain.mp4 -c copy", 0},
		{"late.mp4", pictures + " -itsoffset 1.5" + sound, 1.5},
		{"late.ts", "-i late.mp4 -c copy", 1.5},
		{"early.mkv", sound + " -itsoffset 1.5" + pictures, -1.5},
	} {
		write := exec.CommandContext(t.Context(), ffmpeg, append(strings.Fields(c.args), c.name)...)
		write.Dir = dir
		if output, err := write.CombinedOutput(); err != nil {
			t.Fatalf("ffmpeg: %v: %s", err, output)
		}
		video := convert.Open(t.Context(), filepath.Join(dir, c.name))
		got, err := video.SoundDelay(t.Context(), video.Sounds[0])
		if err != nil || math.Abs(got-c.want) > 0.1 {
			t.Errorf("SoundDelay(%s) = %g, %v; want %g", c.name, got, err, c.want)
		}
	}
}

func TestSoundFillsGapsAndDropsNothing(t *testing.T) {
	ffmpeg := testtier.Program(t, "ffmpeg")
	t.Parallel()
	const rate = 8000
	for times, want := range map[string]float64{
		"PTS+5/TB":                   3,
		"PTS+gt(T,1)*0.8/TB":         3.8,
		"PTS+gt(T,1)*3000/TB":        63,
		"PTS+floor(T*2)*0.04/TB":     3.2, // as silence suppression leaves them
		"PTS+mod(N/1024,2)*0.012/TB": 3,   // uneven packets
		"PTS/2":                      3,
	} {
		path := filepath.Join(t.TempDir(), "sound.mkv")
		write := exec.CommandContext(t.Context(), ffmpeg,
			"-f", "lavfi", "-i", "sine=d=3", "-af", "asetpts='"+times+"'", "-c:a", "pcm_s16le", path)
		if output, err := write.CombinedOutput(); err != nil {
			t.Fatalf("ffmpeg: %v: %s", err, output)
		}
		var samples bytes.Buffer
		_, err := convert.Open(t.Context(), path).Sound(t.Context(), rate, &samples)
		if got := float64(samples.Len()) / 2 / rate; err != nil || math.Abs(got-want) > 0.01 {
			t.Errorf("with the times %s, Sound gave %g seconds and %v, want %g", times, got, err, want)
		}
	}
}
