package node_test

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"testing"

	"mirnode/cmd/mir/internal/node"
)

// A link to a disk that is not mounted is the usual reason why the data folder cannot be created.
func TestSetupStopsAtTheFirstFolderThatItCannotCreate(t *testing.T) {
	dir := t.TempDir()
	data, later := filepath.Join(dir, "data"), filepath.Join(dir, "backups")
	settings := fmt.Appendf(nil, "domain: node.example\ndata_dir: %q\nbackup: {dir: %q}\n", data, later)
	if err := os.WriteFile(filepath.Join(dir, "node.yaml"), settings, 0o600); err != nil {
		t.Fatal(err)
	}
	if err := os.Symlink(filepath.Join(dir, "unmounted", "data"), data); err != nil {
		t.Fatal(err)
	}
	cmd := node.NewSetupCommand()
	cmd.SetArgs([]string{"--dir", dir})
	cmd.SetOut(io.Discard)
	cmd.SetErr(io.Discard)
	if err := cmd.ExecuteContext(t.Context()); !errors.Is(err, os.ErrExist) {
		t.Fatalf("got %v, want the error of creating the data folder", err)
	}
	if _, err := os.Stat(later); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("%s was created after the failure: %v", later, err)
	}
}
