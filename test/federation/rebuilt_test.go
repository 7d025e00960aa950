package federation_test

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"testing"

	"mirnode/client"
	"mirnode/cluster"
	"mirnode/internal/testkit/bubble"
)

func TestANodeThatLostItsDataKeepsItsGoodBackups(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		backups := t.TempDir()
		w := startWorld(t, cluster.Options{Nodes: 2, Flags: func(i int) []string {
			if i > 0 {
				return nil
			}
			return []string{"--backup-dir=" + backups, "--backup-keep=1", "--backup-every=2s"}
		}})
		named := func(series string) []string {
			files, _ := filepath.Glob(filepath.Join(backups, "node1.test-scheduled-"+series+"2*"))
			return files
		}
		awaitCounts := func(whole, rebuilt int) {
			t.Helper()
			w.Await("the backups are written", func(context.Context) error {
				if len(named("")) != whole || len(named("rebuilt-")) != rebuilt {
					return fmt.Errorf("there are %v and %v, want %d and %d", named(""), named("rebuilt-"), whole, rebuilt)
				}
				return nil
			})
		}
		w.submit(0, w.claims(3)...)
		w.awaitAgreement()
		awaitCounts(1, 0)
		w.Must(w.Stop(0), os.RemoveAll(w.Node(0).DataDir))
		good := named("")[0]

		w.restart(0)
		awaitCounts(1, 1)
		if got := named("")[0]; got != good {
			t.Errorf("the whole backup is now %s, want still %s", got, good)
		}

		answer, err := w.Operator(0).Do(t.Context(), client.Request{
			Method: http.MethodPost, Path: "/admin/restore/acknowledge", Body: []byte("{}"),
		})
		w.Must(err)
		w.Must(answer.Err())
		awaitCounts(1, 0)
	})
}
