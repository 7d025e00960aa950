// Package revocationtest opens journals of revocations for tests.
package revocationtest

import (
	"testing"

	"mirnode/internal/revocation"
	"mirnode/store"
)

// Open opens the journal in a file over an empty store. With a file that was used before, that is
// what a node finds after a restore.
func Open(t *testing.T, file string) *revocation.Journal {
	t.Helper()
	empty, err := store.Open(t.TempDir(), store.Options{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := empty.Close(); err != nil {
			t.Error(err)
		}
	})
	journal, err := revocation.Open(t.Context(), revocation.Options{Store: empty, Path: file})
	if err != nil {
		t.Fatal(err)
	}
	return journal
}
