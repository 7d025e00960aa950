package store_test

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"mirnode/protocol"
	"mirnode/store"
)

// endless is one issuer's chain of successors about artifact 0, each revoking the one before.
func endless(t testing.TB, s *store.Store, issuer, n int) {
	t.Helper()
	var last *protocol.Assertion
	for i := range n {
		next := assertionKey{issuer: issuer, context: fmt.Sprint(i), name: fmt.Sprint("chain ", i)}
		if last == nil {
			last = next.assertion(t)
			appendRecords(t, s, last)
			continue
		}
		next.supersedes = last.ID()
		successor := next.assertion(t)
		appendRecords(t, s, revoking(t, last.ID(), issuerOf(home.Domain, issuer), protocol.ActionSupersede, noon), successor)
		last = successor
	}
}

// names are the display names in summaries' order.
func names(lines []string) (names []string) {
	for _, line := range lines {
		if !strings.Contains(line, "displayName") {
			continue // there is more
		}
		_, name, _ := strings.Cut(line, `"displayName":"`)
		name, _, _ = strings.Cut(name, `"`)
		names = append(names, name)
	}
	return names
}

func TestActiveAssertionsComeFirst(t *testing.T) {
	for _, merge := range []int{16, 10_000} {
		dir := t.TempDir()
		s := open(t, dir, withLog(store.Options{FlushClaims: merge}))
		appendRecords(t, s, assertionKey{issuer: 1, kind: protocol.NotIssuedBy, name: "denial"}.assertion(t))
		endless(t, s, 2, 60)
		check := func(what string) {
			t.Helper()
			all := names(about(t, s, 0, store.ArtifactQuery{Limit: 1_000, PerHome: 1_000}))
			if len(all) != 61 || !slices.Equal(all[:3], []string{"chain 59", "denial", "chain 58"}) || all[60] != "chain 0" {
				t.Errorf("%s, merges of %d: %q", what, merge, all)
			}
			if few := names(about(t, s, 0, store.ArtifactQuery{Limit: 3, PerHome: 3})); !slices.Equal(few, []string{"chain 59", "denial", "chain 58"}) {
				t.Errorf("%s, merges of %d: %q", what, merge, few)
			}
		}
		check("as it was made")
		for _, lose := range []bool{false, true} {
			if err := s.Close(); err != nil {
				t.Fatal(err)
			}
			if lose {
				if err := os.Remove(filepath.Join(dir, "index.db")); err != nil {
					t.Fatal(err)
				}
			}
			s = open(t, dir, withLog(store.Options{FlushClaims: merge}))
			check(fmt.Sprint("after a restart, the index lost: ", lose))
		}
	}
}

// An assertion that is revoked before it arrives is inactive from the start, like one that is
// revoked later.
func TestARevocationMayComeFirst(t *testing.T) {
	for _, merge := range []int{16, 10_000} {
		dir := t.TempDir()
		s := open(t, dir, withLog(store.Options{FlushClaims: merge}))
		gone := assertionKey{issuer: 1, name: "gone"}.assertion(t)
		appendRecords(t, s, revoking(t, gone.ID(), issuerOf(home.Domain, 1), protocol.ActionRevoke, noon))
		// another's
		appendRecords(t, s, revoking(t, assertionKey{issuer: 3, name: "stays"}.assertion(t).ID(), issuerOf(home.Domain, 4), protocol.ActionRevoke, noon))
		for i := range 40 {
			appendRecords(t, s, assertionKey{artifact: 1 + i}.assertion(t))
		}
		appendRecords(t, s, assertionKey{issuer: 3, name: "stays"}.assertion(t), gone)
		for range 2 {
			if got := names(about(t, s, 0, store.ArtifactQuery{})); !slices.Equal(got, []string{"stays", "gone"}) {
				t.Errorf("merges of %d: %q", merge, got)
			}
			if err := s.Close(); err != nil {
				t.Fatal(err)
			}
			if err := os.Remove(filepath.Join(dir, "index.db")); err != nil {
				t.Fatal(err)
			}
			s = open(t, dir, withLog(store.Options{FlushClaims: merge}))
		}
	}
}

func TestIssuersShareRoom(t *testing.T) {
	s := open(t, t.TempDir(), withLog(store.Options{FlushClaims: 16}))
	appendRecords(t, s, assertionKey{issuer: 1, kind: protocol.NotIssuedBy, name: "denial"}.assertion(t))
	for i := range 10 {
		for _, kind := range protocol.AssertionTypes() {
			appendRecords(t, s, assertionKey{issuer: 10 + i, kind: kind, name: fmt.Sprint(i)}.assertion(t))
		}
	}
	got := names(about(t, s, 0, store.ArtifactQuery{Limit: 20, PerHome: 15}))
	counts := map[string]int{}
	for _, name := range got {
		counts[name]++
	}
	if len(got) != 15 || counts["denial"] != 1 || len(counts) != 11 {
		t.Errorf("the assertions are %q, want 15 of 11 issuers, including the denial", got)
	}
}
