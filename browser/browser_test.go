// Package browser_test shows the node's pages to a real Chromium. Each *.test.mjs is a person's way
// through them. The pictures that it takes are in bin/pictures.
package browser_test

import (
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
	scripts, err := filepath.Glob("*.test.mjs")
	if err != nil || len(scripts) == 0 {
		t.Fatal("there are no scripts", err)
	}
	pictures, err := filepath.Abs("../bin/pictures")
	if err != nil {
		t.Fatal(err)
	}
	c := clustertest.Start(t, cluster.Options{Nodes: 1, Accounts: true})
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
			run.Env = append(os.Environ(), "SITE="+c.Node(0).AccountsURL, "MAILS="+mails, "PICTURES="+pictures,
				"PROGRAM="+program, "CLUSTER="+c.State().Dir, "FILES="+t.TempDir(), "MIR_NODE="+c.Node(0).URL,
				"MIR_OPERATOR="+c.Node(0).Operator, "MIR_RESOLVERS=udp://"+c.State().DNS)
			if out, err := run.CombinedOutput(); err != nil {
				t.Errorf("%v (`make deps` installs what is missing)\n%s", err, out)
			}
		})
	}
}
