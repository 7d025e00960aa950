package copies

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"slices"
	"strings"

	"mirnode/internal/media/likeness"
	"mirnode/iscc"
)

// tail counts how often pictures that have nothing to do with each other match.
type tail struct {
	pictures, readers int
	related           int      // pairs that were left out
	listed, strong    int      // pairs that a node would find, and those that it would put in a headline
	examples          []string // of the listed pairs, so that people can look at them
}

// measureTail looks up the selected half of the pictures below a folder among all of them. For
// tuning, the other half is left out altogether. related says which pairs are no wrong matches.
func measureTail(
	ctx context.Context, dir string, options Options, related func(a, b archived) (bool, error),
) (*tail, error) {
	all, err := readArchive(ctx, dir, options.Cache)
	if err != nil {
		return nil, err
	}
	var readers []archived
	for i, picture := range all {
		if options.selects(i) && !picture.Own.Blank() {
			readers = append(readers, picture)
		}
	}
	if options.Tuning {
		all = readers
	}
	if len(readers) == 0 || len(all) < 2 {
		return nil, fmt.Errorf("%s has too few JPEG or PNG pictures, because only half are measured", dir)
	}
	t, published := &tail{pictures: len(all), readers: len(readers)}, newShelf(all)
	for _, reader := range readers {
		if err := ctx.Err(); err != nil {
			return nil, err
		}
		for _, i := range published.near(reader) {
			if err := t.count(reader, all[i], related); err != nil {
				return nil, err
			}
		}
	}
	return t, nil
}

func (t *tail) count(reader, signer archived, related func(a, b archived) (bool, error)) error {
	q := &iscc.Query{Whole: reader.Own, Views: reader.Views}
	own := []iscc.Code{signer.Own}
	doubt := min(likeness.Doubt(q, own), likeness.Doubt(q, signer.Crops))
	listed, strong := judge(q, own, signer.Crops)
	if reader.Path == signer.Path || !listed {
		return nil
	}
	if same, err := related(reader, signer); same || err != nil {
		t.related++
		return err
	}
	t.listed++
	if strong {
		t.strong++
	}
	t.examples = append(t.examples, fmt.Sprintf("%s and %s have a doubt of %d.", reader.Path, signer.Path, doubt))
	return nil
}

// judge reports whether a node would list a file that has these records, and as a strong match.
func judge(q *iscc.Query, records ...[]iscc.Code) (listed, strong bool) {
	asked := append([]iscc.Code{q.Whole}, q.Views...)
	for _, codes := range records {
		matches := slices.ContainsFunc(asked, func(code iscc.Code) bool {
			return code.Bits > 0 && slices.ContainsFunc(codes, code.Similar)
		})
		if matches || likeness.Agreeing(q.Frames, codes) > 0 {
			grade, _ := likeness.GradeOf(q, codes)
			listed, strong = true, strong || grade == likeness.Strong
		}
	}
	return listed, strong
}

// sameFile takes only a file that a collection has twice as related. Two screenshots with one layout
// have much of their texture in common.
func sameFile(a, b archived) (bool, error) {
	first, err := os.ReadFile(a.Path)
	if err != nil {
		return false, err
	}
	second, err := os.ReadFile(b.Path)
	return bytes.Equal(first, second), err
}

// sameScene returns a function that compares the textures of two photographs.
func sameScene(ctx context.Context) func(a, b archived) (bool, error) {
	known := map[string]*texture{}
	return func(a, b archived) (_ bool, err error) {
		for _, path := range []string{a.Path, b.Path} {
			if known[path] != nil {
				continue
			}
			if known[path], err = readTexture(ctx, path); err != nil {
				return false, err
			}
		}
		return known[a.Path].correlation(known[b.Path]) >= duplicateCorrelation, nil
	}
}

// describe says what the figures of a tail rest on.
func (t *tail) describe(kind string) string {
	var text strings.Builder
	fmt.Fprintf(&text, "\n%d %s were looked up among %d, leaving out %d related pairs.\n%d wrong pairs were listed.",
		t.readers, kind, t.pictures, t.related, t.listed)
	for _, example := range t.examples {
		text.WriteString("\n" + example)
	}
	return text.String() + "\n"
}
