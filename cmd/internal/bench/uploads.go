package bench

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"image"
	"image/jpeg"
	"os"
	"path/filepath"
	"time"

	"mirnode/cluster"
	"mirnode/reader"
)

// One upload in deniedEvery is a re-encoded copy of a denied picture, which is far more than a platform
// sees.
const deniedEvery = 10

var uploadSize = image.Pt(1224, 816) // one megapixel

// benchUploads checks w.Photographs uploads with package reader, at a whole node that holds w.Assertions
// pictures. It fails unless exactly the copies of denied pictures get a verified denial.
func benchUploads(ctx context.Context, w *suite) (_ []Measurement, err error) {
	desk, err := w.openPictureDesk(ctx, "uploads", 1)
	if err != nil {
		return nil, err
	}
	c := desk.cluster
	defer func() { err = errors.Join(err, c.Close()) }()
	uploads, err := writePhotographs(ctx, filepath.Join(desk.dir, "uploads"), 0, max(w.Photographs, 2), uploadSize)
	if err != nil {
		return nil, err
	}
	if err := errors.Join(desk.denyOriginals(ctx, len(uploads)), c.Stop(0)); err != nil {
		return nil, err
	}
	if err := w.storePictures(ctx, c.State().Nodes[0]); err != nil {
		return nil, err
	}
	// The guide advises this budget for a platform's own node.
	if err := c.SetFlags(0, "--limits-read-per-second=10000"); err != nil {
		return nil, err
	}
	clients, closeIdle, err := clientsOf(c)
	if err != nil {
		return nil, err
	}
	defer closeIdle()
	if _, _, err := timeStart(ctx, c, clients); err != nil {
		return nil, err
	}
	if err := findSimilar(ctx, clients[0], w.Assertions-1); err != nil { // it waits for the index
		return nil, err
	}
	node := c.State().Nodes[0]
	used := func() time.Duration { return processorTime(node.PID) + processorTime(os.Getpid()) }
	before := used()
	began := time.Now()
	err = checkUploads(ctx, c.State(), uploads)
	rate := float64(len(uploads)) / time.Since(began).Seconds()
	name := fmt.Sprintf("uploads of 1 megapixel, checked among %d pictures", w.Assertions)
	all := []Measurement{
		{Name: name, Value: rate, Unit: "/s"},
	}
	if each := (used() - before).Seconds() / float64(len(uploads)); each > 0 {
		all = append(all, Measurement{Name: name + ": processor time for each", Value: 1e3 * each, Unit: "ms"})
	}
	return all, err
}

// denyOriginals denies another encoding of some of the uploads, with detail codes.
func (n *pictureDesk) denyOriginals(ctx context.Context, uploads int) error {
	folder := filepath.Join(n.dir, "denied")
	if err := os.Mkdir(folder, 0o700); err != nil {
		return err
	}
	for i := 0; i < uploads; i += deniedEvery {
		var content bytes.Buffer
		if err := jpeg.Encode(&content, photograph(i, uploadSize), &jpeg.Options{Quality: 95}); err != nil {
			return err
		}
		if err := os.WriteFile(filepath.Join(folder, fmt.Sprint(i, ".jpg")), content.Bytes(), 0o600); err != nil {
			return err
		}
	}
	_, _, err := n.run(ctx, "assert", "denied", "--type", "NOT_ISSUED_BY", "--detail-code")
	return err
}

func checkUploads(ctx context.Context, state cluster.State, uploads []string) error {
	settings, err := state.Discovery()
	if err != nil {
		return err
	}
	nodes, err := reader.New(state.Nodes[0].URL, reader.Options{Discovery: settings})
	if err != nil {
		return err
	}
	return onAllCores(ctx, len(uploads), func(i int) error {
		result, err := nodes.Check(ctx, uploads[i])
		if err != nil {
			return err
		}
		if denied := len(result.Shown) > 0 && result.Shown[0].Denies(); denied != (i%deniedEvery == 0) {
			return fmt.Errorf("upload %d has the wrong answer: %s", i, result.Headline)
		}
		if i%deniedEvery == 0 && !result.Shown[0].Verified {
			return fmt.Errorf("the denial of upload %d is not verified: %s", i, result.Shown[0].Unverified)
		}
		return nil
	})
}
