package anchors

import (
	"cmp"
	"slices"
	"time"

	"mirnode/client"
)

// A compromise notice usually counts only if the stolen key has signed a link to the notice's key.
// A key on a lost device cannot do that. So for an issuer's assertions, it is enough that the
// notice's key vouches for the stolen one as its predecessor. The domain's next owner cannot do so,
// because it has none of the issuer's keys.

// newSet returns the Set of some facts, with the thefts that the issuer's keys have declared.
func (r *Registry) newSet(f facts) *Set {
	if r.o.Notices == nil || len(f.Predecessors) == 0 {
		return newSet(f, r.o.Declared)
	}
	return newSet(f, func(domain, fingerprint string) (revoked, stolen time.Time) {
		revoked, stolen = r.o.Declared(domain, fingerprint)
		if stolen.IsZero() && len(r.o.Notices(domain, fingerprint)) > 0 {
			stolen = r.thefts(&f, domain)[fingerprint]
		}
		return revoked, stolen
	})
}

// thefts returns since when each key has been stolen, according to the keys that vouch for its past.
// It starts with the latest notice, so that the owner can void the notices of a thief.
func (r *Registry) thefts(f *facts, domain string) map[string]time.Time {
	type theft struct {
		client.CompromiseNotice
		key string
	}
	var declared []theft
	for _, p := range f.Predecessors {
		ended, isRevoked := f.Revoked[p.By]
		for _, notice := range r.o.Notices(domain, p.Key) {
			inUse := !notice.SignerRevoked && (!isRevoked || notice.LoggedAt.UnixMilli() <= ended.At)
			if notice.SignedBy == p.By && inUse {
				declared = append(declared, theft{notice, p.Key})
			}
		}
	}
	slices.SortStableFunc(declared, func(a, b theft) int { return b.LoggedAt.Compare(a.LoggedAt) })
	since := map[string]time.Time{}
	for _, t := range declared {
		_, signerStolen := r.o.Declared(domain, t.SignedBy)
		if t.LoggedAt.Before(cmp.Or(signerStolen, since[t.SignedBy], FromNowOn)) {
			since[t.key] = cmp.Or(since[t.key], t.Since)
		}
	}
	return since
}
