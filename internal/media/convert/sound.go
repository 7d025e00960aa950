package convert

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
)

// soundContainers are the formats from which sound is read.
const soundContainers = videoContainers + ",mp3,aac,wav,flac,aiff,au,amr,ape,qcp"

// Tracks describes the tracks of a recording.
type Tracks struct {
	Sound    int  // how many sound tracks it has
	Pictures bool // it has moving pictures, and not just a cover
	TooLong  bool
}

// ListTracks reads a recording without decoding it, and notes whether it lasts beyond so many seconds.
// The path may be relative.
func ListTracks(ctx context.Context, path string, mostSeconds int) (t Tracks, _ error) {
	// The listing has a comment for each track, and a line for the first packet after the limit.
	var listing tail
	err := readSound(ctx, path, &listing, "-map", "0:a?", "-map", "0:V:0?", "-c", "copy",
		"-ss", strconv.Itoa(mostSeconds), "-frames", "1", "-f", "framecrc", "-")
	for line := range strings.Lines(string(listing)) {
		switch line = strings.TrimSpace(line); {
		case !strings.HasPrefix(line, "#"):
			t.TooLong = true
		case strings.HasSuffix(line, ": audio"):
			t.Sound++
		case strings.HasSuffix(line, ": video"):
			t.Pictures = true
		}
	}
	return t, err
}

// SoundDelay returns how many seconds after a video's first picture its first sound track begins. It is
// negative if the sound begins first, and 0 if either track is empty. The path may be relative.
func SoundDelay(ctx context.Context, path string) (float64, error) {
	// Both are decoded, because a file that was cut can begin with packets that no player shows.
	var listing tail
	err := readSound(ctx, path, &listing, "-map", "0:V:0", "-map", "0:a:0",
		"-vf", "trim=end_frame=1", "-af", "atrim=end_sample=1", "-f", "framecrc", "-")
	units, starts := map[int]float64{}, map[int]float64{} // in seconds, by track
	for line := range strings.Lines(string(listing)) {
		var track int
		var numerator, denominator, ticks float64
		if _, err := fmt.Sscanf(line, "#tb %d: %f/%f", &track, &numerator, &denominator); err == nil {
			units[track] = numerator / denominator
		}
		if _, err := fmt.Sscanf(line, "%d, %f,", &track, &ticks); err == nil {
			starts[track] = ticks * units[track]
		}
	}
	if len(starts) < 2 {
		return 0, err
	}
	return starts[1] - starts[0], err
}

// Sound writes a recording's first sound track as mono samples at a rate, each a signed little-endian
// number of 16 bits. The path may be relative.
func Sound(ctx context.Context, path string, rate int, samples io.Writer) error {
	return readSamples(ctx, path, rate, "anull", samples)
}

// SoundOfVideo is [Sound] with silence wherever the container pauses the track, so that the samples stay in
// step with the pictures.
func SoundOfVideo(ctx context.Context, path string, rate int, samples io.Writer) error {
	const shortestGap, longestGap = 0.2, 60 // seconds; ffmpeg holds a whole gap in memory
	// ffmpeg would also drop samples whose times overlap, although a player may play them. So the samples
	// get new times, which only ever jump forward. Variable 0 has the end of the previous packet, 1 has the
	// gap after it, and 2 the sum of all gaps.
	clock := strings.Join([]string{
		"st(1,if(N,T-ld(0)))",
		"st(0,T+S/SR)",
		fmt.Sprintf("st(2,ld(2)+if(gt(ld(1),%g),min(ld(1),%d)))", shortestGap, longestGap),
		"(N/SR+ld(2))/TB",
	}, ";")
	filters := fmt.Sprintf("asetpts='%s',aresample,aformat=s16:%d:mono,aresample=async=1", clock, rate)
	return readSamples(ctx, path, rate, filters, samples)
}

func readSamples(ctx context.Context, path string, rate int, filters string, samples io.Writer) error {
	return readSound(ctx, path, samples, "-map", "0:a:0", "-af", filters, "-ac", "1", "-ar", strconv.Itoa(rate),
		"-flush_packets", "0", "-f", "s16le", "-")
}

func readSound(ctx context.Context, path string, stdout io.Writer, output ...string) error {
	path, err := filepath.Abs(path)
	if err != nil {
		return err
	}
	switch err := FFmpeg(ctx, []string{"-format_whitelist", soundContainers}, path, output, stdout, ""); {
	case errors.Is(err, exec.ErrNotFound):
		return errors.New("sound needs the program ffmpeg, which is not installed")
	case err != nil && ctx.Err() == nil:
		return fmt.Errorf("ffmpeg cannot read its sound (%w)", err)
	default:
		return err
	}
}
