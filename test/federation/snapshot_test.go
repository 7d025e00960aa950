package federation_test

import (
	"context"
	"errors"
	"net/http"
	"os"
	"testing"

	"mirnode/client"
	"mirnode/cluster"
	"mirnode/internal/testkit/bubble"
)

// TestASnapshotOfTheWholeMachine puts back the files outside the data folder too, so that only a peer
// can show the node what has happened.
func TestASnapshotOfTheWholeMachine(t *testing.T) { bubble.Test(t, testASnapshotOfTheWholeMachine) }

func testASnapshotOfTheWholeMachine(t *testing.T) {
	w := startWorld(t, cluster.Options{Nodes: 2})
	claims := w.claims(2)
	w.submit(0, claims[0])
	data, copied := w.Node(0).DataDir, t.TempDir()
	w.Must(w.Stop(0), os.CopyFS(copied, os.DirFS(data)))
	signed, first := os.ReadFile(data + ".signed")
	revocations, second := os.ReadFile(data + ".signed.revocations")
	w.Must(first, second)
	w.restart(0)
	_, err := w.Operator(0).Do(t.Context(), client.Request{
		Method: http.MethodPost, Path: "/admin/claims/" + claims[0].ID() + "/erase", Body: []byte(`{"reason":"asked for"}`),
	})
	w.Must(err)
	w.submit(0, claims[1])
	w.awaitClaims([]int{1}, claims[1])

	w.Must(w.Kill(0), os.RemoveAll(data), os.CopyFS(data, os.DirFS(copied)),
		os.WriteFile(data+".signed", signed, 0o600), os.WriteFile(data+".signed.revocations", revocations, 0o600))
	w.restart(0)
	if _, err := w.Client(0).Claim(t.Context(), claims[0].ID()); status(err) != http.StatusGone {
		t.Errorf("the erased claim: %v", err)
	}
	w.Await("the operator is asked for a full review", func(ctx context.Context) error {
		s, err := w.Operator(0).Status(ctx)
		if err == nil && (s.Machine.Restore == nil || !s.Machine.Restore.Incomplete) {
			err = errors.New("it is not")
		}
		return err
	})
}
