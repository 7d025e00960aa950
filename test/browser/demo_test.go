package browser_test

import (
	"bufio"
	"strings"
	"testing"

	"mirnode/internal/testkit/clustertest"
	"mirnode/internal/testkit/proctest"
	"mirnode/internal/testkit/testtier"
)

// TestDemo runs the README's first command, and opens the address at the end of its output.
func TestDemo(t *testing.T) {
	testtier.System(t, "needs a browser")
	t.Parallel()
	program, err := clustertest.Program()
	if err != nil {
		t.Fatal(err)
	}
	demo := proctest.Command(t.Context(), t, program, "cluster")
	demo.Stderr = t.Output()
	output, err := demo.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := demo.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { demo.Wait() })
	for lines := bufio.NewScanner(output); lines.Scan(); {
		if strings.HasPrefix(lines.Text(), "Open this address") && lines.Scan() {
			site := strings.TrimSpace(lines.Text())
			runScript(t, "demo/examples.test.mjs", "SITE="+site, "OTHER_NODE="+site, "MAILS="+t.TempDir())
			return
		}
	}
	t.Error("mir cluster ended without printing an address to open")
}
