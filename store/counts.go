package store

import (
	"cmp"
	"context"
	"fmt"
	"runtime"
	"slices"
	"strings"

	"golang.org/x/sync/errgroup"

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
	var groups tally.Groups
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
			countClaim(&r, &groups)
		}
	}
	var sum tally.Sum
	sum.AddGroups(&groups)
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

const (
	// countedAtOnce is how many claims one goroutine counts before its result is added to the sum.
	countedAtOnce = 16_384
	// countedInOneView is how many records are read in one view of the files, or fetched from a
	// database in one round trip.
	countedInOneView = 1_024
	// maxCounters bounds the goroutines that count one subject's claims.
	maxCounters = 4
)

// readCounts reads a subject's claims in order of arrival, which is their order in the file. That
// takes a fraction of the time that the order of the index would take. If all claims count, several
// goroutines read a part each.
func (s *Store) readCounts(ctx context.Context, query *scan, counts func(*Record) bool) (c tally.Sum, err error) {
	seqs := tally.Sequences{}
	if c.UpTo, err = s.sequencesOf(ctx, query, seqs); err != nil {
		return c, err
	}
	counters := 1
	if counts == nil {
		counters = min(runtime.GOMAXPROCS(0), maxCounters)
	}
	groups := make([]tally.Groups, counters)
	for parts := range seqs.Ascending(counters * countedAtOnce) {
		var all errgroup.Group
		for i := 1; i*countedAtOnce < len(parts); i++ {
			all.Go(func() error { return s.countPart(ctx, query, parts[i*countedAtOnce:], counts, &groups[i]) })
		}
		if err := cmp.Or(s.countPart(ctx, query, parts, counts, &groups[0]), all.Wait()); err != nil {
			return c, err
		}
		for i := range groups {
			c.AddGroups(&groups[i])
		}
	}
	return c, nil
}

// sequencesOf adds the sequences that the index has for a subject to a set, and returns the last
// record that it has looked at.
func (s *Store) sequencesOf(ctx context.Context, query *scan, to tally.Sequences) (upTo uint64, err error) {
	r, err := s.read(ctx)
	if err != nil {
		return 0, err
	}
	defer r.end(&err)
	r.indexKeys.Start(query.from, false)
	for e, more := r.indexKeys.Next(); more && ctx.Err() == nil; e, more = r.indexKeys.Next() {
		if seq := e.At.Seq(); seq <= r.upTo {
			to.Add(seq)
		}
	}
	return r.upTo, ctx.Err()
}

// countPart counts the claims with the first countedAtOnce of these sequences.
func (s *Store) countPart(
	ctx context.Context, query *scan, seqs []uint64, counts func(*Record) bool, to *tally.Groups,
) error {
	for some := range slices.Chunk(seqs[:min(len(seqs), countedAtOnce)], countedInOneView) {
		if err := s.countInOneView(ctx, query, some, counts, to); err != nil {
			return err
		}
	}
	return nil
}

func (s *Store) countInOneView(
	ctx context.Context, query *scan, seqs []uint64, counts func(*Record) bool, to *tally.Groups,
) (err error) {
	r, err := s.read(ctx)
	if err != nil {
		return err
	}
	defer r.end(&err)
	if s.options.Shared != nil {
		r.expect(seqs)
	}
	held := &r.record
	for _, seq := range seqs {
		if err := r.at(seq, held); err != nil {
			if err := s.db.PassOver(err); err != nil {
				return err
			}
			continue
		}
		if held.Erased || string(held.Subject) != query.subject {
			continue
		}
		if err := s.db.PassOver(s.complete(held, r.db)); err != nil {
			return err
		}
		accepted := true
		if counts != nil {
			kv.Call(func() { accepted = counts(&held.Record) })
		}
		if accepted {
			countClaim(held, to)
		}
	}
	return nil
}

// countClaim counts a claim whose positions are complete.
func countClaim(r *envelope.Decoded, to *tally.Groups) {
	claim := tally.Claim{
		Seq: r.Seq, At: r.ClaimedAt, Logged: r.HomeIngestedAt().UnixMilli(),
		Position: LogPosition{IngestedAt: r.IngestedAt},
	}
	for i, p := range r.Positions {
		if i == 0 || p.IngestedAt.Before(claim.Position.IngestedAt) {
			claim.Position = p
		}
	}
	to.Add(r.Domain, r.Type, r.ClaimFingerprint(), &claim)
}
