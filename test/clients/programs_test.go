package clients_test

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"mirnode/internal/testkit/proctest"
)

// saveProgram copies the program with a name from a page of the manual into a folder, and returns its path.
func saveProgram(t *testing.T, page, name, dir string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join("..", "..", "docs", page))
	if err != nil {
		t.Fatal(err)
	}
	source := regexp.MustCompile("(?s)`" + regexp.QuoteMeta(name) + "`:\n\n```\\w+\n(.*?)```").FindSubmatch(text)
	if source == nil {
		t.Fatalf("%s has no program called %s", page, name)
	}
	path := filepath.Join(dir, name)
	if err := os.WriteFile(path, source[1], 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// buildProgram compiles a file of Go with the packages of the module in a folder, and returns the program's path.
func buildProgram(t *testing.T, module, source string) string {
	t.Helper()
	program := strings.TrimSuffix(source, ".go")
	build := proctest.Command(t.Context(), t, "go", "build", "-ldflags=-s", "-o", program, source)
	build.Dir = module
	// Without cgo, the packages that were compiled for mir can be used.
	build.Env = append(os.Environ(), "CGO_ENABLED=0", "GOPROXY=off")
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("go build %s: %v\n%s", filepath.Base(source), err, out)
	}
	return program
}
