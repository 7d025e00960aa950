package private

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"mirnode/internal/serving/services/history"
	"mirnode/internal/serving/trust/keyhistory"
	"mirnode/store"
)

// Counter returns a counter that adds the private events of all issuers to the counts of public claims.
// Use it only to find out whose a subject is, and never show its counts.
func (e *Events) Counter(public history.Counter) history.Counter { return e.CounterFor("", public) }

// CounterFor returns a counter that adds an issuer's private events to the counts of public claims. They
// include the events from before the issuer's moves, but not those of another issuer with the same
// domain. Use it only for answers to the linked person, and to partners whose queries are audited.
func (e *Events) CounterFor(issuer string, public history.Counter) history.Counter {
	if e == nil {
		return public
	}
	return counter{e, issuer, public}
}

type counter struct {
	*Events
	issuer string // "" for all
	public history.Counter
}

// each visits the private events about a subject that the counter includes.
func (c counter) each(ctx context.Context, subject string, visit func(r *store.Record, domain, typ string)) error {
	if c.issuer == "" {
		return c.Store.EachPrivate(ctx, subject, visit)
	}
	return c.Store.EachPrivateOf(ctx, c.idsOf(c.issuer), subject, visit)
}

// Counts implements [history.Counter].
func (c counter) Counts(ctx context.Context, subject string) (store.Counts, error) {
	subject = strings.ToLower(subject)
	owner, err := c.Owner(ctx, subject)
	if err != nil {
		return store.Counts{}, err
	}
	if owner == "" {
		return c.public.Counts(ctx, subject)
	}
	public, err := c.publicCounts(ctx, owner, subject)
	if err != nil {
		return public, err
	}
	var all store.Counts
	err = c.KeyHistory.Read(ctx, func(keys *keyhistory.Reader) error {
		published, err := c.published(ctx, keys, public, owner, subject)
		if err != nil {
			return err
		}
		all = public
		all.Owner, all.Counts = owner, slices.Clone(public.Counts)
		signer := store.Signer{Domain: owner}
		err = c.each(ctx, subject, func(r *store.Record, domain, typ string) {
			switch {
			case published.Has(r):
			case keys.Claim(r).Key.LoggedAfterEnd:
				signer.Excluded++
			default:
				add(&all, &signer, r, store.Count{Domain: domain, Type: typ})
			}
		})
		all.Signers = append(slices.Clip(public.Signers), signer)
		return err
	})
	return all, err
}

// publicCounts counts the public claims about a subject that has private events. The public counter
// of a partial node asks its peers, so it gets only subjects that their owner has published.
func (c counter) publicCounts(ctx context.Context, owner, subject string) (store.Counts, error) {
	held, err := c.Store.Counts(ctx, subject)
	switch {
	case err == nil && hasDomain(held, owner):
		return c.public.Counts(ctx, subject)
	case err == nil && c.KeyHistory != nil:
		return c.KeyHistory.Counts(ctx, subject)
	}
	return held, err
}

// published returns the owner's public claims about a subject that count. Anybody who was shown a
// private event can submit its claim, or the shop can sign it again, and it must still count only once.
func (c counter) published(
	ctx context.Context, keys *keyhistory.Reader, public store.Counts, owner, subject string,
) (claims keyhistory.Twins, err error) {
	claims = make(keyhistory.Twins)
	query := store.Query{Domain: owner, Subject: subject, Limit: store.MaxLimit}
	for more := hasDomain(public, owner); more; more = err == nil && query.Cursor != "" {
		query.Cursor, err = c.Store.Visit(ctx, query, func(r *store.Record) {
			if !keys.Claim(r).Key.LoggedAfterEnd {
				claims.Add(r)
			}
		})
	}
	return claims, err
}

func hasDomain(counts store.Counts, domain string) bool {
	return slices.ContainsFunc(counts.Counts, func(c store.Count) bool { return c.Domain == domain })
}

// add counts one event under a domain and type.
func add(all *store.Counts, signer *store.Signer, r *store.Record, under store.Count) {
	order := func(a, b store.Count) int {
		return cmp.Or(strings.Compare(a.Domain, b.Domain), strings.Compare(a.Type, b.Type))
	}
	i, found := slices.BinarySearchFunc(all.Counts, under, order)
	if !found && len(all.Counts) >= store.MaxCounts {
		under.Type = store.Other
		i, found = slices.BinarySearchFunc(all.Counts, under, order)
	}
	if !found {
		under.First, under.Last = r.ClaimedAt, r.ClaimedAt
		all.Counts = slices.Insert(all.Counts, i, under)
	}
	count := &all.Counts[i]
	count.Claims++
	if r.ClaimedAt.Before(count.First) {
		count.First = r.ClaimedAt
	}
	if r.ClaimedAt.After(count.Last) {
		count.Last = r.ClaimedAt
	}
	if signer.First.IngestedAt.IsZero() || r.IngestedAt.Before(signer.First.IngestedAt) {
		signer.First = r.Positions[0]
	}
	if r.IngestedAt.After(signer.Last.IngestedAt) {
		signer.Last = r.Positions[0]
	}
}
