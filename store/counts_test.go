package store_test

import (
	"cmp"
	"errors"
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"sync"
	"testing"
	"time"

	"mirnode/internal/testkit/testtier"
	"mirnode/protocol"
	"mirnode/store"
)

// mirrorClaims has a store learn claims from another node's log.
func mirrorClaims(t *testing.T, s *store.Store, log *otherLog, claims ...*protocol.Claim) {
	t.Helper()
	from := uint64(len(log.entries))
	var outcomes []store.Outcome
	for i, claim := range claims {
		log.add(claim)
		outcomes = append(outcomes, store.Outcome{Index: from + uint64(i), State: store.Held, Record: claim})
	}
	c := log.checkpoint(t)
	if err := errors.Join(s.OpenMirror(t.Context(), log.origin),
		s.AppendEntries(t.Context(), log.name(), from, log.entries[from:], c.Root, &c),
		s.Process(t.Context(), log.name(), from, outcomes)); err != nil {
		t.Fatal(err)
	}
}

func countsOf(t *testing.T, s *store.Store, n int) store.Counts {
	t.Helper()
	counts, err := s.Counts(t.Context(), subject(n))
	if err != nil {
		t.Error(err)
	}
	return counts
}

// recount counts the claims of log.db by subject, without the index.
func recount(t *testing.T, s *store.Store) map[string][]store.Count {
	t.Helper()
	records, _, err := s.Follow(t.Context(), 0, 1<<30, func(protocol.Kind, []byte) bool { return true })
	if err != nil {
		t.Fatal(err)
	}
	times := map[[3]string][]time.Time{}
	for _, r := range records {
		claim, _ := protocol.ParseClaim(r.Raw)
		key := [3]string{claim.Subject, claim.Host(), claim.Type}
		times[key] = append(times[key], claim.Time().UTC())
	}
	all := map[string][]store.Count{}
	for key, at := range times {
		all[key[0]] = append(all[key[0]], store.Count{
			Domain: key[1], Type: key[2], Claims: uint64(len(at)),
			First: slices.MinFunc(at, time.Time.Compare), Last: slices.MaxFunc(at, time.Time.Compare),
		})
		slices.SortFunc(all[key[0]], func(a, b store.Count) int {
			return cmp.Or(cmp.Compare(a.Domain, b.Domain), cmp.Compare(a.Type, b.Type))
		})
	}
	return all
}

func TestCountsEqualARecount(t *testing.T) {
	testtier.Long(t)
	t.Parallel()
	const subjects = 12
	dir, other, random := t.TempDir(), newOtherLog("other.example"), rand.New(rand.NewPCG(15, 4))
	options := store.Options{FlushClaims: 64, Log: &store.LogOptions{Origin: home, Signer: mustSigner(home)}}
	s := open(t, dir, options)
	var claims []*protocol.Claim
	for step := range rounds(1_000, 10_000) {
		claim := made{
			id: step + 1, subject: random.IntN(subjects), domain: []string{"a.example", "A.Example", "b.example"}[random.IntN(3)],
			typ: protocol.CoreTypes()[random.IntN(3)], at: time.Unix(1_700_000_000+random.Int64N(1e7), 0),
		}.claim(t)
		claims = append(claims, claim)
		earlier := claims[random.IntN(len(claims))] // held, erased, or not yet there
		var err error
		switch n := random.IntN(100); {
		case n < 55:
			_, err = s.AppendClaims(t.Context(), []store.ClaimToAppend{{Claim: claim}, {Claim: earlier}})
		case n < 85:
			mirrorClaims(t, s, other, claim, earlier)
		case n < 92:
			err = s.EraseClaim(t.Context(), earlier.SigHash(), "asked for", nil)
		case n < 99:
			err = s.EraseMirrored(t.Context(), earlier.RecordHash(), "asked for")
		default:
			err = s.Close()
			s = open(t, dir, options)
		}
		if _, erased := errors.AsType[*store.ErasedError](err); err != nil && !erased && !errors.Is(err, store.ErrNotFound) {
			t.Fatal(err)
		}
		if countsOf(t, s, random.IntN(subjects)); step%50 != 49 {
			continue
		}
		want := recount(t, s)
		for n := range subjects {
			if got := countsOf(t, s, n).Counts; !slices.Equal(got, want[subject(n)]) {
				t.Fatalf("step %d, subject %d:\n%v, want\n%v", step, n, got, want[subject(n)])
			}
		}
	}
}

