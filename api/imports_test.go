package api_test

import (
	"fmt"
	"sync/atomic"
	"testing"

	"mirnode/api"
	"mirnode/internal/serving/moderation/budget"
)

// customers returns a row for [seller.purchases] for each of so many users.
func customers(prefix string, count int) (rows []string) {
	for i := range count {
		rows = append(rows, fmt.Sprint(prefix, i, "@10"))
	}
	return rows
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
	statuses := func() map[int]int {
		counts := make(map[int]int)
		for _, result := range resultsOf(t, shop.purchases(t, list...)) {
			counts[result.Status]++
		}
		return counts
	}
	first := statuses()
	if first[201] == 0 || first[503] == 0 {
		t.Fatalf("the list got the statuses %v, want some 201 and some 503", first)
	}
	answered(t, "the list again", shop.purchases(t, list...), 503, "stopped the import", "send the same list again")
	answered(t, "a live order", shop.post(t, "/events", event("live", "transaction.completed", at)), 201)

	free.Store(1e8)
	must(t, ledger.Sync(t.Context()))
	if last := statuses(); last[200] != first[201] || last[201] != first[503] {
		t.Errorf("with room, the list got the statuses %v after %v, want exactly the rest to be new", last, first)
	}
}
