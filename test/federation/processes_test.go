package federation_test

import (
	"context"
	"encoding/json"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"mirnode/client"
	"mirnode/cluster"
	"mirnode/internal/testkit/clustertest"
	"mirnode/internal/testkit/pgtest"
	"mirnode/internal/testkit/proctest"
	"mirnode/protocol"
)

// secondProcess starts another process of the first node, and returns its client.
func (w *world) secondProcess(flags []string) *client.Client {
	c, err := client.New(w.process(flags), client.Options{Patience: client.NoRetries})
	w.Must(err)
	return c
}

// process starts another process of the first node, and returns its URL.
func (w *world) process(flags []string) string { return w.processUntil(w.t.Context(), flags) }

func (w *world) processUntil(ctx context.Context, flags []string) string {
	program, err := clustertest.Program()
	dir := w.t.TempDir()
	ready := filepath.Join(dir, "ready.json")
	process := exec.CommandContext(ctx, program, slices.Concat([]string{
		"node", "--config", w.Node(0).ConfigFile, "--data-dir", filepath.Join(dir, "data"), "--ready-file", ready,
		"--listen", "127.0.0.1:0",
	}, longKeys, clustertest.NodeFlags(flags...))...)
	process.Env = append(os.Environ(), "MIR_OPERATOR_LISTEN=127.0.0.1:0") // a flag may override it
	proctest.NewGroup(w.t).Add(process)
	process.Stderr = w.t.Output()
	w.Must(err, process.Start())
	w.t.Cleanup(func() { _ = process.Wait() })
	var note struct{ URL string }
	w.Await("the second process listens", func(context.Context) error {
		data, err := os.ReadFile(ready)
		return errors.Join(err, json.Unmarshal(data, &note))
	})
	return note.URL
}

// awaitLeader waits until a process answers a request that needs the leader.
func (w *world) awaitLeader(process *client.Client) {
	w.Await("there is a leader", func(ctx context.Context) error {
		_, err := process.WithAPIKey("any").Peers(ctx)
		return err
	})
}

// TestProcessesWithAPeer has a node of two processes on PostgreSQL, and a peer on files.
func TestProcessesWithAPeer(t *testing.T) {
	t.Parallel()
	masterKey := filepath.Join(t.TempDir(), "master-key")
	database := []string{"--store-url=" + pgtest.Start(t).URL("node"), "--accounts-key-file=" + masterKey}
	if err := os.WriteFile(masterKey, []byte(strings.Repeat("5a", 32)), 0o600); err != nil {
		t.Fatal(err)
	}
	w := startWorld(t, cluster.Options{Nodes: 2, Flags: func(i int) []string { return [][]string{database, nil}[i] }})
	follower := w.secondProcess(database)
	takes := func(claim *protocol.Claim) {
		w.Await("the second process takes a claim", func(ctx context.Context) error {
			_, err := follower.SubmitClaim(ctx, claim.Raw())
			return err
		})
	}
	claims := w.claims(3)
	takes(claims[0])
	w.submit(1, claims[1])
	w.awaitClaims([]int{0, 1}, claims[:2]...)
	if _, err := follower.Claim(t.Context(), claims[1].ID()); err != nil {
		t.Error("a claim that the leader mirrored:", err)
	}

	w.Await("the peer is a witness", func(ctx context.Context) error {
		note, err := follower.Log().CosignedCheckpoint(ctx)
		if err == nil && !strings.Contains(string(note), "— "+w.origin(1).Domain) {
			err = errors.New("no cosignature")
		}
		return err
	})
	// It has watched the log all the time, so it needs no peer to confirm its end.
	w.Must(w.Kill(1), w.Kill(0))
	w.awaitLeader(follower)
	takes(claims[2])
}
