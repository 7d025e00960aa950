package audit_test

import (
	"slices"
	"testing"
	"time"

	"mirnode/internal/serving/services/audit"
	"mirnode/internal/testkit/testtier"
)

// firstPage returns the sequences on a query's first page, which must also be its last.
func (w *world) firstPage(q audit.Query) []uint64 {
	w.t.Helper()
	q.Limit = 50
	page, err := w.Read(w.t.Context(), q)
	w.must(err)
	if page.More {
		w.t.Errorf("the first page of %+v has a cursor, want all rows on it", q)
	}
	return sequencesOf(page.Rows)
}

func TestASearchFindsItsRowsOnTheFirstPage(t *testing.T) {
	testtier.Scenario(t)
	inWorld(t, func(t *testing.T, w *world) {
		busy, rare := audit.Row{Issuer: "shop", Subject: "many"}, audit.Row{Issuer: "shop", Subject: "rare"}
		wanted := w.now().Add(time.Hour)
		addAtWantedTime := func(rows ...audit.Row) {
			w.ahead.Add(int64(time.Hour))
			for _, row := range rows {
				w.Add(row)
			}
			w.ahead.Add(-int64(time.Hour)) // the clock is set back, so the rows are out of order
		}
		w.add(100, busy)
		addAtWantedTime(rare, audit.Row{Issuer: "rival", Subject: "rare"})
		w.add(25_000, busy)
		addAtWantedTime(rare)
		w.pass(0)

		shop := []string{"shop"}
		after, before := wanted.Add(-time.Millisecond), wanted.Add(time.Millisecond)
		for _, test := range []struct {
			query audit.Query
			want  []uint64
		}{
			{audit.Query{Of: shop, Subject: "rare"}, []uint64{100, 25_102}},
			{audit.Query{Of: shop, Subject: "rare", Newest: true}, []uint64{25_102, 100}},
			{audit.Query{All: true, Subject: "rare"}, []uint64{100, 101, 25_102}},
			{audit.Query{Of: []string{"rival"}, Subject: "many"}, nil},
			{audit.Query{Subject: "rare"}, nil},
			{audit.Query{Of: shop, After: after, From: 101}, []uint64{25_102}},
			{audit.Query{Of: shop, After: after}, []uint64{100, 25_102}},
			{audit.Query{Of: shop, After: after, Before: before, Newest: true}, []uint64{25_102, 100}},
			{audit.Query{All: true, After: after, Before: before}, []uint64{100, 101, 25_102}},
			{audit.Query{Of: shop, After: wanted}, nil},
			{audit.Query{Of: shop, Before: wanted.Add(-2 * time.Hour)}, nil},
		} {
			if got := w.firstPage(test.query); !slices.Equal(got, test.want) {
				t.Errorf("the first page of %+v has the rows %v, want %v", test.query, got, test.want)
			}
		}
	})
}
