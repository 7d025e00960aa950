package anchors

import (
	"cmp"
	"slices"
	"time"

	"mirnode/client"
	"mirnode/internal/trust/timeline"
)

// A compromise notice usually counts only if the stolen key has signed a link to the notice's key.
// A key on a lost device cannot do that. So for an issuer's assertions, it is enough that the
// notice's key vouches for the stolen one as its predecessor. The domain's next owner cannot do so,
// because it has none of the issuer's keys.

// newSet returns the Set of an issuer's facts, with the thefts that its keys have declared. Those under
// its later IDs count too, because an issuer moves first and declares a theft afterwards.
func (r *Registry) newSet(issuer string, f facts) *Set {
	s := newSet(f, nil)
	if r.o.Declared == nil {
		return s
	}
	s.declared = func(domain, fingerprint string) timeline.Key {
		key := r.o.Declared(domain, fingerprint)
		if !key.Stolen.IsZero() || len(key.Notices) == 0 {
			return key
		}
		notice := r.thefts(r.withLaterIDs(issuer, &s.facts), domain)[fingerprint]
		key.Stolen, key.TheftDeclared = notice.Since, notice.LoggedAt
		return key
	}
	return s
}

// withLaterIDs returns an ID's facts, followed by those of the IDs to which the issuer has moved.
func (r *Registry) withLaterIDs(issuer string, own *facts) []*facts {
	all := []*facts{own}
	for _, move := range r.movesFrom(issuer) {
		if later := r.Of(move.To); later != nil {
			all = append(all, &later.facts)
		}
	}
	return all
}

// AsOf returns the anchors without the thefts that were declared after a time. The zero time leaves
// out all of them.
func (s *Set) AsOf(at time.Time) *Set {
	if s == nil || s.declared == nil {
		return s
	}
	then := *s
	then.declared = func(domain, fingerprint string) timeline.Key {
		key := s.declared(domain, fingerprint)
		if key.TheftDeclared.After(at) {
			key.Stolen = time.Time{}
		}
		return key
	}
	return &then
}

// thefts returns the notice that counts for each key, among those by the keys that vouch for its past.
// It starts with the latest notice, so that the owner can void the notices of a thief.
func (r *Registry) thefts(ids []*facts, domain string) map[string]client.CompromiseNotice {
	type theft struct {
		client.CompromiseNotice
		key string
	}
	var declared []theft
	for _, f := range ids {
		for _, p := range f.Predecessors {
			ended, isRevoked := f.Revoked[p.By]
			for _, notice := range r.o.Declared(domain, p.Key).Notices {
				inUse := !notice.SignerRevoked && (!isRevoked || notice.LoggedAt.UnixMilli() <= ended.At)
				if notice.SignedBy == p.By && inUse {
					declared = append(declared, theft{notice, p.Key})
				}
			}
		}
	}
	slices.SortStableFunc(declared, func(a, b theft) int { return b.LoggedAt.Compare(a.LoggedAt) })
	counting := map[string]client.CompromiseNotice{}
	for _, t := range declared {
		signerStolen := cmp.Or(r.o.Declared(domain, t.SignedBy).Stolen, counting[t.SignedBy].Since, FromNowOn)
		if t.LoggedAt.Before(signerStolen) {
			counting[t.key] = cmp.Or(counting[t.key], t.CompromiseNotice)
		}
	}
	return counting
}
