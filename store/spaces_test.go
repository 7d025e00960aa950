package store_test

import (
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"

	"mirnode/store"
)

// A store never frees a space, so the limit would first be reached at an old node that uses every feature.
func TestSpacesOfStateDoNotRunOut(t *testing.T) {
	const spare = 8 // more than a release has ever added
	page, err := os.ReadFile("../docs/spec/storage.md")
	if err != nil {
		t.Fatal(err)
	}
	_, table, _ := strings.Cut(string(page), "| Spaces | What they hold |\n")
	table, _, _ = strings.Cut(table, "\n\n")
	taken := 0
	for row := range strings.Lines(table) {
		taken += strings.Count(strings.Split(row, "|")[1], "`") / 2
	}

	s := open(t, t.TempDir(), store.Options{})
	limit := 0
	for ; limit < 1_000; limit++ {
		err := s.PutState(t.Context(), fmt.Sprint("space", limit), "key", []byte("value"))
		if errors.Is(err, store.ErrFull) {
			break
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	if taken == 0 || taken+spare > limit {
		t.Errorf("the storage page lists %d spaces of state, want 1 to %d: share a space, or raise the limit of %d",
			taken, limit-spare, limit)
	}
	if want := fmt.Sprintf("at most %d spaces", limit); !strings.Contains(string(page), want) {
		t.Errorf("the storage page does not state the limit, want it to say %q", want)
	}
}
