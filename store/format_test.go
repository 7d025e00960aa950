package store_test

import (
	"encoding/binary"
	"errors"
	"path/filepath"
	"strings"
	"testing"

	"go.etcd.io/bbolt"

	"mirnode/store"
)

// setVersion changes the format version of a store's file, and removes the index keys that it has.
func setVersion(t *testing.T, path string, version uint64) {
	t.Helper()
	db, err := bbolt.Open(path, 0o600, nil)
	if err != nil {
		t.Fatal(err)
	}
	err = db.Update(func(tx *bbolt.Tx) error {
		if indexKeys := tx.Bucket([]byte("terms")); indexKeys != nil {
			for k, _ := indexKeys.Cursor().First(); k != nil; k, _ = indexKeys.Cursor().First() {
				if err := indexKeys.Delete(k); err != nil {
					return err
				}
			}
		}
		return tx.Bucket([]byte("meta")).Put([]byte("version"), binary.BigEndian.AppendUint64(nil, version))
	})
	if err := errors.Join(err, db.Close()); err != nil {
		t.Fatal(err)
	}
}

func TestVersionsThatNoReleaseWrote(t *testing.T) {
	dir := released(t)
	setVersion(t, filepath.Join(dir, "index.db"), 3) // derived data: it is rebuilt
	s := open(t, dir, withLog(store.Options{}))
	if found := findAll(t, s, store.Query{Domain: "shop.example.com"}); len(found) != 20 {
		t.Errorf("%d claims", len(found))
	}
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	setVersion(t, filepath.Join(dir, "log.db"), 2)
	if _, err := store.Open(dir, withLog(store.Options{})); err == nil || !strings.Contains(err.Error(), "has version 2, which no release wrote") {
		t.Error(err)
	}
}
