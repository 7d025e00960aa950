package copies

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"mirnode/internal/media/likeness"
	"mirnode/internal/media/likeness/scan"
	"mirnode/iscc"
)

// row counts what the copies of one kind find. The counts that end in Own are those of the ISO code
// alone, and wrongFurther counts the wrong pairs that only the further codes bring together.
type row struct {
	name                   string
	copies, codes          int
	foundOwn, found        int
	wrongOwn, wrongFurther int
	strong, wrongStrong    int // copies whose original reaches the headline, and other files that do
	nearest                int // bits between the codes of a copy and of another file, own pairs apart
}

// compare compares every copy with every original.
func compare(originals, copies []sample) (rows []*row) {
	for _, c := range copies {
		at := slices.IndexFunc(rows, func(r *row) bool { return r.name == c.row })
		if at < 0 {
			at, rows = len(rows), append(rows, &row{name: c.row, nearest: iscc.MaxBits})
		}
		rows[at].copies++
		rows[at].codes += len(c.further.List)
		for _, original := range originals {
			rows[at].count(c.framedFor(original), original)
		}
	}
	return rows
}

// framedFor returns the copy in the first of its framings that matches an original strongly, or else at all.
func (s sample) framedFor(original sample) sample {
	if len(s.further.Reframed) == 0 {
		return s
	}
	best, found := s, false
	for _, codes := range append([]scan.Codes{s.further}, s.further.Reframed...) {
		framed := s
		framed.further = codes
		if matches, _ := matchFurther(framed, original); !matches {
			continue
		}
		if _, strong := judge(codes.Query(s.own), []iscc.Code{original.own}, original.further.List); strong {
			return framed
		}
		if !found {
			best, found = framed, true
		}
	}
	return best
}

func (r *row) count(c, original sample) {
	own := c.own.Bits > 0 && c.own.Similar(original.own)
	further, distance := matchFurther(c, original)
	strong := false
	if own || further {
		_, strong = judge(c.further.Query(c.own), []iscc.Code{original.own}, original.further.List)
	}
	if c.source == original.source {
		if strong {
			r.strong++
		}
		if own {
			r.foundOwn++
		}
		if own || further {
			r.found++
		}
		return
	}
	r.nearest = min(r.nearest, distance)
	if strong {
		r.wrongStrong++
	}
	if own {
		r.wrongOwn++
	} else if further {
		r.wrongFurther++
	}
}

// matchFurther applies a node's rule to the pairs of codes of which at least one is a further code.
// It also returns the least distance among those pairs.
func matchFurther(c, original sample) (matches bool, nearest int) {
	nearest = iscc.MaxBits
	try := func(asked, published []iscc.Code) {
		for _, a := range asked {
			for _, p := range published {
				distance := a.Distance(p)
				nearest = min(nearest, distance)
				matches = matches || distance <= a.Threshold() && a.Similar(p)
			}
		}
	}
	if c.further.Video {
		if original.further.Video {
			try(c.further.List, original.further.List)
		}
		return matches && likeness.Agreeing(c.further.List, original.further.List) > 0, nearest
	}
	try(c.further.List, original.further.List)
	if c.own.Medium == iscc.Image {
		try([]iscc.Code{c.own}, original.further.List)
	}
	if original.own.Medium == iscc.Image {
		try(c.further.List, []iscc.Code{original.own})
	}
	return matches, nearest
}

func writeTable(out io.Writer, rows []*row, originals []sample) error {
	var text strings.Builder
	text.WriteString("| copy | copies | found by the ISO code | found by all codes | wrong by the ISO code | " +
		"wrong by further codes | nearest other file | codes asked | reach the headline | wrong headlines |\n|" +
		strings.Repeat("---|", 10) + "\n")
	for _, r := range rows {
		percent := func(n int) float64 { return 100 * float64(n) / float64(r.copies) }
		nearest := fmt.Sprint(r.nearest)
		if r.nearest == iscc.MaxBits {
			nearest = "none"
		}
		fmt.Fprintf(&text, "| %s | %d | %.0f %% | %.1f %% | %d | %d | %s | %d | %.1f %% | %d |\n", r.name, r.copies,
			percent(r.foundOwn), percent(r.found), r.wrongOwn, r.wrongFurther, nearest, r.codes/r.copies,
			percent(r.strong), r.wrongStrong)
	}
	fmt.Fprintf(&text, "\nThere are %d originals.\n", len(originals))
	for _, kind := range []struct {
		name  string
		video bool
	}{{"pictures", false}, {"videos", true}} {
		files, codes := 0, 0
		for _, original := range originals {
			if n := len(original.further.List); n > 0 && original.further.Video == kind.video {
				files, codes = files+1, codes+n
			}
		}
		if files > 0 {
			average := float64(codes) / float64(files)
			fmt.Fprintf(&text, "%d %s have further codes, %.1f on average.\n", files, kind.name, average)
		}
	}
	_, err := io.WriteString(out, text.String())
	return err
}
