package federation_test

import (
	"context"
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"mirnode/client"
	"mirnode/cluster"
	"mirnode/internal/testkit/pgtest"
)

// The new leader finds that its peer holds entries that the old one signed.
func TestAFailoverIsNoRestore(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	masterKey, operator := filepath.Join(dir, "master-key"), "unix:"+filepath.Join(dir, "operator")
	database := []string{"--store-url=" + pgtest.Start(t).URL("node"), "--accounts-key-file=" + masterKey}
	if err := os.WriteFile(masterKey, []byte(strings.Repeat("5a", 32)), 0o600); err != nil {
		t.Fatal(err)
	}
	w := startWorld(t, cluster.Options{Nodes: 2, Flags: func(i int) []string { return [][]string{database, nil}[i] }})
	follower := w.secondProcess(append([]string{"--operator-listen=" + operator}, database...))
	claims := w.claims(3)
	takes := func(i int) {
		w.Await("the second process takes a claim", func(ctx context.Context) error {
			_, err := follower.SubmitClaim(ctx, claims[i].Raw())
			return err
		})
	}
	takes(0)
	w.submit(0, claims[1])
	w.awaitClaims([]int{1}, claims[:2]...)
	w.Must(w.Kill(0))
	w.awaitLeader(follower)
	takes(2)

	// The command exits with 1 if anything needs attention.
	out, _ := program{dir: dir}.result(t.Context(), "status", "--json", "--operator", operator, "--retry-for", "1m")
	var status client.Status
	if w.Must(json.Unmarshal([]byte(out), &status)); !status.Machine.Leads || status.Machine.Restore != nil {
		t.Errorf("it leads: %v; restore: %+v", status.Machine.Leads, status.Machine.Restore)
	}
}
