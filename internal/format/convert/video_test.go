package convert_test

import (
	"image"
	"math"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"mirnode/internal/format/convert"
	"mirnode/internal/testkit/testtier"
)

// Both passes must agree about the time, or an honest copy would be compared at the wrong frames.
func TestAroundReadsTheFramesThatScanHasTimed(t *testing.T) {
	ffmpeg := testtier.Program(t, "ffmpeg")
	t.Parallel()
	// The picture brightens by ten levels in each second, and its pixels are twice as wide as high.
	const clock = "-f lavfi -i color=s=32x32:r=10:d=20,geq=lum=16+N*219/255:cb=128:cr=128,setsar=2"
	for _, c := range []struct {
		name, mediaType, args string
		oneTrack              bool
	}{
		{"plain.mp4", "video/mp4", clock, true},
		{"late-pictures.mkv", "video/x-matroska", "-f lavfi -i sine=d=1 -itsoffset 1.5 " + clock, true},
		{"stream.ts", "video/mp2t", clock, true},
		{"two-tracks.mp4", "video/mp4", clock + " -map 0 -map 0", false},
	} {
		video := convert.Video{Path: filepath.Join(t.TempDir(), c.name), MediaType: c.mediaType}
		args := append(strings.Fields(c.args), "-c:v", "libx264", "-qp", "1", "-g", "30", video.Path)
		if output, err := exec.CommandContext(t.Context(), ffmpeg, args...).CombinedOutput(); err != nil {
			t.Fatalf("ffmpeg: %v: %s", err, output)
		}
		count := 0
		scanned, err := video.Scan(t.Context(), convert.Pass{PerSecond: 1, Side: 8, Take: func(*image.Gray) { count++ }})
		if err != nil || scanned.Aspect != 2 || count != 20 {
			t.Fatalf("%s: Scan gave %d frames with the aspect %g, and %v; want 20 with 2", c.name, count, scanned.Aspect, err)
		}
		distinct := map[*image.Gray]bool{}
		err = video.Around(t.Context(), []float64{0.1, 8, 10, 17}, 0.2, image.Pt(32, 32), func(at float64, frame *image.Gray) {
			distinct[frame] = true
			if shown := float64(frame.Pix[0]) / 10; math.Abs(shown-at) > 0.3 || frame.Rect.Max != image.Pt(32, 16) {
				t.Errorf("%s: got second %g at the size %v, want second %.2f at (32,16)", c.name, shown, frame.Rect.Max, at)
			}
		})
		if err != nil || len(distinct) < 15 || len(distinct) > 20 {
			t.Errorf("%s: Around gave %d distinct frames and %v, want four or five for each moment", c.name, len(distinct), err)
		}
		if got := video.HasOneTrack(t.Context()); got != c.oneTrack {
			t.Errorf("%s: HasOneTrack = %t, want %t", c.name, got, c.oneTrack)
		}
	}
}
