package browser_test

import (
	"testing"

	"mirnode/cluster"
	"mirnode/internal/testkit/pgtest"
)

func TestRecovery(t *testing.T) {
	t.Parallel()
	runScripts(t, "recovery/*.test.mjs", cluster.Options{Nodes: 1, Accounts: true})
}

func TestRecoveryOnPostgres(t *testing.T) {
	t.Parallel()
	flags := []string{"--store-url=" + pgtest.StartSingle(t).URL("node")}
	runScripts(t, "recovery/*.test.mjs",
		cluster.Options{Nodes: 1, Accounts: true, Flags: func(int) []string { return flags }})
}
