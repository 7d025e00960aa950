package clients_test

import (
	"bytes"
	"os"
	"os/exec"
	"strings"
	"testing"

	"mirnode/cluster"
	"mirnode/internal/testkit/clustertest"
	"mirnode/internal/testkit/proctest"
	"mirnode/internal/testkit/testtier"
)

func TestMain(m *testing.M) { os.Exit(clustertest.Tests{M: m}.Run()) }

// TestClients runs other people's clients against one cluster of two nodes. Each test has files and
// domains of its own.
func TestClients(t *testing.T) {
	nodes := clustertest.Start(t, cluster.Options{Nodes: 2})
	for name, test := range map[string]func(*testing.T, *clustertest.Cluster){
		"domain anchors a key":           testAnchor,
		"generated client":               testGeneratedClient,
		"package for JavaScript":         testPackage,
		"printed errors":                 testPrintedErrors,
		"printed requests":               testPrintedRequests,
		"refused event":                  testRefusedEvent,
		"revocation reaches other nodes": testRevocation,
		"signatures":                     testSignatures,
	} {
		t.Run(name, func(t *testing.T) { test(t, nodes.In(t)) })
	}
}

// run runs a program in a folder, and gives what it printed on its standard output.
func run(t *testing.T, dir string, input []byte, name string, args ...string) string {
	t.Helper()
	var command *exec.Cmd
	if name == "node" {
		command = proctest.NodeJS(t.Context(), t, args...)
	} else {
		command = exec.CommandContext(t.Context(), testtier.Program(t, name), args...)
	}
	command.Dir, command.Stdin = dir, bytes.NewReader(input)
	command.Env = append(os.Environ(), "CURL_HOME="+dir)
	var faults strings.Builder
	command.Stderr = &faults
	out, err := command.Output()
	if err != nil {
		t.Fatalf("%s %q: %v\n%s%s", name, args, err, out, &faults)
	}
	return string(out)
}
