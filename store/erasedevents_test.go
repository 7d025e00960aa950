package store_test

import (
	"errors"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"mirnode/protocol"
	"mirnode/store"
)

// resigned returns a claim with another signature, and with pairs of texts replaced.
func resigned(t *testing.T, claim *protocol.Claim, signature uint64, replace ...string) *protocol.Claim {
	t.Helper()
	replace = append(replace, claim.Sig, made{id: signature}.claim(t).Sig)
	other, err := protocol.ParseClaim([]byte(strings.NewReplacer(replace...).Replace(string(claim.Raw()))))
	if err != nil {
		t.Fatal(err)
	}
	return other
}

func wantErased(t *testing.T, what string, err error) {
	t.Helper()
	if erased, is := errors.AsType[*store.ErasedError](err); !is || erased.Reason != "asked for" {
		t.Errorf("%s: %v, want the erasure", what, err)
	}
}

func TestErasedEventStaysErased(t *testing.T) {
	t.Parallel()
	gone := made{id: 1, typ: "shop.example.com:review.submitted"}.claim(t)
	for name, erase := range map[string]func(*testing.T, *store.Store) error{
		"by the operator": func(t *testing.T, s *store.Store) error {
			mustAppend(t, s, gone)
			return s.EraseClaim(t.Context(), gone.SigHash(), "asked for", nil)
		},
		"by its record hash": func(t *testing.T, s *store.Store) error {
			mirrorClaims(t, s, newOtherLog("first.example"), gone)
			return s.EraseMirrored(t.Context(), gone.RecordHash(), "asked for")
		},
		"before it is submitted": func(t *testing.T, s *store.Store) error {
			defer mustAppend(t, s, gone)
			return s.EraseMirrored(t.Context(), gone.RecordHash(), "asked for")
		},
		"before it is mirrored": func(t *testing.T, s *store.Store) error {
			defer mirrorClaims(t, s, newOtherLog("first.example"), gone)
			return s.EraseMirrored(t.Context(), gone.RecordHash(), "asked for")
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			dir := t.TempDir()
			options := store.Options{Log: &store.LogOptions{Origin: home, Signer: mustSigner(home)}}
			s := open(t, dir, options)
			if err := errors.Join(erase(t, s), s.Close()); err != nil {
				t.Fatal(err)
			}
			s = open(t, dir, options)
			respelt := resigned(t, gone, 2, "shop.example.com", "Shop.example.com", "00:00:00Z", "01:00:00.0+01:00",
				gone.KeyFingerprint, subject(8))
			wantErased(t, "another key and spelling", mustAppend(t, s, respelt)[0].Err)
			_, err := s.AppendRecords(t.Context(), []store.RecordToAppend{{Record: respelt}})
			wantErased(t, "among other records", err)
			mirrored := resigned(t, gone, 3)
			mirrorClaims(t, s, newOtherLog("second.example"), mirrored)
			_, err = s.Claim(t.Context(), mirrored.SigHash())
			wantErased(t, "from another log", err)
			if counts := countsOf(t, s, 0); len(counts.Counts) != 0 || counts.Owner != gone.Domain {
				t.Errorf("the subject has %+v", counts)
			}

			for i, other := range [][]string{
				{"shop.example.com", "nosy.example"}, {gone.Subject, subject(1)}, {"submitted", "removed"},
				{"00:00:00Z", "00:00:00.000000001Z"}, {`"order":"1"`, `"order":"2"`},
			} {
				if err := mustAppend(t, s, resigned(t, gone, uint64(10+i), other...))[0].Err; err != nil {
					t.Errorf("another event, with %s: %v", other[1], err)
				}
			}
			if owner := countsOf(t, s, 0).Owner; owner != gone.Domain {
				t.Errorf("after another domain's claim, the owner is %q", owner)
			}
		})
	}
}

func TestErasureOfAnEarlierReleaseIsRecognised(t *testing.T) {
	t.Parallel()
	s, err := store.Open(released(t), store.Options{})
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	gone := claims(t, 3, 4)[0].(*protocol.Claim)
	forged := resigned(t, made{id: 99}.claim(t), 3) // it has the erased claim's ID, and states another event
	erasures, err := s.Erasures(t.Context(), forged, gone)
	if err != nil || erasures[0] != nil || erasures[1] == nil {
		t.Fatalf("Erasures() = %v, %v, want only the second claim erased", erasures, err)
	}
	wantErased(t, "with another key", mustAppend(t, s, resigned(t, gone, 12345))[0].Err)
}

func TestErasureLeavesADisputedSubjectDisputed(t *testing.T) {
	t.Parallel()
	now := func() time.Time { return time.Date(2026, 5, 1, 0, 0, 0, 0, time.UTC) } // later than the other log's times
	s := open(t, t.TempDir(), store.Options{Now: now, Log: &store.LogOptions{Origin: home, Signer: mustSigner(home)}})
	first := made{id: 1}.claim(t)
	mustAppend(t, s, first)
	mirrorClaims(t, s, newOtherLog("nosy.example"), made{id: 2, domain: "nosy.example"}.claim(t))
	if err := s.EraseClaim(t.Context(), first.SigHash(), "asked for", nil); err != nil {
		t.Fatal(err)
	}
	if owner := countsOf(t, s, 0).Owner; owner != "" {
		t.Errorf("the erasure gave the subject to %s", owner)
	}
}

func TestErasureStoresNothingOfTheSubject(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	s, err := store.Open(dir, store.Options{})
	if err != nil {
		t.Fatal(err)
	}
	person := protocol.Subject("shop.example.com", "4711")
	gone := resigned(t, made{id: 1, typ: "shop.example.com:slipper.bought"}.claim(t), 2, subject(0), person)
	mustAppend(t, s, gone)
	checkTraces(t, filepath.Join(dir, "log.db"), true, person, gone.Type, gone.Sig)
	if err := s.EraseClaim(t.Context(), gone.SigHash(), "asked for", nil); err != nil {
		t.Fatal(err)
	}
	for i := range 20 { // they use the freed pages again
		mustAppend(t, s, made{id: uint64(10 + i), typ: "mir.account.created"}.claim(t))
	}
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	checkTraces(t, filepath.Join(dir, "log.db"), false, person, gone.Type, gone.Sig)
}
