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
	program := testtier.Program(t, "node")
	if err := testtier.RegisterSources(); err != nil {
		t.Fatal(err)
	}
	return Command(ctx, t, program, args...)
}
