package store_test

import (
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"mirnode/protocol"
	"mirnode/store"
)

// listed returns the names of the assertions that a query finds, page by page.
func listed(t *testing.T, s *store.Store, q store.IssuersQuery) (names []string) {
	t.Helper()
	for {
		next, err := s.VisitIssuers(t.Context(), q, func(a *store.AssertionState) {
			names = append(names, string(a.Metadata[len(`{"displayName":"`):len(a.Metadata)-len(`"}`)]))
		})
		if err != nil {
			t.Fatal(err)
		}
		if q.Cursor = next; next == "" {
			return names
		}
	}
}

func TestDenialsAreListedApartAndTogether(t *testing.T) {
	dir, now := t.TempDir(), noon
	options := withLog(store.Options{FlushClaims: 16, Now: func() time.Time { return now }})
	s := open(t, dir, options)
	for i := range 12 { // three issuers take turns, and every fourth assertion is a denial
		key := assertionKey{artifact: i, issuer: i % 3, name: fmt.Sprint(i)}
		if i%4 == 0 {
			key.kind = protocol.NotIssuedBy
		}
		now = noon.Add(time.Duration(i) * time.Minute)
		appendRecords(t, s, key.assertion(t))
	}
	first, second := store.ListedIssuer{ID: issuerOf(home.Domain, 0)}, store.ListedIssuer{ID: issuerOf(home.Domain, 1)}
	both, ended := []store.ListedIssuer{first, second}, store.ListedIssuer{ID: first.ID, Before: noon.Add(6 * time.Minute)}
	check := func(when string) {
		t.Helper()
		for want, q := range map[string]store.IssuersQuery{
			"[10 9 7 6 4 3 1 0]": {Issuers: both},
			"[4 0]":              {Issuers: both, SkipOthers: true},
			"[10 9 7 6 3 1]":     {Issuers: both, SkipDenials: true},
			"[10 7 4 3 1 0]":     {Issuers: []store.ListedIssuer{ended, second}},
			"[]":                 {},
		} {
			for _, q.Limit = range []int{1, 2, 50} {
				if got := fmt.Sprint(listed(t, s, q)); got != want {
					t.Errorf("%s, %+v: got %s, want %s", when, q, got, want)
				}
			}
		}
	}
	check("at first")

	next, _ := s.VisitIssuers(t.Context(), store.IssuersQuery{Name: "a", Issuers: both, Limit: 1}, func(*store.AssertionState) {})
	if _, err := s.VisitIssuers(t.Context(), store.IssuersQuery{Name: "b", Cursor: next}, nil); !errors.Is(err, store.ErrCursor) {
		t.Errorf("the cursor of another list: %v", err)
	}
	crowd := store.IssuersQuery{Issuers: slices.Repeat(both, store.MaxListedIssuers)}
	if _, err := s.VisitIssuers(t.Context(), crowd, nil); !errors.Is(err, store.ErrInvalid) {
		t.Errorf("too many issuers: %v", err)
	}

	if err := errors.Join(s.FlushIndex(t.Context()), s.Close()); err != nil {
		t.Fatal(err)
	}
	s = open(t, dir, options)
	check("after the next start")
}
