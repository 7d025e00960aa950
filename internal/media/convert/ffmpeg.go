package convert

import (
	"context"
	"errors"
	"io"
	"os/exec"
	"slices"
	"strings"
)

// cutOffMessages are what ffmpeg prints about a file that ends too early, while it exits with 0.
var cutOffMessages = []string{"File ended prematurely", "EOI missing"}

// JPEGOrTIFF writes a JPEG or TIFF picture as it is stored, whatever its orientation.
func JPEGOrTIFF(ctx context.Context, from, to string) error {
	input := []string{"-f", "image2", "-pattern_type", "none", "-noautorotate", "-xerror"}
	output := []string{"-frames:v", "1", "-update", "1", "-compression_level", "1", "file:" + to}
	return FFmpeg(ctx, input, from, output, nil, "")
}

// FFmpeg reads the file at an absolute path, with the given input and output arguments. It runs in
// dir, and stdout may be nil. The error is ffmpeg's message about the file.
func FFmpeg(ctx context.Context, input []string, path string, output []string, stdout io.Writer, dir string) error {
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
