package bench

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
)

// videoRounds is how often each video is decoded and looked up. The median counts.
const videoRounds = 3

// timeVideos writes what a look-up of each video costs, beside the processor time that ffmpeg needs to
// decode it. The costs include those of the programs that the command starts.
func timeVideos(ctx context.Context, out io.Writer, dir string, names []string) error {
	program, err := os.Executable()
	if err != nil {
		return err
	}
	var all []Measurement
	for _, name := range names {
		path := filepath.Join(dir, name)
		err := withPictureDesk(ctx, program, func(desk *pictureDesk, work string) error {
			measured, err := timeVideo(ctx, desk, path, filepath.Join(work, "copy.mp4"))
			all = append(all, measured...)
			return err
		})
		if err != nil {
			return fmt.Errorf("%s: %w", path, err)
		}
	}
	return Print(out, all)
}

// timeVideo looks up a copy of a video before and after the video is signed.
func timeVideo(ctx context.Context, desk *pictureDesk, path, copied string) ([]Measurement, error) {
	path, err := filepath.Abs(path)
	if err != nil {
		return nil, err
	}
	if _, err := timeFFmpeg(ctx, path, "-c", "copy", "-metadata", "title=Another hash", copied); err != nil {
		return nil, err
	}
	name := filepath.Base(path) + ": a look-up "
	miss, err := timeLookUp(ctx, desk, copied, `"search":"complete"`)
	if err != nil {
		return nil, err
	}
	if _, _, err := desk.run(ctx, "assert", path, "--type=NOT_ISSUED_BY", "--detail-code"); err != nil {
		return nil, err
	}
	comparison, err := timeLookUp(ctx, desk, copied, `"comparedVideos":[{`)
	if err != nil {
		return nil, err
	}
	return []Measurement{
		miss.measurement(name + "that finds nothing"),
		comparison.measurement(name + "with a comparison"),
	}, nil
}

// videoTimes has the milliseconds of processor time in each round.
type videoTimes struct{ lookingUp, decoding []float64 }

func (t videoTimes) measurement(name string) Measurement {
	m := Measurement{Name: name, Unit: "ms", Value: median(t.lookingUp)}
	return against(m, "decoding with ffmpeg", median(t.decoding))
}

// timeLookUp lets ffmpeg and the command take turns. The command's answer must contain a text.
func timeLookUp(ctx context.Context, desk *pictureDesk, path, want string) (t videoTimes, _ error) {
	for range videoRounds {
		decoding, err := timeFFmpeg(ctx, path, "-f", "null", "-")
		if err != nil {
			return t, err
		}
		answer, cost, failed := desk.run(ctx, "lookup", path, "--json") // only an exact match exits with 0
		if !bytes.Contains(answer, []byte(want)) {
			return t, errors.Join(fmt.Errorf("the answer about its copy lacks %s", want), failed)
		}
		t.decoding = append(t.decoding, decoding)
		t.lookingUp = append(t.lookingUp, milliseconds(cost.busy))
	}
	return t, nil
}

// timeFFmpeg converts an MP4 file, and returns the processor time in milliseconds.
func timeFFmpeg(ctx context.Context, path string, output ...string) (float64, error) {
	args := append([]string{"-nostdin", "-v", "error", "-f", "mp4", "-i", "file:" + path}, output...)
	ffmpeg := exec.CommandContext(ctx, "ffmpeg", args...) //nolint:gosec // the path is one argument
	if messages, err := ffmpeg.CombinedOutput(); err != nil {
		return 0, fmt.Errorf("ffmpeg: %w: %.200s", err, messages)
	}
	return milliseconds(ffmpeg.ProcessState.UserTime() + ffmpeg.ProcessState.SystemTime()), nil
}
