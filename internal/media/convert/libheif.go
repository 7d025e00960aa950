package convert

import (
	"context"
	"errors"
	"io"
	"os"
	"os/exec"
	"strings"

	"mirnode/internal/media/extent"
)

// HEIF writes the primary picture of a HEIC or AVIF file upright. It may leave other files beside it.
func HEIF(ctx context.Context, from, to string) error {
	from, err := withOnlyPrimary(from, to+".heic")
	if err != nil {
		return err
	}
	program, err := exec.LookPath("heif-dec")
	if err != nil {
		program = "heif-convert" // its name before libheif 1.18
	}
	//nolint:gosec // both paths are absolute, and so cannot be taken for flags
	if _, err := runProgram(exec.CommandContext(ctx, program, from, to), from); err != nil {
		return err
	}
	// If libheif still counts several pictures, such as tiles that are not hidden, it numbers them.
	if err := os.Rename(strings.TrimSuffix(to, ".png")+"-1.png", to); !errors.Is(err, os.ErrNotExist) {
		return err
	}
	return nil
}

// withOnlyPrimary returns the path of a file that shows only its primary picture: the file itself, or a
// copy at the path spare. libheif's program writes all pictures, and does not say which is the primary one.
func withOnlyPrimary(path, spare string) (string, error) {
	file, err := os.Open(path)
	if err != nil {
		return "", err
	}
	defer file.Close() //nolint:errcheck // it was only read
	content := extent.OnlyPrimary(file)
	if content == nil {
		return path, nil
	}
	copied, err := os.Create(spare)
	if err != nil {
		return "", err
	}
	_, err = io.Copy(copied, content)
	return spare, errors.Join(err, copied.Close())
}
