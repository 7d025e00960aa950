package copies

import (
	"context"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"mirnode/internal/reading/position"
)

// realPair names a picture and a real copy of it by their file names, without folders.
type realPair struct{ signed, copied, kind string }

// readPairs reads lines of "SIGNED COPY KIND". It skips empty lines, and those that begin with "#".
func readPairs(path string) (pairs []realPair, _ error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	for i, line := range strings.Split(string(text), "\n") {
		switch fields := strings.Fields(line); {
		case len(fields) == 0 || strings.HasPrefix(line, "#"):
		case len(fields) != 3:
			return nil, fmt.Errorf("%s, line %d: expected two file names and the kind of copy", path, i+1)
		default:
			pairs = append(pairs, realPair{fields[0], fields[1], fields[2]})
		}
	}
	if len(pairs) == 0 {
		return nil, fmt.Errorf("%s lists no pairs", path)
	}
	return pairs, nil
}

// realTable counts findings, with two rows for each kind of pair.
type realTable struct {
	rows  map[string][]finding
	notes []string
}

// measureReal writes the table for Options.Pairs or Options.Distinct.
func measureReal(ctx context.Context, out io.Writer, dir string, options Options) (err error) {
	var pairs []realPair
	if options.Pairs != "" {
		if pairs, err = readPairs(options.Pairs); err != nil {
			return err
		}
		if filepath.Ext(pairs[0].signed) == ".mp4" {
			return measureVideos(ctx, out, dir, pairs)
		}
	}
	t := realTable{rows: map[string][]finding{}}
	pictures, err := t.read(ctx, dir)
	switch {
	case err != nil:
	case pairs != nil:
		err = t.countPairs(ctx, pictures, pairs)
	default:
		err = t.countDistinct(ctx, pictures)
	}
	if err == nil {
		_, err = io.WriteString(out, t.String())
	}
	return err
}

// read returns the pictures below a folder, and notes those that cannot be read.
func (t *realTable) read(ctx context.Context, dir string) (pictures []*realPicture, _ error) {
	paths, err := FindPictures(dir)
	if err != nil {
		return nil, err
	}
	for _, path := range paths {
		switch p, err := readReal(ctx, path); {
		case ctx.Err() != nil:
			return nil, ctx.Err()
		case err != nil:
			t.note("Left out %v.", err)
		default:
			pictures = append(pictures, p)
		}
	}
	if len(pictures) < 2 {
		return nil, fmt.Errorf("%s needs at least two JPEG or PNG pictures", dir)
	}
	return pictures, nil
}

func (t *realTable) note(format string, args ...any) {
	t.notes = append(t.notes, fmt.Sprintf(format, args...))
}

// countPairs denies all pictures, and looks up each copy among the others.
func (t *realTable) countPairs(ctx context.Context, pictures []*realPicture, pairs []realPair) error {
	named := map[string]*realPicture{}
	for _, p := range pictures {
		named[filepath.Base(p.Path)] = p
	}
	denied := deny(pictures)
	for _, pair := range pairs {
		signed, copied := named[pair.signed], named[pair.copied]
		if signed == nil || copied == nil {
			return fmt.Errorf("%s or %s is not a readable picture in the folder", pair.signed, pair.copied)
		}
		found, err := denied.lookUp(ctx, copied)
		if err != nil {
			return err
		}
		var f finding
		if at := slices.IndexFunc(found, func(f finding) bool { return f.signed == signed }); at >= 0 {
			f = found[at]
		}
		if f.with == "" {
			t.note("%s does not lead to %s.", pair.copied, pair.signed)
		}
		t.rows[pair.kind] = append(t.rows[pair.kind], f)
		t.rows["all"] = append(t.rows["all"], f)
	}
	t.note("%d copies were looked up among %d pictures.", len(pairs), len(pictures))
	return nil
}

// countDistinct denies all pictures, and looks up each among the others. It names the pairs that reach
// a headline, so that people can look at them.
func (t *realTable) countDistinct(ctx context.Context, pictures []*realPicture) error {
	const row = "wrong"
	t.rows[row] = nil
	leads := func(m position.Match) bool { return m != "" && !m.Weak() }
	denied := deny(pictures)
	for _, reader := range pictures {
		found, err := denied.lookUp(ctx, reader)
		if err != nil {
			return err
		}
		for _, f := range found {
			if f.with == "" || f.signed.hash == reader.hash {
				continue
			}
			t.rows[row] = append(t.rows[row], f)
			if leads(f.with) || leads(f.without) {
				t.note("%s leads to %s: %q with a detail code, %q without.", reader.Path, f.signed.Path, f.with, f.without)
			}
		}
	}
	t.note("Each of %d pictures was looked up among the others.", len(pictures))
	return nil
}

// String returns the table in Markdown, with a column for each kind of match, and then the notes.
func (t *realTable) String() string {
	columns := []position.Match{
		position.MatchCopy, position.MatchAlike, position.MatchPart, position.MatchCrop, position.MatchDiffers,
		position.MatchOverlap, position.MatchRelated, position.MatchLayout,
	}
	var text strings.Builder
	text.WriteString("| kind | detail codes | pairs | found | no difference |")
	for _, match := range columns {
		fmt.Fprintf(&text, " %s |", match)
	}
	text.WriteString("\n|" + strings.Repeat("---|", 5+len(columns)))
	for _, kind := range slices.Sorted(maps.Keys(t.rows)) {
		pairs, unchanged := len(t.rows[kind]), 0
		with, without := map[position.Match]int{}, map[position.Match]int{}
		for _, f := range t.rows[kind] {
			with[f.with]++
			without[f.without]++
			if f.unchanged {
				unchanged++
			}
		}
		write := func(label string, counts map[position.Match]int, unchanged int) {
			fmt.Fprintf(&text, "\n| %s | %s | %d | %d | %d |", kind, label, pairs, pairs-counts[""], unchanged)
			for _, match := range columns {
				fmt.Fprintf(&text, " %d |", counts[match])
			}
		}
		write("with", with, unchanged)
		write("without", without, 0)
	}
	return text.String() + "\n\n" + strings.Join(t.notes, "\n") + "\n"
}
