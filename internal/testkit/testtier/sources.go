package testtier

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
)

// generated lists the names of folders that hold no source files.
var generated = []string{"bin", "dist", "node_modules"}

// RegisterSources makes the cached result of this package's tests depend on every source file of the
// module. Call it before starting a program that reads or contains such files, because `go test`
// notices only what the test's own process opens. It fails if a folder cannot be read.
func RegisterSources() error {
	return registerOnce()
}

// Listing a folder is enough: `go test` then records the size and time of every file in it.
var registerOnce = sync.OnceValue(func() error {
	root, err := moduleRoot()
	if err != nil {
		return err
	}
	return filepath.WalkDir(root, func(path string, entry fs.DirEntry, err error) error {
		if errors.Is(err, fs.ErrNotExist) {
			return nil // another test has just removed a generated folder
		}
		if err != nil || !entry.IsDir() || path == root {
			return err
		}
		if strings.HasPrefix(entry.Name(), ".") || slices.Contains(generated, entry.Name()) {
			return filepath.SkipDir
		}
		return nil
	})
})

// packageFolder is where `go test` started the tests, some of which change the working directory.
var packageFolder, _ = os.Getwd()

// moduleRoot returns the nearest folder above the package that has a go.mod.
func moduleRoot() (string, error) {
	for dir := packageFolder; dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		if _, err := os.Stat(filepath.Join(dir, "go.mod")); err == nil {
			return dir, nil
		}
	}
	return "", errors.New("the tests must run inside the module's folder")
}
