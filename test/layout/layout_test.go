// Package layout_test checks the repository itself: its imports, its scripts, and what the manual says about its code.
package layout_test

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
)

// root is the folder in which each test runs. Each must change to it by itself, because `go test` does not yet
// record what TestMain does, and would then watch the wrong files for its cache.
const root = "../.."

// listed is what `go list -json` says of a package, as far as this test cares.
type listed struct {
	ImportPath string
	Imports    []string
	Deps       []string // everything that it links
	GoFiles    []string
}

// touchSources reads the listing of each folder that can hold a package. `go test` does not know what the child
// process `go list` reads, but it repeats a test once a listing that the test has read changes, which includes
// the files' sizes and times.
func touchSources() error {
	withoutCode := []string{"testdata", "node_modules", "bin", "dist"}
	return filepath.WalkDir(".", func(path string, entry fs.DirEntry, err error) error {
		isHidden := path != "." && strings.HasPrefix(filepath.Base(path), ".")
		if err == nil && entry.IsDir() && (isHidden || slices.Contains(withoutCode, entry.Name())) {
			return filepath.SkipDir
		}
		return err
	})
}

var goList = sync.OnceValues(func() ([]byte, error) {
	if err := touchSources(); err != nil {
		return nil, err
	}
	const fields = "-json=ImportPath,Imports,Deps,GoFiles"
	return exec.CommandContext(context.Background(), "go", "list", fields, "./...").Output()
})

func listPackages(t *testing.T) []listed {
	t.Helper()
	out, err := goList()
	if err != nil {
		t.Fatalf("go list: %v", err)
	}
	var packages []listed
	for d := json.NewDecoder(strings.NewReader(string(out))); ; {
		var p listed
		if err := d.Decode(&p); errors.Is(err, io.EOF) && len(packages) > 0 {
			return packages
		} else if err != nil {
			t.Fatalf("reading go list's answer: %v", err)
		}
		packages = append(packages, p)
	}
}

func read(t *testing.T, path string) string {
	t.Helper()
	content, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(content)
}
