package kv_test

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"mirnode/store/kv"
)

func TestWithoutFreePages(t *testing.T) {
	open := func(path string) *kv.Bolt {
		db, err := kv.OpenBolt(path, time.Second)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { mustClose(t, db) })
		return db
	}
	copies := func(db kv.DB) (plain, blanked []byte) {
		var a, b bytes.Buffer
		err := db.View(func(tx kv.Tx) error {
			_, plainErr := tx.(kv.Snapshot).WriteTo(&a)
			_, blankedErr := kv.WithoutFreePages(tx.(kv.Snapshot)).WriteTo(&b)
			return errors.Join(plainErr, blankedErr)
		})
		if err != nil {
			t.Fatal(err)
		}
		return a.Bytes(), b.Bytes()
	}

	// What is deleted shares pages with what is kept, has keys in branches, and fills pages of its own.
	var kept, gone []string
	for i := range 300 {
		length := 1 + i%50*i%7*1000
		kept = append(kept, fmt.Sprintf("%03d kept", i), strings.Repeat("kept", length))
		gone = append(gone, fmt.Sprintf("%03d gone", i), strings.Repeat("gone", length))
	}
	dir := t.TempDir()
	path := filepath.Join(dir, "db")
	db := open(path)
	mustPut(t, db, append(gone, kept...)...)
	mustUpdate(t, db, func(b kv.Bucket) (err error) {
		for i := 0; i < len(gone); i += 2 {
			err = errors.Join(err, b.Delete([]byte(gone[i])))
		}
		return err
	})
	mustClose(t, db) // which saves a list of free pages that fills several pages
	db = open(path)

	plain, blanked := copies(db)
	if had, has := bytes.Contains(plain, []byte("gone")), bytes.Contains(blanked, []byte("gone")); !had || has {
		t.Errorf("the plain copy has deleted data: %t, and the blanked one: %t; want true and false", had, has)
	}
	copied := filepath.Join(dir, "copy")
	if err := os.WriteFile(copied, blanked, 0o600); err != nil {
		t.Fatal(err)
	}
	restored := open(copied)
	mustHave(t, restored, kept...)
	if opened, err := os.ReadFile(copied); err != nil || !bytes.Equal(opened, blanked) {
		t.Errorf("opening the copy has repaired it (%v), want it to have its list of free pages", err)
	}
	mustPut(t, restored, gone...)
	if err := restored.Walk(); err != nil {
		t.Errorf("after writes to the blank pages, Walk = %v, want nil", err)
	}

	file, err := os.OpenFile(path, os.O_WRONLY, 0)
	if err != nil {
		t.Fatal(err)
	}
	const pageBytes = 4096
	page := bytes.Index(blanked, []byte("000 keptkept")) / pageBytes
	_, err = file.WriteAt(make([]byte, pageBytes), int64(page*pageBytes))
	if err := errors.Join(err, file.Close()); err != nil {
		t.Fatal(err)
	}
	if plain, blanked := copies(db); !bytes.Equal(plain, blanked) {
		t.Error("a copy of a file with a damaged page is blanked, want it unchanged")
	}
}
