package browser_test

import (
	"testing"

	"mirnode/cluster"
)

// TestSharedHistory has a cluster of its own, since it kills a node. The nodes form a chain, so the
// first and the last are three hops apart.
func TestSharedHistory(t *testing.T) {
	t.Parallel()
	neighbours := []string{"node2.test", "node1.test,node3.test", "node2.test,node4.test", "node3.test"}
	flags := func(i int) []string {
		return []string{
			"--accounts-signup=invited", "--peers-admission=transitive", "--peers-domains=" + neighbours[i],
			"--peers-poll-every=250ms",
		}
	}
	runScripts(t, "history/*.test.mjs", cluster.Options{Nodes: len(neighbours), Accounts: true, Flags: flags})
}
