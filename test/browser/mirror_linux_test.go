package browser_test

import (
	"bufio"
	"bytes"
	"context"
	"fmt"
	"net/netip"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"

	"mirnode/cluster"
	"mirnode/internal/testkit/clustertest"
	"mirnode/internal/testkit/proctest"
	"mirnode/internal/testkit/testtier"
)

// following matches what a mirror sends all day, whatever its user does: it finds the nodes and reads their logs.
// None of it can name a file or a record that the mirror's user has asked about, because the mirror holds them all.
var following = regexp.MustCompile(`^(?:DNS (?:_mir-\S+\.)?node\d\.test\.|POST node\d\.test/records/fetch|` +
	`GET node\d\.test/(?:\.well-known/mir\S+|coverage|peers/descriptors|mirror/\S+|` +
	`log/(?:heads|list|forks|index|checkpoint|entries|tile/[^?]+)(?:\?\S*)?))$`)

// TestAMirrorSendsNothing runs `mir mirror` and all kinds of readers on a machine of their own.
func TestAMirrorSendsNothing(t *testing.T) {
	testtier.System(t, "needs a browser, and root for a network namespace")
	t.Parallel()
	address := netip.MustParseAddrPort("127.0.0.1:8080") // the default, which is free in a new namespace
	c := clustertest.Start(t, cluster.Options{Nodes: 2})
	c.Must(c.Announce())
	machine := newNamespace(t, c, address)
	program, err := clustertest.Program()
	c.Must(err)
	files, state := t.TempDir(), c.State()
	settings := []string{
		"SITE=http://" + address.String(), "OTHER_NODE=" + c.Node(1).URL, "PUBLIC_NODE=" + c.Node(0).PublicURL,
		"MAILS=" + files, "FILES=" + files, "PROGRAM=" + program, "CLUSTER=" + state.Dir,
	}
	var variables []string
	for _, variable := range state.Environment() {
		variables = append(variables, variable[0]+"="+variable[1])
	}
	settings = append(settings, variables...)
	runScript(t, "mirror/sign.test.mjs", settings...)

	// Keys expire at once, so that any reader who could make the mirror look one up would do so.
	mirror := proctest.Command(t.Context(), t, program, "mirror", "node1.test", "node2.test")
	mirror.Env = slices.Concat(variables, []string{
		"HOME=" + files, "MIR_DISCOVERY_MIN_TTL=1ms", "MIR_DISCOVERY_DEFAULT_TTL=1ms", "MIR_DISCOVERY_MAX_TTL=1ms",
	})
	awaitLine(t, machine, mirror, "The mirror is ready.")
	caughtUp := machine.take()
	if !slices.Contains(caughtUp, "DNS _mir-key.news.test.") {
		t.Fatalf("while the mirror caught up, the traffic was %q, want a look-up of the newsroom's keys", caughtUp)
	}
	if i := slices.IndexFunc(caughtUp, regexp.MustCompile(`/hint|/witness/`).MatchString); i >= 0 {
		t.Errorf("the mirror has sent %s, want only reads", caughtUp[i])
	}

	script := scriptCommand(t, "mirror/read.test.mjs", settings...)
	c.Must(machine.inside(script.Start), script.Wait())
	if added := slices.DeleteFunc(machine.take(), following.MatchString); len(added) > 0 {
		t.Errorf("the look-ups have added the traffic %q, want none", added)
	}
	machine.checkDeclaredMirror(address, settings)

	// The record would have shown a look-up at a public node, and a packet for any other address.
	for _, args := range [][]string{{"--node", "node1.test"}, {"--node", "http://127.0.0.9:9"}} {
		lookUp := proctest.Command(t.Context(), t, program, append([]string{"lookup", "fake.png"}, args...)...)
		lookUp.Dir, lookUp.Env = files, variables
		_ = machine.inside(lookUp.Run) // only its traffic matters
	}
	var seen []string
	c.Await("the control's traffic is recorded", func(context.Context) error {
		seen = append(seen, machine.take()...)
		if !slices.Contains(seen, "DNS _mir-key.news.test.") || !slices.Contains(seen, "a packet to 127.0.0.9:9") {
			return fmt.Errorf("the traffic is %q", seen)
		}
		return nil
	})
}

// awaitLine starts a program in a namespace, and waits until it prints a line that begins with a text.
func awaitLine(t *testing.T, n *namespace, program *exec.Cmd, want string) {
	t.Helper()
	program.Stderr = t.Output()
	output, err := program.StdoutPipe()
	n.cluster.Must(err, n.inside(program.Start))
	t.Cleanup(func() { _ = program.Wait() }) // the test's context has ended it
	var printed bytes.Buffer
	for lines := bufio.NewScanner(output); lines.Scan(); {
		if strings.HasPrefix(lines.Text(), want) {
			return
		}
		fmt.Fprintln(&printed, lines.Text())
	}
	t.Fatalf("%s printed %q, want %q", program, &printed, want)
}
