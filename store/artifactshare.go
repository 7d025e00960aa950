package store

import (
	"cmp"
	"slices"

	"mirnode/store/internal/indexkey"
)

// ranked is an entry, with how many of the same issuer or home come before it.
type ranked struct {
	indexkey.Entry
	rank int
}

// share keeps as many of the entries as the bounds allow, in their order, and reports whether some
// are left out. Active ones come first: the newest of each issuer of a home, then the second of
// each, and so on; and likewise among the homes.
func (r *reader) share(q *ArtifactQuery) (truncated bool) {
	if len(r.found) <= min(q.Limit, q.PerHome) {
		return false
	}
	order := make([]ranked, len(r.found))
	for i, e := range r.found {
		order[i].Entry = e
	}
	r.rank(order, func(e *indexkey.Entry) uint64 { return e.Issuer() | standing(e.At) })
	r.rank(order, func(e *indexkey.Entry) uint64 { return e.Home() })
	r.found = r.found[:0]
	for i := range order {
		if len(r.found) == q.Limit {
			break
		}
		if order[i].rank < q.PerHome {
			r.found = append(r.found, order[i].Entry)
		}
	}
	slices.SortFunc(r.found, func(a, b indexkey.Entry) int { return a.At.Compare(b.At) })
	return len(r.found) < len(order)
}

// rank counts entries by what of returns, and orders them by that count: all active ones before all
// inactive ones, then the first of each before the second of any.
func (r *reader) rank(order []ranked, of func(*indexkey.Entry) uint64) {
	clear(r.shares)
	for i := range order {
		whose := of(&order[i].Entry)
		order[i].rank = r.shares[whose]
		r.shares[whose]++
	}
	slices.SortStableFunc(order, func(a, b ranked) int {
		return cmp.Or(cmp.Compare(standing(a.At), standing(b.At)), cmp.Compare(a.rank, b.rank), a.At.Compare(b.At))
	})
}

// standing is 0 for an active assertion's entry, and 1 for an inactive one's.
func standing(at indexkey.Sort) uint64 {
	if at.IsInactive() {
		return 1
	}
	return 0
}
