package convert

import (
	"context"
	"errors"
	"os"
	"os/exec"
	"strings"
)

// HEIF writes a HEIC or AVIF picture upright.
func HEIF(ctx context.Context, from, to string) error {
	program, err := exec.LookPath("heif-dec")
	if err != nil {
		program = "heif-convert" // its name before libheif 1.18
	}
	//nolint:gosec // both paths are absolute, and so cannot be taken for flags
	if _, err := runProgram(exec.CommandContext(ctx, program, from, to), from); err != nil {
		return err
	}
	// The pictures of a file that has several are numbered.
	if err := os.Rename(strings.TrimSuffix(to, ".png")+"-1.png", to); !errors.Is(err, os.ErrNotExist) {
		return err
	}
	return nil
}
