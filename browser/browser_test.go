// Package browser_test shows the node's pages to a real Chromium. Each *.test.mjs is a person's way
// through them. The pictures that it takes are in bin/pictures.
package browser_test

import (
	"cmp"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"mirnode/cluster"
	"mirnode/internal/clustertest"
)

func TestMain(m *testing.M) { os.Exit(clustertest.Tests{M: m}.Run()) }

func TestPages(t *testing.T) {
	t.Parallel()
	runScripts(t, "*.test.mjs", cluster.Options{Nodes: 1, Accounts: true})
}

// TestPublicPages has a cluster of its own, since it kills nodes.
func TestPublicPages(t *testing.T) {
	t.Parallel()
	runScripts(t, "public/*.test.mjs", cluster.Options{Nodes: 3})
}

func runScripts(t *testing.T, pattern string, o cluster.Options) {
	scripts, err := filepath.Glob(pattern)
	if err != nil || len(scripts) == 0 {
		t.Fatal("there are no scripts", err)
	}
	pictures, err := filepath.Abs("../bin/pictures")
	if err != nil {
		t.Fatal(err)
	}
	c := clustertest.Start(t, o)
	c.Must(c.Announce()) // for `mir cluster kill`
	program, err := clustertest.Program()
	c.Must(err)
	mails := cluster.MailDir(c.State().Dir)
	if err := os.MkdirAll(mails, 0o700); err != nil {
		t.Fatal(err)
	}
	for _, script := range scripts {
		t.Run(strings.TrimSuffix(script, ".test.mjs"), func(t *testing.T) {
			t.Parallel()
			run := exec.CommandContext(t.Context(), "node", "--test", "--test-reporter=spec", script)
			run.Env = append(os.Environ(), "SITE="+cmp.Or(c.Node(0).AccountsURL, c.Node(0).URL), "MAILS="+mails, "PICTURES="+pictures,
				"PROGRAM="+program, "CLUSTER="+c.State().Dir, "FILES="+t.TempDir(), "OTHER_NODE="+c.Node(o.Nodes-1).URL)
			state := c.State()
			for _, setting := range state.Environment() {
				run.Env = append(run.Env, setting[0]+"="+setting[1])
			}
			if out, err := run.CombinedOutput(); err != nil {
				t.Errorf("%v (`make deps` installs what is missing)\n%s", err, out)
			} else {
				t.Logf("%s", out)
			}
		})
	}
}
