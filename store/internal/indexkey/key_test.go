package indexkey_test

import (
	"bytes"
	"testing"
	"time"

	"mirnode/store/internal/indexkey"
)

func TestSortKeysKeepTimeAndSequence(t *testing.T) {
	at := time.Date(2026, 2, 16, 15, 30, 0, 123_456_789, time.UTC)
	for _, at := range []time.Time{at, at.AddDate(-2026, 0, 0), at.AddDate(7973, 0, 0)} {
		p := indexkey.At(at, 77)
		if p.Seq() != 77 || !p.Time().Equal(at) {
			t.Errorf("the key of %s has %s and %d, want that time and the sequence 77", at, p.Time(), p.Seq())
		}
		newer := []indexkey.Sort{indexkey.At(at, 78), indexkey.At(at.Add(1), 1), indexkey.At(at.Add(256), 1), indexkey.At(at.Add(time.Second), 1)}
		for _, q := range newer {
			if q.Compare(p) >= 0 {
				t.Errorf("%s, %d does not come before %s, %d", q.Time(), q.Seq(), at, 77)
			}
		}
	}
}

func TestKeysAreOrderedLikeTheirBytes(t *testing.T) {
	at := indexkey.At(time.Date(2026, 2, 16, 15, 30, 0, 0, time.UTC), 7)
	ascending := []indexkey.Key{
		{IndexKey: 1, At: at.ActiveKey()},
		{IndexKey: 1, At: indexkey.At(at.Time().Add(-time.Hour), 8).ActiveKey()},
		{IndexKey: 1, At: at.InactiveKey()},
		{IndexKey: 1, At: indexkey.Last()},
		{IndexKey: 2},
	}
	for i, key := range ascending[1:] {
		before, stored := ascending[i], key.AppendTo(nil)
		if indexkey.Compare(before, key) >= 0 || bytes.Compare(before.AppendTo(nil), stored) >= 0 {
			t.Errorf("key %d does not come before the next one", i)
		}
		if len(stored) != indexkey.Bytes || indexkey.Parse(stored) != key {
			t.Errorf("%x is read as %v, want %v", stored, indexkey.Parse(stored), key)
		}
	}
}

func TestCursorBelongsToOneStoreAndOneQuery(t *testing.T) {
	ours, other := indexkey.NewHasher([16]byte{1}), indexkey.NewHasher([16]byte{2})
	at, query := indexkey.At(time.Unix(1_700_000_000, 5), 7), [8]byte{1}
	cursor := ours.Cursor(at, query)
	if got, err := ours.OpenCursor(cursor, query); err != nil || got != at {
		t.Errorf("got %v, %v, want %v", got, err, at)
	}
	if _, err := ours.OpenCursor(cursor, [8]byte{2}); err == nil {
		t.Error("another query accepts it")
	}
	if _, err := other.OpenCursor(cursor, query); err == nil {
		t.Error("another store accepts it")
	}
}
