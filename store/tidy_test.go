package store_test

import (
	"bytes"
	"errors"
	"io/fs"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"mirnode/protocol"
	"mirnode/store"
	"mirnode/store/kv"
)

// compact does to log.db what `mir store compact` does, and returns the file's path.
func compact(t *testing.T, dir string) (path string) {
	t.Helper()
	if err := store.Tidy(dir); err != nil {
		t.Fatal(err)
	}
	path = filepath.Join(dir, "log.db")
	file, err := kv.OpenBolt(path, time.Second)
	if err == nil {
		err = errors.Join(file.Compact(), file.Close())
	}
	if err != nil {
		t.Fatal(err)
	}
	return path
}

func TestCompactionPacksTheClaimsOfAllReleases(t *testing.T) {
	const release = "3bf0a541"
	dir := folderOf(t, release)
	older, newer := claimsIn(t, "d074ff23", "claims.txt"), claimsIn(t, release, "claims.txt")
	packable := slices.Concat(older[1:4], newer[1:4], claimsIn(t, release, "private.txt"),
		[]*protocol.Claim{claims(t, 0, 1)[0].(*protocol.Claim)})
	before := readFile(t, filepath.Join(dir, "log.db"))
	path := compact(t, dir)
	after := readFile(t, path)
	for _, claim := range packable {
		if was, is := bytes.Contains(before, claim.Raw()), bytes.Contains(after, claim.Raw()); !was || is {
			t.Errorf("%s is stored as text: %t before, and %t after the compaction", claim.Raw(), was, is)
		}
		checkTraces(t, path, true, claim.Sig, claim.Subject)
	}
	if escaped := newer[4]; !bytes.Contains(after, escaped.Raw()) {
		t.Errorf("%s cannot be packed, but is no longer stored as text", escaped.Raw())
	}
	s := open(t, dir, withLog(store.Options{}))
	checkRelease(t, s, release)

	if err := store.Tidy(dir); !errors.Is(err, store.ErrLocked) {
		t.Errorf("Tidy of a store that is open: %v", err)
	}
	if err := errors.Join(s.EraseClaim(t.Context(), newer[1].SigHash(), "asked for", nil), s.Close()); err != nil {
		t.Fatal(err)
	}
	checkTraces(t, compact(t, dir), false, newer[1].Sig, newer[1].Subject, newer[0].Sig, newer[0].Subject)
}

// A damaged claim must not get a checksum that fits, or the damage would pass for its text.
func TestCompactionOfAReleaseLeavesADamagedClaimDamaged(t *testing.T) {
	dir, claim := folderOf(t, "3bf0a541"), claimsIn(t, "3bf0a541", "claims.txt")[2]
	spoil(t, filepath.Join(dir, "log.db"), func(data []byte) {
		copy(data, bytes.ReplaceAll(data, []byte(claim.Subject), []byte(subject(1))))
	})
	compact(t, dir)
	s := open(t, dir, withLog(store.Options{}))
	if err := s.Check(t.Context()); err == nil || s.Stats().Damaged != 1 {
		t.Fatalf("the check gives %v, and finds %d damaged records", err, s.Stats().Damaged)
	}
	mustAppend(t, s, claim)
	if err := s.Check(t.Context()); err != nil {
		t.Errorf("after the claim was submitted again: %v", err)
	}
}

func TestCompactionLeavesNothingOfAMendedClaimThatWasErased(t *testing.T) {
	dir, options := t.TempDir(), withLog(store.Options{})
	s := open(t, dir, options)
	person := protocol.Subject("shop.example.com", "4711")
	gone, kept := resigned(t, made{id: 1}.claim(t), 2, subject(0), person), made{id: 3}.claim(t)
	mustAppend(t, s, gone, kept)
	for _, claim := range []*protocol.Claim{gone, kept} {
		spoilRecord(t, dir, claim, spoilings["document"])
	}
	mustAppend(t, s, gone, kept) // this mends them
	if err := errors.Join(s.EraseClaim(t.Context(), gone.SigHash(), "asked for", nil), s.Close()); err != nil {
		t.Fatal(err)
	}
	checkTraces(t, filepath.Join(dir, "log.db"), true, person)
	checkTraces(t, compact(t, dir), false, person, gone.Sig)

	s = open(t, dir, options)
	if _, err := s.Claim(t.Context(), gone.SigHash()); !errors.As(err, new(*store.ErasedError)) {
		t.Errorf("the erased claim: %v", err)
	}
	if r, err := s.Claim(t.Context(), kept.SigHash()); err != nil || !bytes.Equal(r.Raw, kept.Raw()) {
		t.Errorf("the other claim: %s, %v", r.Raw, err)
	}
}

func TestTidyCreatesNoStoreInAnEmptyFolder(t *testing.T) {
	if err := store.Tidy(t.TempDir()); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("got %v, want an error that log.db does not exist", err)
	}
}
