package copies

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strings"
)

// writeAims writes the figures by which the grades are judged: how often a wrong file reaches the
// headline, and how often the right one does.
func writeAims(ctx context.Context, out io.Writer, rows []*row, details *detailTable, options Options) error {
	unrelated, notes := "not measured without --unrelated", ""
	if options.Unrelated != "" {
		t, err := measureTail(ctx, options.Unrelated, options, sameScene(ctx))
		if err != nil {
			return err
		}
		unrelated, notes = t.extrapolated(), t.describe("unrelated pictures")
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
	_, err := fmt.Fprintf(out, "\n| case | aim | measured |\n|---|---|---|\n"+
		"| wrong headline among a million pictures | under 1 in 1,000 look-ups | %s |\n"+
		"| other words in the same layout, reaching the headline | none | %s |\n"+
		"| honest copies of photographs that reach the headline: re-encoded; cropped by up to 10 %% | "+
		"98 %%; 85 %% | %s |\n%s"+
		"| caption bar; blurred background | 90 %%; 80 %% | %s; %s |\n%s", unrelated, layouts, honest, details.aims(),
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
