package store_test

import (
	"crypto/ed25519"
	"errors"
	"slices"
	"testing"
	"time"

	"mirnode/protocol"
	"mirnode/store"
)

var privateTestKey = ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))

func TestPrivateClaims(t *testing.T) {
	ctx, dir := t.Context(), t.TempDir()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	options := withLog(store.Options{ScanKeys: 3})
	s := open(t, dir, options)

	// Of nine claims, every third is public. Two always share a time, and the subjects alternate.
	var all []string
	var private []store.ClaimToAppend
	for i := range 9 {
		claim, err := (&protocol.Draft{
			Type: "mir.transaction.completed", Domain: "shop.example", Subject: subject(i % 2),
			Timestamp: time.Unix(1_700_000_000+int64(i/2), 0).UTC().Format(time.RFC3339),
		}).Sign(privateTestKey)
		must(err)
		if all = append(all, claim.ID()); i%3 == 0 {
			mustAppend(t, s, claim)
		} else {
			private = append(private, store.ClaimToAppend{Claim: claim})
		}
	}
	results, err := s.AppendPrivate(ctx, "shop", nil, append(private, private[0]))
	must(err)
	first, again := results[0], results[len(private)]
	if first.Duplicate || !again.Duplicate || again.Receipt.Index != first.Receipt.Index || slices.Equal(first.Salt, results[1].Salt) {
		t.Errorf("a claim twice in one batch: %+v and %+v", first, again)
	}
	must(s.Close())
	s = open(t, dir, options)
	must(s.Check(ctx))

	if _, err := s.Claim(ctx, first.IDHash); !errors.Is(err, store.ErrNotFound) {
		t.Errorf("a public look-up: %v", err)
	}
	if found := findAll(t, s, store.Query{Domain: "shop.example"}); len(found) != 3 {
		t.Errorf("a public list has %d claims", len(found))
	}
	if _, err := s.PrivateClaim(ctx, "another", first.IDHash); !errors.Is(err, store.ErrNotFound) {
		t.Errorf("another issuer's look-up: %v", err)
	}
	held, err := s.PrivateClaim(ctx, "shop", first.IDHash)
	must(err)
	wantProof(t, held, s.ProvePrivate(ctx, held)[0], 0, 6)

	list := func(issuer string, q store.Query) (ids []string) {
		t.Helper()
		for newest := time.Now(); ; {
			page, cursor, err := s.PrivatePage(ctx, issuer, q, true)
			must(err)
			for _, held := range page {
				claim, err := protocol.ParseClaim(held.Raw)
				if must(err); claim.Time().After(newest) || len(page) > q.Limit {
					t.Errorf("a page of %d is too long or out of order", len(page))
				}
				ids, newest = append(ids, claim.ID()), claim.Time()
			}
			if q.Cursor = cursor; cursor == "" {
				return slices.Sorted(slices.Values(ids))
			}
		}
	}
	for limit := 1; limit <= 10; limit++ {
		if got := list("shop", store.Query{Domain: "shop.example", Limit: limit}); !slices.Equal(got, slices.Sorted(slices.Values(all))) {
			t.Errorf("pages of %d have %d claims", limit, len(got))
		}
	}
	for _, c := range []struct {
		issuer string
		query  store.Query
		want   int
	}{
		{"another", store.Query{Domain: "shop.example"}, 3},
		{"shop", store.Query{Domain: "other.example"}, 0},
		{"shop", store.Query{Domain: "shop.example", Type: "mir.account.created"}, 0},
		{"shop", store.Query{Subject: subject(0)}, 5},
		{"shop", store.Query{Domain: "shop.example", After: time.Unix(1_700_000_000, 0), Before: time.Unix(1_700_000_003, 0)}, 4},
	} {
		if c.query.Limit = 2; len(list(c.issuer, c.query)) != c.want {
			t.Errorf("%+v: %d claims", c, len(list(c.issuer, c.query)))
		}
	}

	if traces, _, err := s.TracePrivate(ctx, "another", subject(1), [][32]byte{first.IDHash}); err != nil || len(traces) > 0 {
		t.Errorf("another issuer may erase %d claims: %v", len(traces), err)
	}
	traces, _, err := s.TracePrivate(ctx, "shop", subject(1), nil)
	must(err)
	for _, want := range []int{3, 0} {
		if erased, err := s.ErasePrivate(ctx, traces); err != nil || erased != want {
			t.Errorf("%d erased, want %d: %v", erased, want, err)
		}
	}
	results, err = s.AppendPrivate(ctx, "shop", nil, private[:2])
	must(err)
	if _, erased := errors.AsType[*store.ErasedError](results[0].Err); !erased || !results[1].Duplicate {
		t.Errorf("an erased and a known claim: %+v", results)
	}
	if owner, err := s.PrivateOwner(ctx, subject(1)); owner != "shop.example" {
		t.Errorf("the owner of the erased subject is %q: %v", owner, err)
	}
}
