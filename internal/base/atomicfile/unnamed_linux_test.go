package atomicfile_test

import (
	"io"
	"os"
	"path/filepath"
	"testing"

	"mirnode/internal/base/atomicfile"
)

func TestACrashWouldLeaveNoPartOfANewFile(t *testing.T) {
	dir := t.TempDir()
	path := filepath.Join(dir, "backup")
	err := atomicfile.Write(path, 0o600, func(w io.Writer) error {
		_, err := io.WriteString(w, "content")
		if files, _ := os.ReadDir(dir); len(files) > 0 {
			t.Errorf("during Write, the folder has %v, want nothing", files)
		}
		return err
	})
	if got, _ := os.ReadFile(path); err != nil || string(got) != "content" {
		t.Errorf("Write gives %v and a file with %q, want the content", err, got)
	}
}
