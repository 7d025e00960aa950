package browser_test

import (
	"bufio"
	"os"
	"slices"
	"strings"
	"testing"

	"mirnode/cluster"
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
	demo.Env = append(os.Environ(), "TMPDIR="+t.TempDir())
	demo.Stderr = t.Output()
	output, err := demo.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := demo.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { demo.Wait() })
	lines := bufio.NewScanner(output)
	printed := readPast(t, lines, "Open this address")
	if len(printed) > 35 {
		t.Errorf("the demo printed %d lines, want at most 35:\n%s", len(printed), strings.Join(printed, "\n"))
	}
	state, err := cluster.ReadState(strings.TrimPrefix(printed[0], "A federation on this machine, in "))
	if err != nil {
		t.Fatal(err)
	}
	reader, mails := state.Nodes[2].URL, cluster.MailDir(state.Dir)
	runScript(t, "demo/demo.test.mjs", "PAGE="+printed[len(printed)-1], "CLUSTER="+state.Dir,
		"SITE="+reader, "OTHER_NODE="+reader, "MAILS="+mails)
	if t.Failed() {
		return
	}

	// The links with which the page has logged in are spent, so the visitor's own must be the first.
	printed = readPast(t, lines, "A log-in link")
	sent, err := cluster.ReadMails(mails, "visitor@example.org")
	link := printed[len(printed)-1]
	if err != nil || len(sent) == 0 || !slices.Contains(strings.Fields(sent[0].Text), link) {
		t.Errorf("the terminal shows %q, want the link of the visitor's email %v (%v)", printed, sent, err)
	}
}

// readPast returns the lines up to one that begins with a text, and the line after it.
func readPast(t *testing.T, lines *bufio.Scanner, beginning string) (read []string) {
	t.Helper()
	for lines.Scan() {
		read = append(read, strings.TrimSpace(lines.Text()))
		if len(read) > 1 && strings.HasPrefix(read[len(read)-2], beginning) {
			return read
		}
	}
	t.Fatalf("mir cluster ended without printing %q:\n%s", beginning, strings.Join(read, "\n"))
	return nil
}
