package bench

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"image"
	"image/jpeg"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"mirnode/api"
	"mirnode/internal/media/likeness/scan"
)

// The photographs of the benchmark archive have the size that a website shows. Those of archive-scale are
// thumbnails, so that a cost which grows with the number of files is not hidden by their decoding.
var photographSize, thumbnailSize = image.Pt(1200, 800), image.Pt(240, 160)

// benchArchive has `mir assert` sign a folder of w.Photographs photographs twice, at a node with the
// default limits.
func benchArchive(ctx context.Context, w *suite) (_ []Measurement, err error) {
	desk, err := w.openPictureDesk(ctx, "archive", 1)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, desk.cluster.Close()) }()
	count := max(w.Photographs, 2)
	files, err := writePhotographs(ctx, filepath.Join(desk.dir, "photos"), 0, count, photographSize)
	if err != nil {
		return nil, err
	}
	// The baseline has half of its turn before the run, and half after it.
	before, err := timeCoding(ctx, files[:count/2])
	if err != nil {
		return nil, err
	}
	first, err := desk.sign(ctx, "photos", "signed", count)
	if err != nil {
		return nil, err
	}
	after, err := timeCoding(ctx, files[count/2:])
	if err != nil {
		return nil, err
	}
	second, err := desk.sign(ctx, "photos", "already-signed", count)
	if err != nil {
		return nil, err
	}
	rate := Measurement{
		Name: fmt.Sprintf("first run over %d photographs", count), Value: float64(count) / first.took.Seconds(), Unit: "/s",
	}
	return []Measurement{
		against(rate, "only hashing and coding them", float64(count)/(before+after).Seconds()),
		{
			Name: "second run over the same folder, which signs nothing", Value: second.took.Seconds(), Unit: "s",
		},
	}, nil
}

// benchArchiveScale compares a first run over w.Photographs small pictures with one over ten times as many.
func benchArchiveScale(ctx context.Context, w *suite) (_ []Measurement, err error) {
	desk, err := w.openPictureDesk(ctx, "archive-scale", 1)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, desk.cluster.Close()) }()
	few := max(w.Photographs, 2)
	var runs [2]commandCost
	for i, count := range []int{few, scaleFactor * few} {
		folder := fmt.Sprint(count)
		if _, err := writePhotographs(ctx, filepath.Join(desk.dir, folder), i*few, count, thumbnailSize); err != nil {
			return nil, err
		}
		if runs[i], err = desk.sign(ctx, folder, "signed", count); err != nil {
			return nil, err
		}
	}
	grows := func(what, unit string, small, large float64) Measurement {
		m := Measurement{
			Name: fmt.Sprintf("first run over %d small pictures: %s", scaleFactor*few, what), Value: large, Unit: unit,
		}
		return against(m, fmt.Sprintf("%d pictures", few), small)
	}
	all := []Measurement{grows("time", "s", runs[0].took.Seconds(), runs[1].took.Seconds())}
	if runs[0].memory > 0 {
		all = append(all, grows("peak memory", "MB", float64(runs[0].memory)/1e6, float64(runs[1].memory)/1e6))
	}
	return all, nil
}

// pictureDesk is an issuer with a verified domain, and the folder in which it runs the program.
type pictureDesk struct{ *desk }

// openPictureDesk starts nodes, and sets an issuer up at the first one as the manual does.
func (w *suite) openPictureDesk(ctx context.Context, name string, nodes int) (_ *pictureDesk, err error) {
	const domain = "news.test"
	n := &pictureDesk{}
	if n.desk, err = w.newDesk(name, w.Program); err != nil {
		return nil, err
	}
	limits := api.DefaultLimits() // a cluster turns these two off
	n.cluster, err = w.federation(ctx, name, nodes, fmt.Sprint("--limits-read-per-second=", limits.Read.PerSecond),
		fmt.Sprint("--limits-submit-per-second=", limits.Submit.PerSecond))
	if err != nil {
		return nil, err
	}
	err = n.cluster.Announce()
	mir := func(args ...string) (output []byte) {
		if err == nil {
			output, _, err = n.run(ctx, args...)
		}
		return output
	}
	_, made, _ := strings.Cut(string(mir("admin", "issuer", "new", "News", "--api-key-file", "desk.key")), "issuer_")
	id, _, _ := strings.Cut(made, "\n")
	mir("issuer", "new", "--issuer", "issuer_"+strings.TrimSpace(id), "--api-key-file", "desk.key")
	record := mir("issuer", "verify-domain", domain)
	mir("cluster", "publish", domain, "--dir", n.cluster.State().Dir, "--key", ".mir/issuer-key.pem", "--record",
		string(bytes.TrimSpace(record)))
	mir("issuer", "verify-domain", domain, "--wait", "1m")
	if err != nil {
		return nil, errors.Join(err, n.cluster.Close())
	}
	return n, nil
}

