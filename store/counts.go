package store

import (
	"context"
	"strings"

	"mirnode/store/internal/tally"
)

const (
	// MaxCounts bounds the pairs of domain and type that a subject's claims are counted by. Further
	// types of a domain are counted as Other; from twice as many on, further domains too.
	MaxCounts = tally.MaxCounts
	// Other is no type and no domain: see MaxCounts.
	Other = tally.Other
)

// Count is the number of a subject's claims of one domain and type, with the earliest and the latest
// of their timestamps.
type Count = tally.Count

// Counts are those of a subject, without erased claims, and the domain that owns the subject.
type Counts = tally.Counts

// updateCounts updates the counts by a commit that readers see already. After an erasure or a mend the
// subject's records are read again, since its first or last claim may be another one.
func (s *Store) updateCounts(t *transaction) {
	update := s.kept.Begin()
	defer update.End()
	for _, subject := range t.recount {
		update.Forget(subject)
	}
	for i := range t.effects {
		switch e := &t.effects[i]; {
		case !e.Claim:
		case e.appended == nil:
			update.Forget(e.indexKeys.IndexKeys[0])
		default:
			update.Add(e.indexKeys.IndexKeys[0], e.Seq, e.appended, e.logged)
		}
	}
}

// Counts returns the counts of a subject (64 hex digits), with all that was answered before the call.
// Errors wrap ErrInvalid, or are those of reading.
func (s *Store) Counts(ctx context.Context, subject string) (Counts, error) {
	query, err := s.scan(Query{Subject: subject})
	if err != nil {
		return Counts{}, err
	}
	return s.kept.Counts(ctx, query.from.IndexKey, query.subject, func() (tally.Sum, error) {
		sum, err := s.readCounts(ctx, &query)
		if err == nil {
			err = s.addErased(ctx, query.subject, &sum.First)
		}
		return sum, err
	})
}

func (s *Store) readCounts(ctx context.Context, query *scan) (c tally.Sum, err error) {
	r, err := s.read(ctx)
	if err != nil {
		return c, err
	}
	defer r.end(&err)
	c.UpTo = r.upTo
	r.indexKeys.Start(query.from, false)
	for e, more := r.indexKeys.Next(); more && ctx.Err() == nil; e, more = r.indexKeys.Next() {
		held := &r.record
		if err := r.at(e.At.Seq(), held); err != nil {
			if err := s.db.PassOver(err); err != nil {
				return c, err
			}
		} else if !held.Erased && held.Seq <= c.UpTo && string(held.Subject) == query.subject {
			domain := strings.ToLower(string(held.Domain))
			c.Add(tally.Claim{
				Seq: held.Seq, Domain: domain, Type: string(held.Type), At: held.ClaimedAt, Logged: held.First.Ingested,
			})
		}
	}
	return c, ctx.Err()
}
