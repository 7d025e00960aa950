package cluster_test

import (
	"bytes"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"mirnode/cluster"
)

// run starts a cluster on the folder, returns its state, and stops it. Its warnings go to log.
func run(t *testing.T, dir string, nodes int, log *bytes.Buffer) cluster.State {
	t.Helper()
	c, err := cluster.Start(t.Context(), cluster.Options{Dir: dir, Nodes: nodes, Program: standIn(t, untilStdinEnds), Now: time.Now, Logger: slog.New(slog.NewTextHandler(log, &slog.HandlerOptions{Level: slog.LevelWarn}))})
	if err != nil {
		t.Fatal(err)
	}
	state := c.State()
	if err := c.Close(); err != nil {
		t.Fatal(err)
	}
	return state
}

// listens returns the listeners in a node's configuration file.
func listens(t *testing.T, dir, node string) string {
	t.Helper()
	settings, err := os.ReadFile(filepath.Join(dir, node, "node.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	var lines []string
	for line := range strings.Lines(string(settings)) {
		if strings.Contains(line, "listen:") || strings.HasPrefix(line, "lookup_url:") {
			lines = append(lines, strings.TrimSpace(line))
		}
	}
	return strings.Join(lines, "\n")
}

// A folder keeps its ports over restarts, also with another number of nodes. A port that another
// program has taken is replaced, and that is logged.
func TestPortsOutliveTheCluster(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "d")
	var log bytes.Buffer
	first := run(t, dir, 3, &log)
	node1, node3 := listens(t, dir, "node1"), listens(t, dir, "node3")
	if info, err := os.Stat(filepath.Join(dir, "ports.json")); err != nil || info.Mode().Perm() != 0o600 {
		t.Errorf("ports.json: %v %v", info, err)
	}

	second := run(t, dir, 2, &log)
	third := run(t, dir, 3, &log)
	for _, state := range []cluster.State{second, third} {
		if state.DNS != first.DNS || state.WellKnownAddress != first.WellKnownAddress {
			t.Errorf("names at %s and %s, were at %s and %s", state.DNS, state.WellKnownAddress, first.DNS, first.WellKnownAddress)
		}
	}
	if a, b := listens(t, dir, "node1"), listens(t, dir, "node3"); a != node1 || b != node3 || log.Len() > 0 {
		t.Errorf("listeners\n%s\n%s\nwere\n%s\n%s\nlog %s", a, b, node1, node3, &log)
	}

	taken, err := new(net.ListenConfig).Listen(t.Context(), "tcp4", first.DNS)
	if err != nil {
		t.Fatal(err)
	}
	fourth := run(t, dir, 3, &log)
	if err := taken.Close(); err != nil {
		t.Fatal(err)
	}
	if fourth.DNS == first.DNS || fourth.WellKnownAddress != first.WellKnownAddress || listens(t, dir, "node1") != node1 {
		t.Errorf("the fourth cluster is %+v, want a new port for DNS alone", fourth)
	}
	if !strings.Contains(log.String(), "another program is using") || !strings.Contains(log.String(), "for=dns") {
		t.Errorf("it was not logged: %s", &log)
	}
	if fifth := run(t, dir, 3, new(bytes.Buffer)); fifth.DNS != fourth.DNS {
		t.Error("the new port is not remembered")
	}
}

// If the file of ports is broken, new ones are chosen, and the cluster starts.
func TestPortsThatCannotBeRead(t *testing.T) {
	for _, text := range []string{"null", "[", `{"dns":0}`, `{"dns":70000}`} {
		dir := filepath.Join(t.TempDir(), "d")
		var log bytes.Buffer
		run(t, dir, 1, &log)
		if err := os.WriteFile(filepath.Join(dir, "ports.json"), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		run(t, dir, 1, &log)
		if broken := text == "[" || strings.Contains(text, "70000"); strings.Contains(log.String(), "cannot be read") != broken {
			t.Errorf("%s: the log is %s, want a warning about the file: %t", text, &log, broken)
		}
	}
}

// A port may be taken between its choice and the node's start: the cluster starts again then.
func TestAPortIsTakenInTheMeantime(t *testing.T) {
	dir := t.TempDir()
	refusing := func(name, when string) string {
		program := filepath.Join(dir, name)
		script := "#!/bin/sh\n" + when + ` && { echo "mir: listen tcp 127.0.0.1:1: bind: address already in use" >&2; exit 2; }
exec ` + standIn(t, untilStdinEnds) + ` "$@"
`
		if err := os.WriteFile(program, []byte(script), 0o700); err != nil {
			t.Fatal(err)
		}
		return program
	}
	c := up(t, cluster.Options{Nodes: 2, Program: refusing("once", "mkdir "+filepath.Join(dir, "first")+" 2>/dev/null")})
	if state := c.State(); state.Nodes[0].Status != cluster.Running || state.Nodes[1].Status != cluster.Running {
		t.Errorf("the cluster is %+v, want both nodes running", state)
	}
	_, err := cluster.Start(t.Context(), cluster.Options{Dir: filepath.Join(dir, "d"), Program: refusing("always", "true")})
	if err == nil || !strings.Contains(err.Error(), "another program is using the node's port") {
		t.Errorf("always taken: %v", err)
	}
	full := filepath.Join(dir, "full")
	if err := os.WriteFile(full, []byte("#!/bin/sh\necho 'no space left on device' >&2; exit 1\n"), 0o700); err != nil {
		t.Fatal(err)
	}
	_, err = cluster.Start(t.Context(), cluster.Options{Dir: filepath.Join(dir, "d"), Program: full})
	if err == nil || !strings.Contains(err.Error(), "no space left") || strings.Contains(err.Error(), "port") {
		t.Errorf("another fault after that: %v", err)
	}
}
