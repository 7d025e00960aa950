package kv_test

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"mirnode/store/kv"
)

func openInFolder(t *testing.T, dir string) *kv.Bolt {
	t.Helper()
	if err := os.Mkdir(dir, 0o700); err != nil {
		t.Fatal(err)
	}
	db, err := kv.OpenBolt(filepath.Join(dir, "db"), time.Second)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = db.Close() })
	return db
}

// wantPath checks a part of the error of CheckPath, where "" stands for no error. failure is that of the step.
func wantPath(t *testing.T, db *kv.Bolt, step string, failure error, want string) {
	t.Helper()
	if failure != nil {
		t.Fatalf("preparing the case in which %s fails with %v, want no error", step, failure)
	}
	err := db.CheckPath()
	if (err == nil) != (want == "") || (err != nil && !strings.Contains(err.Error(), want)) {
		t.Errorf("when %s, CheckPath() = %v, want %q", step, err, want)
	}
}

func TestOnlyAMissingPathOrAnotherFileFailsCheckPath(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "data")
	db, away := openInFolder(t, dir), dir+".away"
	// A link to itself makes stat fail with another error, even for root.
	wantPath(t, db, "stat fails", errors.Join(os.Rename(dir, away), os.Symlink(dir, dir)), "")
	wantPath(t, db, "the folder is gone", os.Remove(dir), "is missing")
	wantPath(t, db, "stat fails after that", os.Symlink(dir, dir), "is missing")
	wantPath(t, db, "the folder is back", errors.Join(os.Remove(dir), os.Rename(away, dir)), "")
	wantPath(t, db, "the folder is a file", errors.Join(os.Rename(dir, away), os.WriteFile(dir, nil, 0o600)), "is missing")
	wantPath(t, db, "the file is replaced",
		errors.Join(os.Remove(dir), os.Mkdir(dir, 0o700), os.WriteFile(filepath.Join(dir, "db"), nil, 0o600)), "another file")
}

func TestARelativePathIsCheckedBelowAClosedFolder(t *testing.T) {
	home := t.TempDir()
	work := filepath.Join(home, "work")
	if err := errors.Join(os.Mkdir(work, 0o700), os.Chmod(work, 0o777)); err != nil {
		t.Fatal(err)
	}
	t.Chdir(work)
	if err := os.Chmod(home, 0); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = os.Chmod(home, 0o700) })
	if os.Geteuid() == 0 { // no folder is closed to root
		const nobody = 65534
		if err := syscall.Seteuid(nobody); err != nil {
			t.Skipf("the test cannot become another user: %v", err)
		}
		t.Cleanup(func() { _ = syscall.Seteuid(0) })
	}
	db := openInFolder(t, "data")
	wantPath(t, db, "the file is in place", nil, "")
	wantPath(t, db, "the file is deleted", os.Remove("data/db"), "is missing")
}
