package proctest

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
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

// LinkPackage lets the scripts in a folder import the package for JavaScript by its name, as they can after an
// installation. root is the top of this repository.
func LinkPackage(t testing.TB, dir, root string) {
	t.Helper()
	root, err := filepath.Abs(root)
	if err != nil {
		t.Fatal(err)
	}
	modules := filepath.Join(dir, "node_modules")
	if err := os.MkdirAll(modules, 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.Symlink(root, filepath.Join(modules, "mirnode")); err != nil {
		t.Fatal(err)
	}
}