// sign signs a folder, and fails unless all its files have the expected outcome.
func (n *pictureDesk) sign(
	ctx context.Context, folder, outcome string, count int, flags ...string,
) (commandCost, error) {
	output, run, err := n.run(ctx, append([]string{"assert", folder, "--type", "ISSUED_BY", "--json"}, flags...)...)
	if err != nil {
		return run, err
	}
	var summary struct{ Counts map[string]int }
	last := output[bytes.LastIndexByte(bytes.TrimSpace(output), '\n')+1:]
	if err := json.Unmarshal(last, &summary); err != nil || summary.Counts[outcome] != count {
		return run, errors.Join(fmt.Errorf("%d files should be %s, but the summary is %s", count, outcome, last), err)
	}
	return run, nil
}

// onAllCores does work for each number below count.
func onAllCores(ctx context.Context, count int, work func(i int) error) error {
	group, failed := errgroup.WithContext(ctx)
	group.SetLimit(runtime.GOMAXPROCS(0))
	for i := 0; i < count && failed.Err() == nil; i++ {
		group.Go(func() error { return work(i) })
	}
	return errors.Join(group.Wait(), ctx.Err())
}

// timeCoding returns how long it takes only to hash files and to compute their codes.
func timeCoding(ctx context.Context, files []string) (time.Duration, error) {
	began := time.Now()
	err := onAllCores(ctx, len(files), func(i int) error {
		content, err := os.ReadFile(files[i])
		if err != nil {
			return err
		}
		_ = sha256.Sum256(content)
		_, _, _, err = scan.NewFile(files[i], "image/jpeg").All(ctx)
		return err
	})
	return time.Since(began), err
}

// writePhotographs writes so many JPEG files, from the first one of an endless series on, 500 to a folder.
func writePhotographs(ctx context.Context, dir string, first, count int, size image.Point) ([]string, error) {
	files := make([]string, count)
	return files, onAllCores(ctx, count, func(i int) error {
		files[i] = filepath.Join(dir, fmt.Sprint(i/500), fmt.Sprintf("IMG_%06d.jpg", first+i))
		var content bytes.Buffer
		if err := jpeg.Encode(&content, photograph(first+i, size), &jpeg.Options{Quality: 85}); err != nil {
			return err
		}
		return errors.Join(os.MkdirAll(filepath.Dir(files[i]), 0o700), os.WriteFile(files[i], content.Bytes(), 0o600))
	})
}

// photograph draws the nth picture: waves of many lengths, and grain. It is unlike all others, and takes
// about as long to decode as a real photograph of its size.
func photograph(n int, size image.Point) image.Image {
	const waves = 6
	dice := rand.New(rand.NewPCG(3, uint64(n))) //nolint:gosec // the same in every run
	profile := func(length int) [][waves]float32 {
		values := make([][waves]float32, length)
		for wave := range waves {
			turns, phase := 6*dice.Float64()*float64(1+wave/2), dice.Float64()
			for i := range values {
				values[i][wave] = float32(math.Sin(2 * math.Pi * (turns*float64(i)/float64(length) + phase)))
			}
		}
		return values
	}
	across, down := profile(size.X), profile(size.Y)
	picture := image.NewYCbCr(image.Rectangle{Max: size}, image.YCbCrSubsampleRatio420)
	for y := range size.Y {
		for x := range size.X {
			shade := 120 + float32(dice.Uint32()%16)
			for wave := range waves {
				shade += 19 * across[x][wave] * down[y][wave]
			}
			picture.Y[picture.YOffset(x, y)] = byte(shade)
			at := picture.COffset(x, y)
			picture.Cb[at], picture.Cr[at] = byte(128+20*across[x][0]), byte(128+20*down[y][0])
		}
	}
	return picture
}
