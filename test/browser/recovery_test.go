package browser_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"mirnode/cluster"
	"mirnode/internal/testkit/pgtest"
	"mirnode/internal/testkit/testtier"
)

func TestRecovery(t *testing.T) {
	t.Parallel()
	runScripts(t, "recovery/*.test.mjs", cluster.Options{Nodes: 1, Accounts: true})
}

func TestRecoveryOnPostgres(t *testing.T) {
	testtier.Soak(t)
	t.Parallel()
	key := filepath.Join(t.TempDir(), "key")
	if err := os.WriteFile(key, []byte(strings.Repeat("ab", 32)+"\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	flags := []string{"--store-url=" + pgtest.StartSingle(t).URL("node"), "--accounts-key-file=" + key}
	runScripts(t, "recovery/*.test.mjs",
		cluster.Options{Nodes: 1, Accounts: true, Flags: func(int) []string { return flags }})
}
