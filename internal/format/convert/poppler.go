package convert

import (
	"context"
	"errors"
	"os/exec"
	"strings"
	"time"
)

// FirstPage writes the first page of a PDF as a viewer shows it, with 1,600 pixels on its longer side.
// It gives up after a minute, because a small PDF can describe an endless drawing.
func FirstPage(ctx context.Context, from, to string) error {
	ctx, cancel := context.WithTimeoutCause(ctx, time.Minute, errors.New("drawing it takes more than a minute"))
	defer cancel()
	//nolint:gosec // both paths are absolute, and so cannot be taken for flags
	pdftoppm := exec.CommandContext(ctx, "pdftoppm", "-f", "1", "-singlefile", "-cropbox", "-scale-to", "1600",
		"-png", from, strings.TrimSuffix(to, ".png"))
	_, err := runProgram(pdftoppm, from)
	if err != nil && ctx.Err() != nil {
		return context.Cause(ctx)
	}
	return err
}
