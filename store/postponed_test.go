package store_test

import (
	"testing"
	"time"

	"mirnode/store"
)

func TestPostponedClaimsOfRelease07AreSorted(t *testing.T) {
	dir, ctx := t.TempDir(), t.Context()
	options := withLog(store.Options{Now: func() time.Time { return noon }})
	s := open(t, dir, options)
	other := newOtherLog("other.example")
	other.add(claims(t, 0, 2)...)
	other.mirror(t, s)
	other.process(t, s, store.Missing)
	for index, until := range []time.Time{noon.Add(-time.Hour), noon.Add(time.Hour)} {
		if err := s.PostponeUnsorted(ctx, other.name(), uint64(index), until); err != nil {
			t.Fatal(err)
		}
	}
	if got := s.PostponedStatements(); len(got) != 1 {
		t.Errorf("before the bodies are sorted, PostponedStatements() = %q, want their log", got)
	}
	longest := func(int) time.Duration { return time.Hour }
	if err := s.CorrectWaits(ctx, noon, longest, longest); err != nil {
		t.Fatal(err)
	}
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	s = open(t, dir, options)
	if got := s.PostponedStatements(); len(got) != 0 {
		t.Errorf("with only claims postponed, PostponedStatements() = %q, want none", got)
	}
	if due, err := s.PostponedDue(ctx, noon, 9, 9); err != nil || len(due) != 2 {
		t.Errorf("PostponedDue() = %+v, %v, want both claims", due, err)
	}
}
