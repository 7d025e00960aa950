package store_test

import (
	"bytes"
	"compress/gzip"
	"encoding/base64"
	"encoding/binary"
	"errors"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"go.etcd.io/bbolt"

	"mirnode/protocol"
	"mirnode/store"
)

// released unpacks the folder that the first release (e69e753) wrote: claims 0 to 19 and statements
// of its own, claim 3 erased, half of the index keys on disk; and a mirror of other.example with 10
// entries, of which 9 are processed.
func released(t *testing.T) (dir string) {
	t.Helper()
	dir = t.TempDir()
	for _, name := range []string{"log.db", "index.db"} {
		text, err := os.ReadFile(filepath.Join("testdata", "e69e753", name+".gz.txt"))
		if err != nil {
			t.Fatal(err)
		}
		unpacked, err := gzip.NewReader(base64.NewDecoder(base64.StdEncoding, bytes.NewReader(text)))
		if err != nil {
			t.Fatal(err)
		}
		data, err := io.ReadAll(unpacked)
		if err == nil {
			err = os.WriteFile(filepath.Join(dir, name), data, 0o600)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

func TestFolderOfTheFirstReleaseOpensWhole(t *testing.T) {
	dir := released(t)
	var log bytes.Buffer
	const other = "other.example/mir-dev"
	first := assertionKey{name: "before"}.assertion(t)
	check := func(s *store.Store) {
		t.Helper()
		checkLog(t, s, home)
		checkLog(t, s, originOf("other.example", 1))
		if local, _ := s.Own(); local.Size != 28 {
			t.Errorf("%+v", local)
		}
		status, _ := s.LogStatus(other)
		if status.Size != 10 || status.Processed != 9 || status.Missing != 1 || status.Quarantined != 1 ||
			status.Refused != 1 || string(status.Cosigned.Note) != "cosigned" {
			t.Errorf("%+v", status)
		}
		for _, r := range claims(t, 0, 20) {
			claim := r.(*protocol.Claim)
			record, err := s.Claim(t.Context(), claim.SigHash())
			var erased *store.ErasedError
			if claim.SigHash() == (made{id: 3}.claim(t).SigHash()) {
				if !errors.As(err, &erased) || erased.Reason != "asked for" {
					t.Errorf("the erased claim: %v", err)
				}
			} else if err != nil || !bytes.Equal(record.Raw, claim.Raw()) || !record.Own {
				t.Errorf("%+v, %v", record, err)
			}
		}
		if found := findAll(t, s, store.Query{Domain: "shop.example.com"}); len(found) != 20 {
			t.Errorf("%d claims", len(found))
		}
		if lines := about(t, s, 0, store.ArtifactQuery{}); len(lines) != 1 ||
			!strings.Contains(lines[0], `{"displayName":"after"} REVOKE at`) {
			t.Error(lines)
		}
		if lines := about(t, s, 1, store.ArtifactQuery{}); len(lines) != 2 || !strings.Contains(lines[1], " by ") {
			t.Error(lines)
		}
		if lines := about(t, s, 2, store.ArtifactQuery{}); len(lines) != 1 {
			t.Error(lines)
		}
		if seen, _, err := s.Observations(t.Context(), "shop.example", 0, ""); err != nil || len(seen) != 1 {
			t.Errorf("%v, %v", seen, err)
		}
		if found, err := s.Descriptors(t.Context()); err != nil || len(found) != 1 {
			t.Errorf("%v, %v", found, err)
		}
		if note, err := s.Note(t.Context(), first.IDHash()); err != nil || note != "a note" {
			t.Errorf("%q, %v", note, err)
		}
		if state, err := s.State("space"); err != nil || string(state["key"]) != "value" {
			t.Errorf("%v, %v", state, err)
		}
		if forks, err := s.Forks(t.Context()); err != nil || len(forks) != 1 {
			t.Errorf("%v, %v", forks, err)
		}
		if due, err := s.QuarantineDue(t.Context(), noon.AddDate(9, 0, 0), 9, 9); err != nil || len(due) != 1 || due[0].Index != 4 {
			t.Errorf("%+v, %v", due, err)
		}
		if due, err := s.MissingDue(t.Context(), noon.AddDate(9, 0, 0), 9, 9); err != nil || len(due) != 1 || due[0].Index != 3 {
			t.Errorf("%+v, %v", due, err)
		}
		if states, err := s.Have(t.Context(), [][32]byte{{9}}); err != nil || !slices.Equal(states, []store.HaveState{store.Erased}) {
			t.Errorf("%v, %v", states, err)
		}
	}
	s := open(t, dir, withLog(store.Options{Logger: slog.New(slog.NewTextHandler(&log, nil))}))
	check(s)
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	if strings.Count(log.String(), "level=WARN") != strings.Count(log.String(), "building") ||
		!strings.Contains(log.String(), "the format of an earlier release") {
		t.Errorf("the start must rebuild the index, and warn of nothing else: %s", log.String())
	}
	if err := os.Remove(filepath.Join(dir, "index.db")); err != nil { // all of it follows from the log
		t.Fatal(err)
	}
	check(open(t, dir, withLog(store.Options{})))
}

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
