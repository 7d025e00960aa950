package node

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
)

func TestSparseFilesCountByTheSpaceThatTheyUse(t *testing.T) {
	const written, length = 100_000, 100_000_000
	path := filepath.Join(t.TempDir(), "log.db")
	if err := errors.Join(os.WriteFile(path, make([]byte, written), 0o600), os.Truncate(path, length)); err != nil {
		t.Fatal(err)
	}
	if size := sizeOf(filepath.Dir(path)); size == 0 || size > length/10 {
		t.Errorf("got %d bytes, want about %d", size, written)
	}
}
