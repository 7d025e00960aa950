package audit_test

import (
	"encoding/json"
	"os"
	"path/filepath"
	"testing"
	"time"

	"mirnode/internal/serving/services/audit"
	"mirnode/internal/testkit/fixture"
)

// Each of these releases wrote and compacted a file with 25 rows each of Anna and Ben, after 8,152 rows that
// have expired. Forty rows are therefore in a full segment, which is packed since 6731e794, and ten are in
// the open one. roots.json has what the public log was given.
func TestAccessLogsOfReleasesOpenWhole(t *testing.T) {
	for _, release := range []string{"30da71a6", "6731e794", "c356cf87", "2c788bb0", "1fe2efed", "2079d7fc"} {
		t.Run(release, func(t *testing.T) {
			inWorld(t, func(t *testing.T, w *world) {
				w.openFileOf(release)
				w.proved(50)
				if rows := w.read(audit.Query{Of: []string{"acc_anna"}}); len(rows) != 25 {
					t.Errorf("Anna has %d rows, want 25", len(rows))
				}
				w.must(w.Forget(t.Context(), "acc_ben"))
				w.add(1, audit.Row{Account: "acc_anna"})
				w.pass(25 * time.Hour)
				w.proved(26)
			})
		})
	}
}

// openFileOf replaces the log with that of a release, and sets the clock to the time of its last root.
func (w *world) openFileOf(release string) {
	w.t.Helper()
	w.must(w.Close())
	dir := filepath.Dir(w.path)
	fixture.Unpack(w.t, filepath.Join("testdata", release), dir)
	roots, err := os.ReadFile(filepath.Join(dir, "roots.json"))
	w.must(err)
	w.must(json.Unmarshal(roots, &w.roots))
	w.ahead.Store(int64(time.Until(w.roots[len(w.roots)-1].IngestedAt)))
	w.open()
}
