package proctest

import (
	"context"
	"os/exec"
	"testing"

	"mirnode/internal/testkit/testtier"
)

// NodeJS returns a [Command] that runs Node.js, and makes the test a system test. Tests must start
// Node.js in this way, or `go test` would report a cached success after a script has changed.
func NodeJS(ctx context.Context, t testing.TB, args ...string) *exec.Cmd {
	t.Helper()
	return Command(ctx, t, NodeProgram(t), args...)
}

// NodeProgram returns the path of Node.js for a test in which another program starts it. It makes the
// test a system test, and makes its cached result depend on the module's scripts.
func NodeProgram(t testing.TB) string {
	t.Helper()
	program := testtier.Program(t, "node")
	if err := testtier.RegisterSources(); err != nil {
		t.Fatal(err)
	}
	return program
}
