package media

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
)

// containers leaves out playlists, which would have ffmpeg open other files and addresses.
const containers = "mov,matroska,avi,mpegts,mpeg,flv,ogg,asf,mxf"

// cutOffMessages are what ffmpeg prints about a file that ends too early, while it exits with 0.
var cutOffMessages = []string{"File ended prematurely", "EOI missing"}

// filterVideo runs ffmpeg's filters over the pictures of a video, which all get the size of the first.
// ffmpeg runs in dir with the given output arguments, and stdout may be nil. The error says what the
// user can do.
func filterVideo(
	ctx context.Context, path, mediaType, filters string, stdout io.Writer, dir string, output ...string,
) error {
	path, err := filepath.Abs(path)
	if err != nil {
		return err
	}
	// Without this option and the first filter, a change of size would start the filters again.
	input := []string{"-format_whitelist", containers, "-reinit_filter", "0"}
	// A transport stream may begin and end anywhere, and joined segments look like lost packets.
	if mediaType != "video/mp2t" {
		input = append(input, "-xerror")
	}
	output = append([]string{"-an", "-sn", "-vf", "scale," + filters}, output...)
	switch err := runFFmpeg(ctx, input, path, output, stdout, dir); {
	case errors.Is(err, exec.ErrNotFound):
		return errors.New("videos need the program ffmpeg, which is not installed. With it, `mir assertion " +
			"match FILE` adds a missing code")
	case err != nil && ctx.Err() == nil:
		return fmt.Errorf("ffmpeg cannot read it as a complete video (%w). If it is cut off, get it again", err)
	default:
		return err
	}
}

// convertWithFFmpeg writes a JPEG or TIFF picture as it is stored, whatever its orientation.
func convertWithFFmpeg(ctx context.Context, from, to string) error {
	input := []string{"-f", "image2", "-pattern_type", "none", "-noautorotate", "-xerror"}
	output := []string{"-frames:v", "1", "-update", "1", "-compression_level", "1", "file:" + to}
	return runFFmpeg(ctx, input, from, output, nil, "")
}

// runFFmpeg reads the file at an absolute path. The error is ffmpeg's message about the file.
func runFFmpeg(ctx context.Context, input []string, path string, output []string, stdout io.Writer, dir string) error {
	args := slices.Concat([]string{"-nostdin", "-loglevel", "warning", "-protocol_whitelist", "file"},
		input, []string{"-i", "file:" + path}, output)
	//nolint:gosec // the path is one argument, and cannot be taken for a flag or an address
	ffmpeg := exec.CommandContext(ctx, "ffmpeg", args...)
	ffmpeg.Dir, ffmpeg.Stdout = dir, stdout
	messages, err := runProgram(ffmpeg, "file:"+path)
	for _, message := range cutOffMessages {
		if strings.Contains(messages, message) {
			return errors.New("the file ends too early")
		}
	}
	return err
}
