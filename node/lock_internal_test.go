package node

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
	"testing"
)

// holdLock tries to take the kind of lock that every build of the program takes, until the test
// ends.
func holdLock(t *testing.T, path string) error {
	t.Helper()
	file, err := os.Open(path)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { file.Close() })
	return syscall.Flock(int(file.Fd()), syscall.LOCK_EX|syscall.LOCK_NB)
}

func TestOnlyOneProcessLocksADataFolder(t *testing.T) {
	dir := t.TempDir()
	if _, err := lockFolder(filepath.Join(dir, "missing")); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("lockFolder(a missing folder) = %v, want ErrNotExist", err)
	}
	lock, err := lockFolder(dir)
	if err != nil {
		t.Fatalf("lockFolder(a free folder) = %v, want no error", err)
	}
	if err := holdLock(t, dir); !errors.Is(err, syscall.EWOULDBLOCK) {
		t.Errorf("locking the folder again gives %v, want EWOULDBLOCK", err)
	}
	if err := errors.Join(lock.Unlock(), holdLock(t, dir)); err != nil {
		t.Fatalf("locking the folder after Unlock gives %v, want no error", err)
	}
	if _, err := lockFolder(dir); err == nil {
		t.Error("lockFolder(a locked folder) = nil, want an error")
	}
}
