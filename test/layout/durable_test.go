package layout_test

import (
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// A power cut can undo a rename until its folder is synced, which no running test can observe.
func TestTheStoreSyncsAFolderAfterEachRename(t *testing.T) {
	t.Chdir(root)
	err := filepath.WalkDir("store", func(path string, _ fs.DirEntry, err error) error {
		if err != nil || filepath.Ext(path) != ".go" || strings.HasSuffix(path, "_test.go") {
			return err
		}
		source, err := os.ReadFile(path)
		for function := range strings.SplitSeq(string(source), "\nfunc ") {
			if _, rest, renames := strings.Cut(function, "os.Rename("); renames && !strings.Contains(rest, "SyncDir(") {
				t.Errorf("%s renames a file without syncing its folder, want atomicfile.SyncDir", path)
			}
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}
