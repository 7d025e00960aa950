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
	"time"

	"mirnode/cmd/internal/bench/copies"
)

// pictureRounds is how often each build signs and looks up each picture. The median counts.
const pictureRounds = 3

// pictureSteps names the results of [pictureCosts], in their order.
var pictureSteps = [...]string{"mir assert --detail-code", "mir lookup", "a page's first look-up"}

// comparePictures writes the processor time that this build and another one need to sign each picture in
// a folder, and to look up a copy of it. The builds take turns.
func comparePictures(ctx context.Context, out io.Writer, dir string, o copies.Options) error {
	paths, err := copies.FindPictures(dir)
	if err != nil {
		return err
	}
	if len(paths) == 0 {
		return fmt.Errorf("%s has no JPEG or PNG pictures", dir)
	}
	var programs [2]string
	if programs[0], err = os.Executable(); err != nil {
		return err
	}
	if programs[1], err = exec.LookPath(o.Against); err != nil {
		return err
	}
	if programs[1], err = filepath.Abs(programs[1]); err != nil {
		return err
	}
	var all []Measurement
	for _, path := range paths {
		var spent [len(pictureSteps)][2][]float64
		for round := range pictureRounds {
			for _, side := range turnsOf(round) {
				costs, err := pictureCosts(ctx, programs[side], o.Browser, path)
				if err != nil {
					return fmt.Errorf("%s with %s: %w", path, programs[side], err)
				}
				for step, cost := range costs {
					spent[step][side] = append(spent[step][side], milliseconds(cost))
				}
			}
		}
		for step, sides := range spent {
			if len(sides[0]) > 0 {
				m := Measurement{Name: filepath.Base(path) + ": " + pictureSteps[step], Unit: "ms"}
				m.Value = median(sides[0])
				all = append(all, against(m, filepath.Base(o.Against), median(sides[1])))
			}
		}
	}
	return Print(out, all)
}

// withPictureDesk lends out an issuer at a new node, and a temporary folder.
func withPictureDesk(ctx context.Context, program string, use func(desk *pictureDesk, dir string) error) (err error) {
	dir, err := os.MkdirTemp("", "mir-copies-")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	w := &suite{Options: Options{Program: program}, dir: dir, corpus: newCorpus(corpusDomains)}
	desk, err := w.openPictureDesk(ctx, "node", 1)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, desk.cluster.Close()) }()
	return use(desk, dir)
}

// pictureCosts signs a picture at a new node, and looks up a copy. Without a browser, it leaves out the page.
func pictureCosts(ctx context.Context, program, browser, path string) (costs []time.Duration, err error) {
	err = withPictureDesk(ctx, program, func(desk *pictureDesk, dir string) error {
		costs, err = timePicture(ctx, desk, dir, browser, path)
		return err
	})
	return costs, err
}

func timePicture(ctx context.Context, desk *pictureDesk, dir, browser, path string) ([]time.Duration, error) {
	signed, copied := filepath.Join(dir, "signed"), filepath.Join(dir, "copy")
	picture, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	// One more byte gives the copy another hash.
	for name, content := range map[string][]byte{signed: picture, copied: append(picture, 0)} {
		if err := os.WriteFile(name, content, 0o600); err != nil {
			return nil, err
		}
	}
	_, signing, err := desk.run(ctx, "assert", signed, "--type=NOT_ISSUED_BY", "--detail-code")
	if err != nil {
		return nil, err
	}
	answer, lookingUp, failed := desk.run(ctx, "lookup", copied, "--json") // only an exact match exits with 0
	if !bytes.Contains(answer, []byte("no-difference")) {
		return nil, errors.Join(errors.New("the copy does not lead to the picture"), failed)
	}
	costs := []time.Duration{signing.busy, lookingUp.busy}
	if browser == "" {
		return costs, nil
	}
	page, err := copies.PageCost(ctx, browser, desk.cluster.State().Nodes[0].URL, copied, processorTime)
	return append(costs, page), err
}
