package api_test

import (
	"encoding/csv"
	"os"
	"strings"
	"testing"
	"time"
)

func TestASummaryKeepsARegularCustomersSpan(t *testing.T) {
	s := newHighStreet(t)
	list, err := os.ReadFile("testdata/regular-customer.csv")
	if err != nil {
		t.Fatal(err)
	}
	rows, err := csv.NewReader(strings.NewReader(string(list))).ReadAll()
	if err != nil {
		t.Fatal(err)
	}
	for _, row := range rows[1:] {
		at, err := time.Parse(time.RFC3339, row[2])
		if err != nil {
			t.Fatal(err)
		}
		s.sell(s.books, row[1], 1, at.AddDate(-4, 0, 0)) // so that none is in the node's future
	}
	s.share(s.anna, s.books, "4711", true)
	s.share(s.anna, s.boots, "4711", true)
	if h := s.counts(s.boots, 50); h.Days != 90 || h.Tier != 2 {
		t.Errorf("50 orders in 686 days have days = %d and tier = %d, want 90 and 2", h.Days, h.Tier)
	}
}

func TestASummarysSpanIsRoundedDown(t *testing.T) {
	s := newHighStreet(t)
	s.sell(s.books, "transaction.completed", 1, spring)
	s.share(s.anna, s.books, "4711", true)
	s.share(s.anna, s.boots, "4711", true)
	const day = 24 * time.Hour
	for _, step := range []struct {
		span time.Duration
		want int
	}{
		{14*day - time.Second, 0}, {14 * day, 14}, {29 * day, 14}, {30 * day, 30}, {89 * day, 30}, {250 * day, 90},
	} {
		s.sell(s.books, "transaction.completed", 1, spring.Add(step.span))
		if h := s.counts(s.boots, 1); h.Days != step.want {
			t.Errorf("a span of %v has days = %d, want %d", step.span, h.Days, step.want)
		}
	}
}
