package kv_test

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
	"time"

	"mirnode/store/kv"
)

func TestBolt(t *testing.T) {
	dir := t.TempDir()
	testEngine(t, func(t testing.TB, name string) kv.DB {
		t.Helper()
		db, err := kv.OpenBolt(filepath.Join(dir, name), time.Second)
		if err != nil {
			t.Fatal(err)
		}
		return db
	})
}

func TestBoltFileIsLockedWhileItIsOpen(t *testing.T) {
	path := filepath.Join(t.TempDir(), "db")
	db, err := kv.OpenBolt(path, time.Second)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := kv.OpenBolt(path, time.Millisecond); !errors.Is(err, kv.ErrLocked) {
		t.Error(err)
	}
	mustClose(t, db)
	if db, err = kv.OpenBolt(path, time.Second); err != nil {
		t.Fatal(err)
	}
	mustClose(t, db)
}

func TestBoltFileThatIsCutShortIsRefused(t *testing.T) {
	path := filepath.Join(t.TempDir(), "db")
	db, err := kv.OpenBolt(path, time.Second)
	if err != nil {
		t.Fatal(err)
	}
	mustPut(t, db, "large", string(make([]byte, 1<<20)))
	mustClose(t, db)
	if err := os.Truncate(path, 1<<19); err != nil {
		t.Fatal(err)
	}
	if _, err := kv.OpenBolt(path, time.Second); err == nil {
		t.Error("it was opened")
	} else if _, corrupt := errors.AsType[*kv.CorruptError](err); !corrupt {
		t.Error(err)
	}
}

func TestAnEmptyBoltFileIsDamagedUnlessItIsUnfinished(t *testing.T) {
	path := filepath.Join(t.TempDir(), "db")
	for _, leftOver := range []string{"", "half a header"} {
		if err := errors.Join(os.RemoveAll(path), os.WriteFile(path+".new", []byte(leftOver), 0o600)); err != nil {
			t.Fatal(err)
		}
		db, err := kv.OpenBolt(path, time.Second)
		if err != nil {
			t.Fatalf("OpenBolt beside the unfinished file %q = %v, want a new file", leftOver, err)
		}
		mustClose(t, db)
	}
	if err := os.Truncate(path, 0); err != nil {
		t.Fatal(err)
	}
	for range 2 { // the first attempt must not fill the file
		_, err := kv.OpenBolt(path, time.Second)
		if _, corrupt := errors.AsType[*kv.CorruptError](err); !corrupt {
			t.Fatalf("OpenBolt of an empty file = %v, want a *CorruptError", err)
		}
	}
}
