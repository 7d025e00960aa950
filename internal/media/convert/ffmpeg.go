package convert

import (
	"context"
	"errors"
	"io"
	"os/exec"
	"slices"
	"strings"
)

// JPEGOrTIFF writes a JPEG or TIFF picture as it is stored, whatever its orientation.
func JPEGOrTIFF(ctx context.Context, from, to string) error {
	input := []string{"-f", "image2", "-pattern_type", "none", "-noautorotate", "-xerror"}
	output := []string{"-frames:v", "1", "-update", "1", "-compression_level", "1", "file:" + to}
	messages, err := runProgram(ffmpeg(ctx, input, from, output), "file:"+from)
	if strings.Contains(messages, "EOI missing") { // ffmpeg then fills the picture up, and exits with 0
		return errors.New("the file ends too early")
	}
	return err
}

// FFmpeg reads the file at an absolute path, with the given input and output arguments. It runs in
// dir, and stdout may be nil. The error is ffmpeg's message about the file.
func FFmpeg(ctx context.Context, input []string, path string, output []string, stdout io.Writer, dir string) error {
	program := ffmpeg(ctx, input, path, output)
	program.Dir, program.Stdout = dir, stdout
	_, err := runProgram(program, "file:"+path)
	return err
}

func ffmpeg(ctx context.Context, input []string, path string, output []string) *exec.Cmd {
	args := slices.Concat([]string{"-nostdin", "-loglevel", "warning", "-protocol_whitelist", "file"},
		input, []string{"-i", "file:" + path}, output)
	//nolint:gosec // the path is one argument, and cannot be taken for a flag or an address
	return exec.CommandContext(ctx, "ffmpeg", args...)
}
