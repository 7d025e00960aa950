package copies

import (
	"context"
	"fmt"
	"io"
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
		"98 %%; 85 %% | %s |\n%s%s", unrelated, layouts, honest, details.aims(), notes)
	return err
}
