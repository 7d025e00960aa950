package keyhistory

import (
	"context"
	"maps"
	"slices"

	"mirnode/internal/reading/keyend"
	"mirnode/store"
)

// Counts returns the counts of a subject without the claims that were logged after their key had
// ended, and with [Twins] counted once. The positions of the signers have the times that count. The
// error is the store's.
func (h *History) Counts(ctx context.Context, subject string) (store.Counts, error) {
	counts, err := h.Store.Counts(ctx, subject)
	if err != nil {
		return store.Counts{}, err
	}
	if counts.MoreSigners || mayHaveTwins(counts.Signers) {
		return h.recount(ctx, subject)
	}
	for i := range counts.Signers {
		s := &counts.Signers[i]
		k, err := h.loadKey(ctx, keyName{s.Domain, s.Fingerprint})
		if err != nil {
			return store.Counts{}, err
		}
		// A claim of a log that has backdated entries may have a better position in another log.
		last := h.options.Times.LoggedAt(s.Last)
		if k.endedBefore(last) || !last.Equal(s.Last.IngestedAt) ||
			!h.options.Times.LoggedAt(s.First).Equal(s.First.IngestedAt) {
			return h.recount(ctx, subject)
		}
	}
	return counts, nil
}

// CountsOf is Counts for claims that the caller supplies, in order of arrival.
func (h *History) CountsOf(ctx context.Context, subject string, claims []store.Record) (store.Counts, error) {
	return h.judge(ctx, func(counts func(*store.Record) bool) (store.Counts, error) {
		return h.Store.CountsOf(ctx, subject, claims, counts)
	})
}

// recount judges each of the subject's claims that the store holds.
func (h *History) recount(ctx context.Context, subject string) (store.Counts, error) {
	return h.judge(ctx, func(counts func(*store.Record) bool) (store.Counts, error) {
		return h.Store.CountsWhere(ctx, subject, counts)
	})
}

// judge decides which of the claims that sum adds up count. Its result has one signer for each domain, without a
// fingerprint, whose times are zero if none of its claims count.
func (h *History) judge(
	ctx context.Context, sum func(counts func(*store.Record) bool) (store.Counts, error),
) (counts store.Counts, err error) {
	err = h.Read(ctx, func(r *Reader) (err error) {
		domains := make(map[string]store.Signer)
		counted := make(Twins)
		counts, err = sum(func(record *store.Record) bool {
			c := r.Claim(record)
			s := domains[r.lastName.domain]
			s.Domain = r.lastName.domain
			isCounted := !c.Key.LoggedAfterEnd && counted.Add(record) // a late claim must not hide its twin
			if c.Key.LoggedAfterEnd {
				s.Excluded++
			} else {
				s.First.IngestedAt = keyend.Earliest(s.First.IngestedAt, c.LoggedAt)
			}
			if isCounted {
				s.Last.IngestedAt = latest(s.Last.IngestedAt, c.LoggedAt)
			}
			domains[s.Domain] = s
			return isCounted
		})
		counts.Signers, counts.MoreSigners = slices.Collect(maps.Values(domains)), false
		return err
	})
	return counts, err
}
