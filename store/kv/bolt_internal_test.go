package kv

import (
	"errors"
	"os"
	"path/filepath"
	"syscall"
	"testing"
	"time"
)

// A file system that has shut down fails every read, and has the whole file again once it is mounted anew.
func TestAFileThatCannotBeReadIsNotDamaged(t *testing.T) {
	dir := t.TempDir()
	db, err := OpenBolt(filepath.Join(dir, "db"), time.Second)
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	unreadable, err := os.Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	defer unreadable.Close()
	file, nothing := db.file, func(Tx) error { return nil }

	db.file = unreadable
	for name, err := range map[string]error{"View": db.View(nothing), "Update": db.Update(nothing)} {
		if !errors.Is(err, syscall.EISDIR) || db.Damaged() {
			t.Errorf("%s() = %v with Damaged() = %t, want the system's error and no damage", name, err, db.Damaged())
		}
	}
	db.file = file
	if err := db.Update(nothing); err != nil {
		t.Errorf("once the file can be read again, Update() = %v, want nil", err)
	}
}
