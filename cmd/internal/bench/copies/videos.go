package copies

import (
	"context"
	"fmt"
	"math/rand/v2"
	"os/exec"
	"strconv"
	"strings"
)

const (
	reencodedRow = "re-encoded video"
	barsRow      = "video with bars"
	excerptRow   = "excerpt of 5 to 10 seconds"
	captionRow   = "video with a caption bar on one side"
	backdropRow  = "video on its own blurred background"
	recordingRow = "screen recording with the video off centre"
	stillRow     = "still from a video"

	shortestExcerpt, longestExcerpt = 5.0, 10.0 // seconds
)

// copyVideo makes several copies of each kind, because clips are harder to come by than photographs.
func copyVideo(ctx context.Context, random *rand.Rand, path, prefix string) (copies []sample, _ error) {
	seconds, err := lengthOf(ctx, path)
	if err != nil {
		return nil, err
	}
	// One run of ffmpeg decodes the original once, and writes all copies.
	args := []string{"-nostdin", "-y", "-loglevel", "error", "-i", "file:" + path}
	add := func(row, extension, flags string) {
		made := sample{row: row, path: fmt.Sprint(prefix, len(copies), extension)}
		args = append(append(args, strings.Fields(flags)...), "file:"+made.path)
		copies = append(copies, made)
	}
	const h264 = " -an -preset ultrafast -pix_fmt yuv420p -g 50 -crf 32"
	for _, rate := range []int{15, 24} {
		add(reencodedRow, ".mp4", fmt.Sprintf("-vf fps=%d,scale=-2:180%s", rate, h264))
	}
	for _, pad := range []string{"iw:ih*%.2f", "iw*%.2f:ih"} {
		add(barsRow, ".mp4", fmt.Sprintf("-vf pad="+pad+":-1:-1:%s,scale=320:-2%s",
			1.2+1.8*random.Float64(), pick(random, "black", "black", "white"), h264))
	}
	for i := 0; i < 4 && seconds > shortestExcerpt; i++ {
		length := shortestExcerpt + (min(seconds, longestExcerpt)-shortestExcerpt)*random.Float64()
		start := (seconds - length) * random.Float64()
		add(excerptRow, ".mp4", fmt.Sprintf("-ss %.3f -t %.3f -vf scale=-2:180%s", start, length, h264))
	}
	for range 4 {
		add(stillRow, ".jpg", fmt.Sprintf("-ss %.3f -frames:v 1 -update 1 -q 4", 0.9*seconds*random.Float64()))
	}
	// Boxes stand in for the words of a caption, and for the text and the buttons of an app.
	const line = ",drawbox=x=iw*%.2f:y=ih*%.2f:w=iw*%.2f:h=ih*0.04:t=fill:c=gray"
	for _, bar := range []struct{ videoAt, wordsAt float64 }{{1, 0.05}, {0, 0.9}} {
		add(captionRow, ".mp4", fmt.Sprintf("-vf scale=-2:180,pad=iw:ih*%.2f:0:(oh-ih)*%g:%s"+line+line+"%s",
			1.2+0.3*random.Float64(), bar.videoAt, pick(random, "black", "white"), 0.1, bar.wordsAt, 0.3, 0.45, bar.wordsAt, 0.4, h264))
	}
	const fitting = "scale=216:300:force_original_aspect_ratio=decrease:force_divisible_by=2"
	add(backdropRow, ".mp4", fmt.Sprintf("-vf split[a][b];[a]scale=216:384:force_original_aspect_ratio=increase,"+
		"crop=216:384,boxblur=%d:2[back];[b]%s[front];[back][front]overlay=(W-w)/2:(H-h)/2%s", 4+random.IntN(8), fitting, h264))
	add(recordingRow, ".mp4", fmt.Sprintf("-vf %s,pad=216:468:-1:%d:%s"+line+line+"%s", fitting, 50+random.IntN(50),
		pick(random, "black", "white"), 0.05, 0.03, 0.6, 0.05, 0.9, 0.8, h264))
	//nolint:gosec // the flags are ours, and a path cannot be taken for a flag or an address
	if said, err := exec.CommandContext(ctx, "ffmpeg", args...).CombinedOutput(); err != nil {
		return nil, fmt.Errorf("ffmpeg: %w: %s", err, said)
	}
	return copies, nil
}

// lengthOf returns the length of a video in seconds.
func lengthOf(ctx context.Context, path string) (float64, error) {
	//nolint:gosec // as above
	said, err := exec.CommandContext(ctx, "ffprobe", "-loglevel", "error", "-select_streams", "v:0",
		"-show_entries", "stream=duration", "-of", "default=noprint_wrappers=1:nokey=1", "file:"+path).Output()
	if err != nil {
		return 0, fmt.Errorf("ffprobe: %w", err)
	}
	return strconv.ParseFloat(strings.TrimSpace(string(said)), 64)
}
