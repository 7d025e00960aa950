package testtier

import (
	"os/exec"
	"path/filepath"
	"slices"
	"testing"
)

// serverFolders are the patterns of folders that hold servers, and are not on an ordinary user's PATH.
var serverFolders = []string{"/usr/sbin", "/usr/local/sbin", "/sbin", "/usr/lib/postgresql/*/bin"}

// Program returns the path of an outside program, and makes the test a system test. The first tier
// skips the test even if the program is installed, so that it gives the same result on every machine.
// In the second tier, a missing program fails the test.
func Program(t testing.TB, name string) string {
	t.Helper()
	System(t, "needs "+name)
	path, err := Find(name)
	if err != nil {
		t.Fatalf("This test needs %s, which `make deps` installs: %v", name, err)
	}
	return path
}

// Find looks for a program on the PATH, and then in the folders where systems keep their servers. If
// it finds none, the error is that of exec.LookPath. Tests call Program instead.
func Find(name string) (string, error) {
	path, err := exec.LookPath(name)
	if err == nil {
		return path, nil
	}
	for _, folder := range serverFolders {
		if found, _ := filepath.Glob(filepath.Join(folder, name)); len(found) > 0 {
			return slices.Max(found), nil // the newest version
		}
	}
	return "", err
}
