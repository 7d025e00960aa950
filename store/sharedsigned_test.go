package store_test

import (
	"testing"

	"mirnode/internal/testkit/pgtest"
	"mirnode/store"
)

// A peer or a client may show a checkpoint that another process signed a moment ago.
func TestAnotherProcessesCheckpointIsNoLossOnPostgres(t *testing.T) {
	t.Parallel()
	url, o := pgtest.Start(t).URL("s"), withLog(store.Options{})
	leader, follower := openProcess(t, url, t.TempDir(), false, o), openProcess(t, url, t.TempDir(), true, o)
	mustAppend(t, follower.Store, claimsFrom(t, 0, 1)...)
	logs, _ := follower.LogStatuses(0, 1)
	if err := leader.RequireCheckpoint(t.Context(), logs[0].Checkpoint, "a peer"); err != nil {
		t.Fatal(err)
	}
	if err := leader.Unheld(); err != nil {
		t.Error(err)
	}
}
