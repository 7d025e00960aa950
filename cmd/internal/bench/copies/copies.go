// Package copies measures how many forwarded copies lead to their original, and how many to another
// file. It makes codes as the commands and the pages do, and compares every copy with every original.
package copies

import (
	"context"
	"fmt"
	"hash/fnv"
	"io"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"runtime"
	"slices"

	"github.com/gabriel-vasile/mimetype"
	"golang.org/x/sync/errgroup"

	"mirnode/internal/media/likeness/scan"
	"mirnode/iscc"
)

// Options change what Measure does.
type Options struct {
	// Tuning selects the first, third and so on of the files, instead of the second and fourth.
	Tuning bool
	// Seed decides the positions and sizes of crops, bars and excerpts, and the generated documents.
	Seed uint64
	// Documents is how many pages, slides, title cards, chats and letters to generate for each half.
	Documents int
	// Browser is the Chromium program that reads the videos a second time. If it is empty, the rows
	// for the browser are left out.
	Browser string
	// Keep is a folder in which the copies stay. If it is empty, they are deleted.
	Keep string
	// Unrelated is a folder with thousands of different photographs, in which wrong matches are counted.
	Unrelated string
	// Layouts is a folder with real documents or screenshots that differ in their words.
	Layouts string
	// Cache is a file that keeps the codes of the pictures in those two folders, by their paths.
	Cache string

	// Pairs is a file with lines of "SIGNED COPY KIND", which name real copies among the JPEG and PNG
	// pictures. No copies are made then, and the options above are ignored. If the first file is an MP4,
	// all are videos, and those of the kind "fake" are also forwarded.
	Pairs string
	// Distinct says that those pictures all differ. Each is looked up as it is, to count wrong matches.
	Distinct bool
	// Speed measures how long each picture takes to sign and to look up, instead of counting matches.
	// bench.MeasureCopies also times look-ups of videos, for which the running program must be mir.
	Speed bool
	// Speech measures sound codes on the files *.flac and *.wav instead. Of the options, only Seed applies.
	Speech bool
	// Against is another build of mir. If it is set, bench.MeasureCopies compares the speed of its commands
	// with those of the running program, and with Browser also the speed of its page.
	Against string
}

// sample is an original with the codes that its signer publishes, or a copy with the codes that its
// reader asks for.
type sample struct {
	source  string // the path of the original
	path    string
	row     string // the kind of copy, or empty for an original
	own     iscc.Code
	further scan.Codes
}

// source is an original, and the way to make its copies at paths that begin with a prefix.
type source struct {
	path     string
	measured bool // whether it belongs to the selected half
	copy     func(ctx context.Context, random *rand.Rand, path, prefix string) ([]sample, error)
}

// Measure writes the table for the files *.jpg and *.mp4 below dir. Originals of both halves can be
// matched wrongly, but only those of the selected half are copied.
func Measure(ctx context.Context, out io.Writer, dir string, options Options) error {
	if options.Speed {
		return measureSpeed(ctx, out, dir)
	}
	if options.Speech {
		return measureSpeech(ctx, out, dir, options)
	}
	if options.Pairs != "" || options.Distinct {
		return measureReal(ctx, out, dir, options)
	}
	sources, err := findSources(dir, options)
	if err != nil {
		return err
	}
	work := options.Keep
	if work == "" {
		if work, err = os.MkdirTemp("", "mir-copies-"); err != nil {
			return err
		}
		defer os.RemoveAll(work) //nolint:errcheck // a temporary folder
	}
	if err := os.MkdirAll(work, 0o700); err != nil {
		return err
	}
	documents, err := writeDocuments(work, options)
	if err != nil {
		return err
	}
	originals, copies, err := readAll(ctx, append(sources, documents...), work, options)
	if err != nil {
		return err
	}
	rows := compare(originals, copies)
	if options.Browser != "" {
		published, asked, err := readInBrowser(ctx, options.Browser, originals, copies)
		if err != nil {
			return err
		}
		rows = append(rows, compare(published, asked)...)
	}
	if err := writeTable(out, rows, originals); err != nil {
		return err
	}
	details, err := measureDetails(ctx, sources, options)
	if err != nil {
		return err
	}
	if _, err := fmt.Fprint(out, details); err != nil {
		return err
	}
	return writeSummary(ctx, out, rows, details, options)
}

func findSources(dir string, options Options) (sources []source, _ error) {
	paths := map[string][]string{}
	err := filepath.WalkDir(dir, func(path string, _ fs.DirEntry, err error) error {
		paths[filepath.Ext(path)] = append(paths[filepath.Ext(path)], path)
		return err
	})
	if err != nil {
		return nil, err
	}
	for i, path := range paths[".jpg"] {
		sources = append(sources, source{path, options.selects(i), copyPhotograph})
	}
	for i, path := range paths[".mp4"] {
		sources = append(sources, source{path, options.selects(i), copyVideo})
	}
	if !slices.ContainsFunc(sources, func(s source) bool { return s.measured }) {
		return nil, fmt.Errorf("%s needs at least two *.jpg or two *.mp4 files, because only half are measured", dir)
	}
	return sources, nil
}

func (o Options) selects(i int) bool { return (i%2 == 0) == o.Tuning }

// random returns the same numbers for a name, whatever other files are measured.
func (o Options) random(name string) *rand.Rand {
	hash := fnv.New64a()
	_, _ = hash.Write([]byte(name))                    // a hash takes everything
	return rand.New(rand.NewPCG(o.Seed, hash.Sum64())) //nolint:gosec // a benchmark must be repeatable
}

// readAll makes the copies in the folder work, and the codes of all files.
func readAll(
	ctx context.Context, sources []source, work string, options Options,
) (originals, copies []sample, _ error) {
	originals = make([]sample, len(sources))
	made := make([][]sample, len(sources))
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(runtime.GOMAXPROCS(0))
	for i, s := range sources {
		group.Go(func() (err error) {
			originals[i] = sample{source: s.path, path: s.path}
			if err := originals[i].read(ctx, (*scan.File).Publish); err != nil || !s.measured {
				return err
			}
			name := filepath.Base(s.path)
			prefix := filepath.Join(work, fmt.Sprintf("%d-%s-", i, name))
			if made[i], err = s.copy(ctx, options.random(name), s.path, prefix); err != nil {
				return fmt.Errorf("copying %s: %w", s.path, err)
			}
			for j := range made[i] {
				made[i][j].source = s.path
				if err := made[i][j].read(ctx, (*scan.File).Ask); err != nil {
					return err
				}
			}
			return nil
		})
	}
	err := group.Wait()
	return originals, slices.Concat(made...), err
}

func (s *sample) read(ctx context.Context, further func(*scan.File, context.Context) (scan.Codes, error)) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	mediaType, err := mimetype.DetectFile(s.path)
	if err != nil {
		return err
	}
	file := scan.NewFile(s.path, mediaType.String())
	if s.further, err = further(file, ctx); err != nil {
		return fmt.Errorf("%s: %w", s.path, err)
	}
	s.own, _ = file.Code(ctx) // a readable file only lacks one if it is blank
	return nil
}
