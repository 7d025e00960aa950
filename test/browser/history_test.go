package browser_test

import (
	"testing"

	"mirnode/cluster"
)

// TestSharedHistory has a cluster of its own, since it kills a node.
func TestSharedHistory(t *testing.T) {
	t.Parallel()
	invited := func(int) []string { return []string{"--accounts-signup", "invited"} }
	runScripts(t, "history/*.test.mjs", cluster.Options{Nodes: 3, Accounts: true, Flags: invited})
}
