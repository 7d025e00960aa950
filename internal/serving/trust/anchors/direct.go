package anchors

import (
	"cmp"
	"context"
	"errors"
	"math"
	"slices"
	"time"

	"mirnode/internal/serving/trust/logtime"
	"mirnode/protocol"
	"mirnode/store"
)

// This file is about the records that an issuer can take to any node. It dates them, and says whether a
// key had ended by then without relying on the home's word.

// movesFrom returns the moves that lead from an ID to the issuer's present one.
func (r *Registry) movesFrom(issuer string) (moves []*protocol.Move) {
	for m := r.o.Left([]byte(issuer)); m != nil && !slices.Contains(moves, m); m = r.o.Left([]byte(m.To)) {
		moves = append(moves, m)
	}
	return moves
}

// At returns the anchors of the ID under which an issuer acted at a time, which is the given ID or a later
// one. If this node knows none for that ID, those of the next stand in. The result may be nil.
func (r *Registry) At(issuer string, at time.Time) *Set {
	set := r.Of(issuer)
	for _, move := range r.movesFrom(issuer) {
		if set == nil || !at.Before(move.Time) {
			set = cmp.Or(r.Of(move.To), set)
		}
	}
	return set
}

// AtHome reports whether an entry is in the log of the home of an ID, or of a later ID, and precedes the
// issuer's move away from there.
func (r *Registry) AtHome(issuer string, p store.LogPosition) bool {
	for _, move := range r.movesFrom(issuer) {
		if move.Covers(p.Origin, p.Index) {
			return true
		}
		issuer = move.To
	}
	present := r.Of(issuer)
	return present != nil && present.facts.Home == logtime.NodeOf(p)
}

// Dates returns when a record in an issuer's name was logged, given when it reached this node.
func (r *Registry) Dates(issuer string, positions []store.LogPosition, arrived time.Time) logtime.Dates {
	return r.o.Times.Dates(positions, arrived, func(p store.LogPosition) bool { return r.AtHome(issuer, p) })
}

// MoveDatedBy returns the domain of the only node whose log shows that an accepted move preceded the end of
// its key, or "". The error is the store's.
func (r *Registry) MoveDatedBy(ctx context.Context, m *protocol.Move) (string, error) {
	set := r.Of(m.To)
	if r.o.Store == nil || set.Vouched(m.Domain, m.KeyFingerprint, FromNowOn) {
		return "", nil
	}
	held, err := r.o.Store.Record(ctx, m.RecordHash())
	if errors.Is(err, store.ErrNotFound) || store.RecordDamaged(err) {
		return "", nil
	}
	if err != nil {
		return "", err
	}
	dates := r.Dates(m.IssuerID, held.Positions, held.IngestedAt)
	inTime := func(at time.Time) bool { return set.Vouched(m.Domain, m.KeyFingerprint, at) }
	if inTime(dates.Believed) && !inTime(dates.Otherwise) {
		return dates.By, nil
	}
	return "", nil
}

// Voids reports whether the domain or the issuer itself had ended the key of a withdrawal when that was
// logged. It is for a withdrawal that was accepted without the home, so neither the home's word nor a lack
// of evidence voids it.
func (s *Set) Voids(assertion, withdrawal Signature) bool {
	// If it ties with the revocation of its key, the withdrawal came first, or it would not have been accepted.
	justBefore := Signature{Key: withdrawal.Key, Logged: withdrawal.Logged.Add(-time.Millisecond)}
	return s != nil && (s.Renounced(justBefore) || s.established().ended(assertion, withdrawal))
}

// established returns the anchors in which a key does not end merely because the sightings of others do.
func (s *Set) established() *Set {
	if !slices.ContainsFunc(s.facts.Domains, func(p publisher) bool { return len(p.Heard) > 0 }) {
		return s
	}
	f := s.facts.clone()
	for _, p := range f.Domains {
		for _, key := range p.Heard {
			p.Keys[key] = 0 // Ended still applies
		}
	}
	return newSet(f, s.declared)
}

// ended reports whether the domains that decide about an assertion had ended the key of its withdrawal.
func (s *Set) ended(assertion, withdrawal Signature) bool {
	vouches := func(domain string) bool {
		keys := s.keyring(domain)
		return keys.Vouched(withdrawal) && !keys.Barred(withdrawal)
	}
	deciding := s.deciding(assertion, withdrawal.Key)
	inTime := len(deciding) == 0
	for _, domain := range deciding {
		keys := s.keyring(domain)
		if keys.Barred(withdrawal) && !keys.Barred(assertion) {
			return true
		}
		handedOn := keys.MayEnd(assertion, withdrawal) && slices.ContainsFunc(s.Domains(), vouches)
		inTime = inTime || keys.Vouched(withdrawal) || handedOn
	}
	return !inTime
}

// deciding returns the domains whose word about a key matters to an assertion. They have once vouched for
// the key, and the issuer had them by the time of the assertion, or else before any other. A home can give
// the issuer a domain of its own later, and have that report a theft.
func (s *Set) deciding(assertion Signature, key string) (domains []string) {
	named := map[string]int64{}
	first := int64(math.MaxInt64)
	for i, domain := range s.Domains() {
		if s.Vouched(domain, key, time.Time{}) {
			domains = append(domains, domain)
			named[domain] = cmp.Or(s.facts.Domains[i].Named, math.MaxInt64-int64(maxDomains-i))
			first = min(first, named[domain])
		}
	}
	last := max(first, assertion.Logged.UnixMilli())
	return slices.DeleteFunc(domains, func(domain string) bool { return named[domain] > last })
}

// readNamings notes when the issuer's record first named each of its domains, if it has had several.
func (r *Registry) readNamings(ctx context.Context, issuer string) error {
	domains := r.Of(issuer).Domains()
	if len(domains) < 2 {
		return nil
	}
	first := map[string]*protocol.Issuer{}
	_, err := r.o.Store.VisitIssuerRecords(ctx, issuer, maxRecordsRead, func(record *protocol.Issuer, _ uint64) {
		first[record.Domain] = record // the latest record comes first
	})
	if err != nil {
		return err
	}
	named := make([]int64, len(domains))
	for i, domain := range domains {
		named[i] = 1 // before all the records that were read
		if first[domain] == nil {
			continue
		}
		held, err := r.o.Store.Record(ctx, first[domain].RecordHash())
		if err != nil {
			return err
		}
		if len(held.Positions) > 0 {
			named[i] = r.o.Times.AtHome(held.Positions[0]).UnixMilli()
		}
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.change(issuer, func(f *facts) {
		for i, at := range named {
			f.Domains[i].Named = min(at, cmp.Or(f.Domains[i].Named, at))
		}
	})
	return nil
}
