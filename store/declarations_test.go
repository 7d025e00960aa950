package store_test

import (
	"bytes"
	"crypto/ed25519"
	"errors"
	"os"
	"path/filepath"
	"testing"

	"go.etcd.io/bbolt"

	"mirnode/protocol"
	"mirnode/store"
)

func keyRevocation(t *testing.T, domain string, seed byte) *protocol.KeyRevocation {
	t.Helper()
	r, err := protocol.NewKeyRevocation(domain, protocol.Development, ed25519.NewKeyFromSeed(bytes.Repeat([]byte{seed}, 32)))
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func TestDeclarationsAreFoundByTheirTerms(t *testing.T) {
	dir, learned := t.TempDir(), 0
	s := open(t, dir, withLog(store.Options{Learned: func(protocol.Record) { learned++ }}))
	a, b, c := keyRevocation(t, "a.example", 1), keyRevocation(t, "b.example", 2), keyRevocation(t, "a.example", 3)
	if _, err := s.AppendRecords(t.Context(), []store.RecordToAppend{{Record: a}, {Record: b}}); err != nil {
		t.Fatal(err)
	}
	other := newOtherLog("other.example")
	other.add(a, c)
	other.mirror(t, s)
	other.process(t, s, store.Held)
	if learned != 4 {
		t.Errorf("Learned was called %d times for three records and one further position", learned)
	}
	for range 2 { // the second time after the index is rebuilt
		for term, want := range map[string]int{"": 3, "a.example": 2, b.Fingerprint: 1, "c.example": 0} {
			if found, err := s.Declarations(t.Context(), a.Kind(), term, 0, 9); err != nil || len(found) != want {
				t.Errorf("the term %q: Declarations() finds %d, %v, want %d", term, len(found), err, want)
			}
		}
		first, err := s.Declarations(t.Context(), a.Kind(), "a.example", 0, 1)
		if err != nil || len(first) != 1 || len(first[0].Positions) != 2 {
			t.Fatal(first, err)
		}
		next, err := s.Declarations(t.Context(), a.Kind(), "a.example", first[0].Seq, 1)
		if err != nil || len(next) != 1 || !bytes.Equal(next[0].Raw(), c.Raw()) {
			t.Error(next, err)
		}
		if found, err := s.Declarations(t.Context(), protocol.KindKeySuccession, "a.example", 0, 9); err != nil || found != nil {
			t.Error(found, err)
		}
		if have, err := s.Have(t.Context(), [][32]byte{c.RecordHash()}); err != nil || have[0] != store.Held {
			t.Error(have, err)
		}
		checkLog(t, s, home)
		if err := errors.Join(s.Close(), os.Remove(filepath.Join(dir, "index.db"))); err != nil {
			t.Fatal(err)
		}
		s = open(t, dir, withLog(store.Options{}))
	}
}

// setKinds makes log.db look as if a program that knew these kinds had last used it.
func setKinds(t *testing.T, dir, kinds string) {
	t.Helper()
	db, err := bbolt.Open(filepath.Join(dir, "log.db"), 0o600, nil)
	if err != nil {
		t.Fatal(err)
	}
	err = db.Update(func(tx *bbolt.Tx) error { return tx.Bucket([]byte("meta")).Put([]byte("kinds"), []byte(kinds)) })
	if err := errors.Join(err, db.Close()); err != nil {
		t.Fatal(err)
	}
}

func TestUpgradeFetchesTheDeclarationsThatWereSkipped(t *testing.T) {
	dir := t.TempDir()
	s, other := open(t, dir, withLog(store.Options{})), newOtherLog("other.example")
	other.add(keyRevocation(t, "a.example", 1))
	other.mirror(t, s)
	other.process(t, s, store.Skipped)
	s.Close()
	setKinds(t, dir, "key-compromise")
	open(t, dir, withLog(store.Options{})).Close()
	s = open(t, dir, withLog(store.Options{})) // a second start must not count it again
	if due, err := s.MissingDue(t.Context(), noon, 9, 9); err != nil || len(due) != 1 {
		t.Fatal(due, err)
	}
	err := s.ResolveMissing(t.Context(), other.name(), 0, other.outcomes(0, 1, store.Held)[0], noon)
	found, _ := s.Declarations(t.Context(), protocol.KindKeyRevocation, "a.example", 0, 9)
	if status, _ := s.LogStatus(other.name()); err != nil || len(found) != 1 || status.Missing != 0 {
		t.Error(found, status, err)
	}

	s.Close()
	setKinds(t, dir, "key-revocation of-a-later-version")
	if _, err := store.Open(dir, withLog(store.Options{})); !errors.Is(err, store.ErrNewerFormat) {
		t.Errorf("a file with an unknown kind: %v", err)
	}
}

func testFollowerLearnsDeclarations(t *testing.T, url string) {
	var learned []protocol.Record
	leader := openProcess(t, url, t.TempDir(), false, withLog(store.Options{}))
	follower := openProcess(t, url, t.TempDir(), true,
		withLog(store.Options{Learned: func(r protocol.Record) { learned = append(learned, r) }}))
	r := keyRevocation(t, "a.example", 1)
	_, err := leader.AppendRecords(t.Context(), []store.RecordToAppend{{Record: r}})
	if err := errors.Join(err, follower.Refresh()); err != nil {
		t.Fatal(err)
	}
	found, err := follower.Declarations(t.Context(), r.Kind(), r.Fingerprint, 0, 9)
	if err != nil || len(found) != 1 || len(learned) != 1 || learned[0].RecordHash() != r.RecordHash() {
		t.Error(found, learned, err)
	}
}
