package store

import (
	"context"

	"mirnode/store/internal/indexkey"
)

// CountIssuers returns how many assertions [Store.VisitIssuers] would list on all pages, up to
// most. It ignores the query's limit and cursor. It reads only the index, so damaged assertions
// count too.
func (s *Store) CountIssuers(ctx context.Context, q IssuersQuery, most int) (count int, err error) {
	r, err := s.read(ctx)
	if err != nil {
		return 0, err
	}
	defer r.end(&err)
	for _, key := range r.startsOf(&q, indexkey.Sort{}) {
		r.indexKeys.Start(key, true)
		for ; count < most; count++ {
			if _, found := r.indexKeys.Next(); !found {
				break
			}
		}
	}
	return count, ctx.Err()
}
