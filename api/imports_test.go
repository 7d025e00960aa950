package api_test

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"mirnode/api"
	"mirnode/internal/serving/moderation/budget"
	"mirnode/protocol"
	"mirnode/store"
)

// customers returns a row for [seller.purchases] for each of so many users.
func customers(prefix string, count int) (rows []string) {
	for i := range count {
		rows = append(rows, fmt.Sprint(prefix, i, "@10"))
	}
	return rows
}

// sendsList sends a list, and returns how many of its rows got each status.
func (s *seller) sendsList(t *testing.T, rows []string) map[int]int {
	t.Helper()
	counts := make(map[int]int)
	for _, result := range resultsOf(t, s.purchases(t, rows...)) {
		counts[result.Status]++
	}
	return counts
}

func TestOnlyLargePrivateListsHaveNoRate(t *testing.T) {
	shop := newFixture(t, with(func(o *api.Options) {
		o.Limits = api.DefaultLimits()
		o.Limits.Submit = api.Rate{PerSecond: 0.001, Burst: 40}
		o.Limits.Domain = api.Rate{PerSecond: 0.001, Burst: 40}
	})).partner(t, "boots.example")
	shop.chooses(t, "private")
	for _, prefix := range []string{"first", "second"} {
		for i, result := range resultsOf(t, shop.purchases(t, customers(prefix, 101)...)) {
			if result.Status != 201 {
				t.Fatalf("row %d of the %s list got %d %s, want 201", i, prefix, result.Status, result.Message)
			}
		}
	}
	answered(t, "a live order", shop.post(t, "/events", event("live", "transaction.completed", at)), 201)
	answered(t, "100 rows", shop.purchases(t, customers("small", 100)...), 429)
	shop.chooses(t, "public")
	answered(t, "a public list", shop.purchases(t, customers("public", 101)...), 429)
}

func TestAnImportStopsBeforeTheReserveAndContinues(t *testing.T) {
	const reserve = 1_000_000
	var free atomic.Int64
	free.Store(reserve + reserve/5 + 60_000)
	var ledger *budget.Ledger
	shop := newFixture(t, unlimited, func(s *setup) {
		var err error
		ledger, err = budget.Open(budget.Options{
			Limits: budget.Limits{Reserve: reserve, Exempt: []string{"boots.example"}},
			Store:  forgetful{}, Now: s.api.Now, Logger: s.api.Logger,
			Disk: func() budget.Disk { return budget.Disk{Free: free.Load(), Capacity: 1e9} },
		})
		must(t, err)
		s.api.Storage = ledger
	}).partner(t, "boots.example")
	shop.chooses(t, "private")
	list := customers("user", 101)
	first := shop.sendsList(t, list)
	if first[201] == 0 || first[503] == 0 {
		t.Fatalf("the list got the statuses %v, want some 201 and some 503", first)
	}
	answered(t, "the list again", shop.purchases(t, list...), 503, "stopped the import", "send the same list again")
	answered(t, "a live order", shop.post(t, "/events", event("live", "transaction.completed", at)), 201)

	free.Store(1e8)
	must(t, ledger.Sync(t.Context()))
	if last := shop.sendsList(t, list); last[200] != first[201] || last[201] != first[503] {
		t.Errorf("with room, the list got the statuses %v after %v, want exactly the rest to be new", last, first)
	}
}

func TestAnImportWaitsForItsPlansRateAndStopsAtItsQuota(t *testing.T) {
	f := newFixture(t, tiers(t, map[string]string{"default": "events=40/minute events=70/day"}))
	shop := f.partner(t, "boots.example")
	shop.chooses(t, "private")
	list := customers("user", 101)
	send := func(when, want string) {
		t.Helper()
		if got := fmt.Sprint(shop.sendsList(t, list)); got != want {
			t.Errorf("%s, the list got the statuses %s, want %s", when, got, want)
		}
	}
	send("at first", "map[201:40 429:61]")
	send("with the rate used up", "map[200:40 429:61]")
	f.clock.advance(time.Minute)
	send("a minute later", "map[200:40 201:30 429:31]")

	refused := shop.purchases(t, list...)
	answered(t, "the list with the quota used up", refused, 429, "quota of 70 events per day is used up")
	if got := refused.Header().Get("Retry-After"); got != "50340" {
		t.Errorf("Retry-After = %q, want the 50340 seconds until midnight", got)
	}
	f.clock.advance(14 * time.Hour)
	send("on the next day", "map[200:70 201:31]")
}

// stalledStore stalls each import in the middle of its turn, until proceed is closed.
type stalledStore struct {
	*store.Store
	reached *atomic.Int64 // counts the lists that have come that far
	proceed chan struct{}
}

func (s stalledStore) Erasures(ctx context.Context, claims ...*protocol.Claim) ([]*store.ErasedError, error) {
	if len(claims) > 100 {
		s.reached.Add(1)
		<-s.proceed
	}
	return s.Store.Erasures(ctx, claims...)
}

func TestImportsTakeTurnsEvenIfARateIsOff(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var reached atomic.Int64
		proceed := make(chan struct{})
		shop := newFixture(t, func(s *setup) {
			s.api.Limits = api.DefaultLimits()
			s.api.Limits.Read = api.Rate{}
			s.wrap = func(inner *store.Store) api.Store { return stalledStore{inner, &reached, proceed} }
		}).partner(t, "boots.example")
		shop.chooses(t, "private")

		var lists sync.WaitGroup
		defer lists.Wait()
		defer close(proceed)
		for i := range 8 {
			lists.Go(func() {
				what := fmt.Sprintf("list-%d-", i)
				answered(t, what, shop.purchases(t, customers(what, 101)...), 200, `"status":201`)
			})
			synctest.Wait()
		}
		if got := reached.Load(); got != 1 {
			t.Fatalf("%d of a shop's lists have reached the store at once, want 1", got)
		}
		answered(t, "the ninth list", shop.purchases(t, customers("ninth", 101)...), 503, "the node is busy")
		answered(t, "a live order", shop.post(t, "/events", event("live", "transaction.completed", at)), 201)
	})
}
