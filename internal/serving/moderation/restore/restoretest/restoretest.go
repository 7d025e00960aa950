// Package restoretest opens journals of revocations for tests.
package restoretest

import (
	"testing"

	"mirnode/internal/serving/moderation/restore"
	"mirnode/store"
)

// Open opens the journal in a file over an empty store. With a file that was used before, that is
// what a node finds after a restore.
func Open(t *testing.T, file string) *restore.Journal {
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
	journal, err := restore.Open(t.Context(), restore.Options{Store: empty, Path: file})
	if err != nil {
		t.Fatal(err)
	}
	return journal
}
