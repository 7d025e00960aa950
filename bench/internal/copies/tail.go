package copies

import (
	"bytes"
	"context"
	"fmt"
	"math"
	"os"
	"slices"
	"strings"

	"mirnode/internal/format/likeness"
	"mirnode/iscc"
)

const (
	// The slope of the tail is taken between these two values of likeness.Doubt. Doubt is never less
	// than distance, so widestDistance leaves out no pair within them.
	nearDoubt, farDoubt = 36, widestDistance
	// fewestPairs is how many pairs within nearDoubt an extrapolation needs.
	fewestPairs = 5
)

// tail counts how often pictures that have nothing to do with each other match.
type tail struct {
	pictures, readers int
	related           int // pairs that were left out
	listed, strong    int // pairs that a node would find, and those that it would put in a headline
	doubts            []int
	examples          []string // of the pairs within nearDoubt, so that people can look at them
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
	if reader.Path == signer.Path || !listed && doubt > farDoubt {
		return nil
	}
	if same, err := related(reader, signer); same || err != nil {
		t.related++
		return err
	}
	t.doubts = append(t.doubts, doubt)
	if listed {
		t.listed++
	}
	if strong {
		t.strong++
	}
	if doubt <= nearDoubt {
		t.examples = append(t.examples, fmt.Sprintf("%s and %s have a doubt of %d.", reader.Path, signer.Path, doubt))
	}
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

func (t *tail) within(doubt int) (pairs int) {
	for _, d := range t.doubts {
		if d <= doubt {
			pairs++
		}
	}
	return pairs
}

// perThousand returns how many of 1,000 look-ups among a million pictures would have a wrong match,
// if so many of the measured pairs were one.
func (t *tail) perThousand(pairs float64) float64 {
	return 1e3 * 1e6 * pairs / float64(t.readers) / float64(t.pictures-1)
}

// extrapolated continues the tail to likeness.MostDoubt, assuming that each bit divides the number of
// pairs by the same factor.
func (t *tail) extrapolated() string {
	near, far := float64(t.within(nearDoubt)), float64(t.within(farDoubt))
	counted := fmt.Sprintf("counted: %d of %d pairs, or %.1f in 1,000", t.strong, t.readers*(t.pictures-1),
		t.perThousand(float64(t.strong)))
	if near < fewestPairs {
		return "too few pairs to extrapolate; " + counted
	}
	pairs := near * math.Pow(near/far, float64(nearDoubt-likeness.MostDoubt)/(farDoubt-nearDoubt))
	return fmt.Sprintf("%.2f in 1,000 look-ups; %s", t.perThousand(pairs), counted)
}

// describe says what the figures of a tail rest on.
func (t *tail) describe(kind string) string {
	var text strings.Builder
	fmt.Fprintf(&text, "\n%d %s were looked up among %d, leaving out %d related pairs.\n%d wrong pairs were listed.",
		t.readers, kind, t.pictures, t.related, t.listed)
	text.WriteString(" Wrong pairs by their greatest doubt:")
	for doubt := farDoubt; doubt >= likeness.MostDoubt; doubt -= 4 {
		fmt.Fprintf(&text, " %d: %d.", doubt, t.within(doubt))
	}
	for _, example := range t.examples {
		text.WriteString("\n" + example)
	}
	return text.String() + "\n"
}
