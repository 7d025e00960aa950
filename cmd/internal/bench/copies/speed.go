package copies

import (
	"context"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"mirnode/internal/media"
	"mirnode/internal/media/detail"
	"mirnode/internal/media/keypoint"
	"mirnode/internal/media/likeness"
)

// This file measures the work that a picture causes on a signer's and on a reader's computer. It leaves
// out the hash and the requests to the node.

// speedRuns is how often each step runs. The fastest run counts, because other programs only add time.
const speedRuns = 3

// timedPicture is a picture that is first signed, and then looked up as a copy of itself.
type timedPicture struct {
	path              string
	pixels            int
	detail, keypoints []byte
}

// measureSpeed writes the table for Options.Speed.
func measureSpeed(ctx context.Context, out io.Writer, dir string) error {
	paths, err := FindPictures(dir)
	if err != nil {
		return err
	}
	if len(paths) == 0 {
		return fmt.Errorf("%s has no JPEG or PNG pictures", dir)
	}
	var table, notes strings.Builder
	table.WriteString("| picture | megapixels | exact ISO code alone | signing | looking up |\n|---|---|---|---|---|\n")
	for _, path := range paths {
		switch row, err := speedRow(ctx, path); {
		case ctx.Err() != nil:
			return ctx.Err()
		case err != nil:
			fmt.Fprintf(&notes, "Left out %s: %v.\n", path, err)
		default:
			table.WriteString(row)
		}
	}
	_, err = fmt.Fprintf(out, "%s\nSigning includes the detail code and the keypoints, and looking up includes one "+
		"comparison. Each time is the fastest of %d runs.\n%s", &table, speedRuns, &notes)
	return err
}

func speedRow(ctx context.Context, path string) (string, error) {
	p := &timedPicture{path: path}
	var cells []string
	for _, step := range []func(context.Context) error{p.codeExactly, p.sign, p.lookUp} {
		var runs [speedRuns]time.Duration
		for i := range runs {
			start := time.Now()
			if err := step(ctx); err != nil {
				return "", err
			}
			runs[i] = time.Since(start)
		}
		cells = append(cells, fmt.Sprintf("%d ms", slices.Min(runs[:]).Milliseconds()))
	}
	return fmt.Sprintf("| %s | %.1f | %s |\n", filepath.Base(path), float64(p.pixels)/1e6, strings.Join(cells, " | ")), nil
}

func (p *timedPicture) codeExactly(ctx context.Context) error {
	picture, err := media.Grey(ctx, p.path)
	if err != nil {
		return err
	}
	p.pixels = picture.Rect.Dx() * picture.Rect.Dy()
	if likeness.OwnCode(picture).Blank() {
		return likeness.ErrBlank
	}
	return nil
}

func (p *timedPicture) sign(ctx context.Context) error {
	file := openPicture(p.path)
	_, _, _, err := file.All(ctx)
	if err != nil {
		return err
	}
	p.keypoints = file.Keypoints(ctx)
	p.detail, err = file.Detail(ctx)
	return err
}

func (p *timedPicture) lookUp(ctx context.Context) error {
	file := openPicture(p.path)
	if _, _, _, err := file.All(ctx); err != nil {
		return err
	}
	picture, err := file.Picture(ctx)
	if err != nil {
		return err
	}
	code, err := detail.Parse(p.detail)
	if err != nil {
		return err
	}
	signed, _ := keypoint.Parse(p.keypoints) // a plain picture has none
	if result := keypoint.NewCopy(picture).Compare(code, signed, true); result.Outcome != detail.NoDifference {
		return fmt.Errorf("comparing it with itself gives %q", result.Comparison())
	}
	return nil
}
