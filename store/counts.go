package store

import (
	"context"
	"fmt"
	"strings"

	"mirnode/protocol"
	"mirnode/store/internal/envelope"
	"mirnode/store/internal/tally"
	"mirnode/store/kv"
)

const (
	// MaxCounts bounds the pairs of domain and type that a subject's claims are counted by. Further
	// types of a domain are counted as Other; from twice as many on, further domains too.
	MaxCounts = tally.MaxCounts
	// Other is no type and no domain: see MaxCounts.
	Other = tally.Other
)

// Count is the number of a subject's claims of one domain and type, with the earliest and the
// latest of their timestamps.
type Count = tally.Count

// Counts are those of a subject, without erased claims, and the domain that owns the subject.
type Counts = tally.Counts

// Signer says where one log has a subject's claims under one key.
type Signer = tally.Signer

// updateCounts updates the counts by a commit that readers see already. After an erasure or a mend
// the subject's records are read again, since its first or last claim may be another one.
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
			update.Add(e.indexKeys.IndexKeys[0], e.Seq, e.appended, s.logs.exportedPosition(e.first))
		}
	}
}

// recountIfEarlier has a subject counted again if a log gives one of its claims an earlier time
// than the first log did.
func (t *transaction) recountIfEarlier(r *envelope.Decoded, p envelope.Position) {
	if len(r.Subject) > 0 && p.Ingested < r.First.Ingested {
		t.recount = append(t.recount, t.store.indexKeys.Subject(string(r.Subject)))
	}
}

// Counts returns the counts of a subject (64 hex digits), with all that was answered before the
// call. Errors wrap ErrInvalid, or are those of reading.
func (s *Store) Counts(ctx context.Context, subject string) (Counts, error) {
	query, err := s.scan(Query{Subject: subject})
	if err != nil {
		return Counts{}, err
	}
	return s.kept.Counts(ctx, query.from.IndexKey, query.subject, func() (tally.Sum, error) {
		return s.sum(ctx, &query, nil)
	})
}

// CountsWhere is Counts for the claims that counts accepts. It reads all claims of the subject at
// each call. A record is good until counts returns, which must neither wait nor call the store.
func (s *Store) CountsWhere(ctx context.Context, subject string, counts func(*Record) bool) (Counts, error) {
	query, err := s.scan(Query{Subject: subject})
	if err != nil {
		return Counts{}, err
	}
	sum, err := s.sum(ctx, &query, counts)
	return sum.Counts(), err
}

// CountsOf is CountsWhere for claims that the caller supplies, in order of arrival, instead of those
// that are held. Claims that were erased here still count for the subject's owner.
func (s *Store) CountsOf(
	ctx context.Context, subject string, claims []Record, counts func(*Record) bool,
) (Counts, error) {
	var sum tally.Sum
	// After all records of the store, so that an erased claim counts as having arrived first.
	seq := s.counts.lastSeq.Load()
	for i := range claims {
		claim, err := protocol.ParseClaim(claims[i].Raw)
		if err != nil {
			return Counts{}, fmt.Errorf("%w: %w", ErrInvalid, err)
		}
		if counts(&claims[i]) {
			r := envelope.Decoded{Record: claims[i], Domain: []byte(claim.Domain), Type: []byte(claim.Type)}
			r.Seq = seq + 1 + uint64(i)
			sum.Add(countedClaim(&r))
		}
	}
	err := s.addErased(ctx, strings.ToLower(subject), &sum.First)
	return sum.Counts(), err
}

// sum adds up a subject's claims: all of them if counts is nil.
func (s *Store) sum(ctx context.Context, query *scan, counts func(*Record) bool) (tally.Sum, error) {
	sum, err := s.readCounts(ctx, query, counts)
	if err == nil {
		err = s.addErased(ctx, query.subject, &sum.First)
	}
	return sum, err
}

func (s *Store) readCounts(ctx context.Context, query *scan, counts func(*Record) bool) (c tally.Sum, err error) {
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
			if err := s.db.PassOver(s.complete(held, r.db)); err != nil {
				return c, err
			}
			accepted := true
			if counts != nil {
				kv.Call(func() { accepted = counts(&held.Record) })
			}
			if accepted {
				c.Add(countedClaim(held))
			}
		}
	}
	return c, ctx.Err()
}

// countedClaim returns what counts need of a claim whose positions are complete.
func countedClaim(r *envelope.Decoded) tally.Claim {
	_, fingerprint := r.ClaimSigner()
	claim := tally.Claim{
		Seq: r.Seq, Domain: strings.ToLower(string(r.Domain)), Type: string(r.Type), At: r.ClaimedAt,
		Logged: r.HomeIngestedAt().UnixMilli(), Fingerprint: string(fingerprint), Position: LogPosition{IngestedAt: r.IngestedAt},
	}
	for i, p := range r.Positions {
		if i == 0 || p.IngestedAt.Before(claim.Position.IngestedAt) {
			claim.Position = p
		}
	}
	return claim
}
