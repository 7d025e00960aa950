package store

import (
	"errors"
	"testing"

	"mirnode/internal/base/contain"
	"mirnode/store/kv"
)

func TestABugInAWriteStopsWritesAndIsNoDamage(t *testing.T) {
	s := openForReading(t)
	mustAdd(t, s, numbered(t, 1))
	if err := s.db.Write(func(kv.Tx) error { panic("a bug") }); !contain.IsBug(err) {
		t.Errorf("Write = %v, want the bug", err)
	}
	_, appending := s.AppendClaim(t.Context(), numbered(t, 2), Provenance{})
	for call, err := range map[string]error{"Ready": s.Ready(), "AppendClaim": appending} {
		_, damaged := errors.AsType[*CorruptError](err)
		if damaged || !errors.Is(err, ErrReadOnly) || contain.IsBug(err) || !errors.As(err, new(contain.Stopped)) {
			t.Errorf("%s = %v, want the store to be read-only since an earlier bug", call, err)
		}
	}
	mustFind(t, s, numbered(t, 1))
}
