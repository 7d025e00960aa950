package tally_test

import (
	"testing"

	"mirnode/store/internal/tally"
)

func TestSubjectIsAddedUpOnceUntilItIsForgotten(t *testing.T) {
	cache, sums := tally.NewCache(), 0
	ask := func() {
		t.Helper()
		counts, err := cache.Counts(t.Context(), 1, "subject", func() (sum tally.Sum, _ error) {
			sums++
			sum.Add(tally.Claim{Seq: 1, Domain: "shop.example", Type: "a"})
			sum.Add(tally.Claim{Seq: 2, Domain: "shop.example", Type: "a"})
			return sum, nil
		})
		if err != nil || len(counts.Counts) != 1 || counts.Counts[0].Claims != 2 || counts.Owner != "shop.example" {
			t.Fatalf("got %+v, %v", counts, err)
		}
	}
	ask()
	if ask(); sums != 1 {
		t.Errorf("it was added up %d times, want once", sums)
	}
	update := cache.Begin()
	update.Forget(1)
	update.End()
	if ask(); sums != 2 {
		t.Errorf("it was added up %d times, want twice", sums)
	}
}

func TestSubjectHasNoOwnerIfArrivalAndLogsDisagree(t *testing.T) {
	counts, err := tally.NewCache().Counts(t.Context(), 1, "subject", func() (sum tally.Sum, _ error) {
		sum.Add(tally.Claim{Seq: 1, Domain: "arrived.example", Logged: 20})
		sum.Add(tally.Claim{Seq: 2, Domain: "logged.example", Logged: 10})
		return sum, nil
	})
	if err != nil || counts.Owner != "" {
		t.Errorf("got %+v, %v", counts, err)
	}
}
