package anchors

import (
	"slices"
	"time"

	"mirnode/internal/serving/trust/timeline"
	"mirnode/protocol"
)

// Package timeline decides which compromise notice counts for an issuer's records. This file tells it which
// keys vouch for each other, and gives each issuer its result.

// newSet returns the Set of an issuer's facts, with the thefts that cover its records.
func (r *Registry) newSet(issuer string, f facts) *Set {
	s := newSet(f, nil)
	if r.o.Declared == nil {
		return s
	}
	s.declared = func(domain, fingerprint string) timeline.Key {
		key := r.o.Declared(domain, fingerprint)
		if len(key.Thefts) > 0 {
			theft := key.Theft(issuer)
			key.Stolen, key.TheftDeclared = theft.Since, theft.LoggedAt
		}
		return key
	}
	return s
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

// Vouches returns which keys vouch for which within the issuers of a domain. What an issuer signs under a later
// ID covers its earlier ones too, because it moves first and declares a theft afterwards. Vouches answers from
// memory, and a nil Registry knows no issuers.
func (r *Registry) Vouches(domain string) (vouches []timeline.Vouch) {
	if r == nil {
		return nil
	}
	covered := map[string][]string{} // by the ID that covers them
	for _, id := range r.issuersOf(domain) {
		covered[id] = append(covered[id], id)
		for _, move := range r.movesFrom(id) {
			covered[move.To] = append(covered[move.To], id, move.To)
		}
	}
	for id, issuers := range covered {
		s := r.Of(id)
		if s == nil {
			continue
		}
		for _, p := range s.facts.Predecessors {
			v := timeline.Vouch{Handover: timeline.Handover{From: p.Key, To: p.By}, Issuers: issuers}
			if revoked, known := s.facts.Revoked[p.By]; known {
				v.Ended = time.UnixMilli(revoked.At)
			}
			vouches = append(vouches, v)
		}
	}
	return vouches
}

// issuersOf returns the IDs of the issuers whose keys a domain has published.
func (r *Registry) issuersOf(domain string) []string {
	r.mu.RLock()
	defer r.mu.RUnlock()
	return slices.Clone(r.ofDomain[domain])
}

// Moved takes note of a move that Options.Left now returns. It does not wait.
func (r *Registry) Moved(move *protocol.Move) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.movedFrom[move.To] = move.IssuerID
	r.announce(move.To)
}

// announce calls Options.Changed with the domains of an ID, and of those from which its issuer has moved. The
// caller holds mu.
func (r *Registry) announce(issuer string) {
	if r.o.Changed == nil {
		return
	}
	for done := map[string]bool{}; issuer != "" && !done[issuer]; issuer = r.movedFrom[issuer] {
		done[issuer] = true
		for _, domain := range r.sets[issuer].Domains() {
			r.o.Changed(domain)
		}
	}
}