// A claim that is committed while its subject's records are read counts once.
func TestCountsBesideAppends(t *testing.T) {
	testtier.Long(t)
	t.Parallel()
	const before, writers, each = 300, 4, 5
	s := open(t, t.TempDir(), store.Options{})
	for n := range 10 {
		claims := make([]*protocol.Claim, before+writers*each)
		for i := range claims {
			claims[i] = made{id: uint64(n*1000 + i), subject: n}.claim(t)
		}
		mustAppend(t, s, claims[:before]...)
		var all sync.WaitGroup
		for own := range slices.Chunk(claims[before:], each) {
			all.Go(func() {
				for i, claim := range own {
					_, err := s.AppendClaim(t.Context(), claim, store.Provenance{})
					if got := countsOf(t, s, n).Counts[0].Claims; err != nil || got <= uint64(before+i) {
						t.Errorf("%d claims after the writer's own %d: %v", got, i+1, err)
					}
				}
			})
		}
		all.Wait()
		if got := countsOf(t, s, n).Counts[0].Claims; got != uint64(len(claims)) {
			t.Fatalf("%d claims, want %d", got, len(claims))
		}
	}
}

func TestOwnerOfASubject(t *testing.T) {
	t.Parallel()
	now := func() time.Time { return time.Date(2026, 5, 1, 0, 0, 0, 0, time.UTC) } // later than the other log's times
	s := open(t, t.TempDir(), store.Options{Now: now, Log: &store.LogOptions{Origin: home, Signer: mustSigner(home)}})
	want := func(what, owner string) {
		t.Helper()
		if got := countsOf(t, s, 0).Owner; got != owner {
			t.Errorf("%s: %q, want %q", what, got, owner)
		}
	}
	want("no claim", "")
	mustAppend(t, s, made{id: 1, domain: "shop.example"}.claim(t), made{id: 2, domain: "nosy.example", at: time.Unix(9, 0)}.claim(t))
	want("another domain dates its claim back", "shop.example")
	mirrorClaims(t, s, newOtherLog("nosy.example"), made{id: 3, domain: "nosy.example"}.claim(t))
	want("its node dates its log back", "")
}

func TestCountsAreBounded(t *testing.T) {
	t.Parallel()
	s, claims := open(t, t.TempDir(), store.Options{}), make([]*protocol.Claim, 2*store.MaxCounts+50)
	for i := range claims {
		claims[i] = made{id: uint64(i), domain: fmt.Sprintf("d%d.example", i)}.claim(t)
	}
	mustAppend(t, s, claims...)
	counts := countsOf(t, s, 0).Counts
	if last := counts[len(counts)-1]; len(counts) != 2*store.MaxCounts+1 || last.Domain != store.Other || last.Claims != 50 {
		t.Errorf("%d counts, the last %+v", len(counts), last)
	}
}

// A large subject is read in parts, by several goroutines. The result must be that of the cache, which
// counts one claim after the other, also for the types that find no room and count as Other.
func TestCountsOfALargeSubject(t *testing.T) {
	testtier.Long(t)
	t.Parallel()
	dir, random := t.TempDir(), rand.New(rand.NewPCG(38, 1))
	options := withLog(store.Options{})
	s, claims := open(t, dir, options), make([]*protocol.Claim, 6_000)
	countsOf(t, s, 0)
	for from := 0; from < 36_000; from += len(claims) {
		for i := range claims {
			claims[i] = made{
				id: uint64(from + i), subject: random.IntN(20) / 19, at: time.Unix(1_700_000_000+random.Int64N(1e7), 0),
				domain: []string{"a.example", "A.Example", "b.example"}[random.IntN(3)],
				typ:    fmt.Sprintf("a.example:kind.n%d", random.IntN(1+(from+i)/40)),
			}.claim(t)
		}
		mustAppend(t, s, claims...)
	}
	want := countsOf(t, s, 0)
	if !slices.ContainsFunc(want.Counts, func(c store.Count) bool { return c.Type == store.Other }) {
		t.Fatal("all types found room")
	}
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	s = open(t, dir, options)
	if got := countsOf(t, s, 0); !reflect.DeepEqual(got, want) {
		t.Errorf("after a start, the counts differ; the signers are\n%v, want\n%v", got.Signers, want.Signers)
	}
	got, err := s.CountsWhere(t.Context(), subject(0), func(*store.Record) bool { return true })
	if err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("CountsWhere differs: %v", err)
	}
}
