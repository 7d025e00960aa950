package copies

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strings"
)

// writeSummary writes the figures by which the grades are judged: how often a wrong file reaches the
// headline, and how often the right one does.
func writeSummary(ctx context.Context, out io.Writer, rows []*row, details *detailTable, options Options) error {
	unrelated, notes := "not measured without --unrelated", ""
	if options.Unrelated != "" {
		t, err := measureTail(ctx, options.Unrelated, options, sameScene(ctx))
		if err != nil {
			return err
		}
		unrelated, notes = fmt.Sprintf("%d of %d pairs", t.strong, t.readers*(t.pictures-1)), t.describe("unrelated pictures")
	}
	headlines, documents, wrong := map[string]string{}, 0, 0
	for _, r := range rows {
		headlines[r.name] = fmt.Sprintf("%.1f %%", 100*float64(r.strong)/float64(r.copies))
		for _, kind := range documentKinds {
			if strings.HasPrefix(r.name, kind.name) {
				documents, wrong = documents+r.copies, wrong+r.wrongStrong
			}
		}
	}
	layouts := fmt.Sprintf("%d for %d drawn documents", wrong, documents)
	if options.Layouts != "" {
		t, err := measureTail(ctx, options.Layouts, options, sameFile)
		if err != nil {
			return err
		}
		layouts += fmt.Sprintf("; %d for %d real ones", t.strong, t.readers)
		notes += t.describe("real documents")
	}
	honest := "not measured without photographs"
	if headlines[halvedRow] != "" {
		honest = headlines[halvedRow] + "; " + headlines[croppedRow]
	}
	_, err := fmt.Fprintf(out, "\n| case | measured |\n|---|---|\n"+
		"| wrong headlines among unrelated pictures | %s |\n"+
		"| other words in the same layout, reaching the headline | %s |\n"+
		"| honest copies of photographs that reach the headline: re-encoded; cropped by up to 10 %% | %s |\n%s"+
		"| caption bar; blurred background | %s; %s |\n%s", unrelated, layouts, honest, details.summary(),
		foundIn(rows, captionRow), foundIn(rows, storyRow, backdropRow), notes)
	return err
}

// foundIn says how many copies of some rows lead to their original.
func foundIn(rows []*row, names ...string) string {
	found, copies := 0, 0
	for _, r := range rows {
		if slices.Contains(names, r.name) {
			found, copies = found+r.found, copies+r.copies
		}
	}
	return shareOf(found, copies)
}

func shareOf(hits, copies int) string {
	if copies == 0 {
		return "not measured"
	}
	return fmt.Sprintf("%.1f %% (%d of %d)", 100*float64(hits)/float64(copies), hits, copies)
}
