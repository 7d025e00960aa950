//go:build unix

package atomicfile_test

import (
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
	"testing"

	"mirnode/internal/base/atomicfile"
)

func TestAPipeIsNotReplaced(t *testing.T) {
	path := filepath.Join(t.TempDir(), "pipe")
	if err := syscall.Mkfifo(path, 0o600); err != nil {
		t.Fatal(err)
	}
	refusal := atomicfile.WriteFile(path, []byte("text"), 0o600)
	if info, err := os.Stat(path); err != nil || refusal == nil || info.Mode().Type() != fs.ModeNamedPipe {
		t.Errorf("writing to a pipe gave the error %v and left %v (%v), want an error and the pipe", refusal, info, err)
	}
}
