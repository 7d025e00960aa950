package convert

import (
	"context"
	"errors"
	"fmt"
	"os/exec"
	"strings"
	"time"

	"mirnode/internal/base/lazyregexp"
)

// These are what pdftoppm prints when it leaves something out of a page, while it exits with 0.
var (
	missingText = lazyregexp.New(`Missing language pack|No font in|Unknown font tag|` +
		`Couldn't (?:find|create) a font|Couldn't find '.*' CMap`)
	missingPicture = lazyregexp.New(`XObject '.*' is unknown|Unknown filter|Bad image parameters|` +
		`opening JPX Stream\.`)
)

// ErrMissingText means that pdftoppm lacks a font or a language pack for some of a page's text.
var ErrMissingText = errors.New("pdftoppm leaves out some of its text")

// FirstPage writes the first page of a PDF as a viewer shows it, with 1,600 pixels on its longer side.
// It fails if pdftoppm reports that it has left something out, because two pages could differ just there.
func FirstPage(ctx context.Context, from, to string) error {
	messages, err := pdftoppm(ctx, from, "-f", "1", "-singlefile", "-cropbox", "-scale-to", "1600", "-png",
		strings.TrimSuffix(to, ".png"))
	switch {
	case err != nil:
		return err
	case missingText.MatchString(messages):
		return ErrMissingText
	case missingPicture.MatchString(messages):
		return fmt.Errorf("it leaves out a part: %.100q", missingPicture.FindString(messages))
	}
	return nil
}

// HasOnePage reports whether pdftoppm says that a PDF has no second page.
func HasOnePage(ctx context.Context, path string) bool {
	messages, err := pdftoppm(ctx, path, "-f", "2", "-l", "2", "-scale-to", "8")
	return err != nil && strings.HasSuffix(messages, "after the last page (1).")
}

// pdftoppm gives up after a minute, because a small PDF can describe an endless drawing.
func pdftoppm(ctx context.Context, path string, args ...string) (messages string, err error) {
	ctx, cancel := context.WithTimeoutCause(ctx, time.Minute, errors.New("drawing it takes more than a minute"))
	defer cancel()
	//nolint:gosec // all paths are absolute, and so cannot be taken for flags
	messages, err = runProgram(exec.CommandContext(ctx, "pdftoppm", append([]string{path}, args...)...), path)
	if err != nil && ctx.Err() != nil {
		return "", context.Cause(ctx)
	}
	return messages, err
}
