package media

import (
	"context"
	"errors"
	"os"
	"os/exec"
	"strings"
)

const libheif = "libheif's program heif-dec or heif-convert (the package libheif-examples on Debian and Ubuntu, " +
	"or libheif in Homebrew)"

// convertWithLibheif writes a HEIC or AVIF picture upright.
func convertWithLibheif(ctx context.Context, from, to string) error {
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
