package anchors

import (
	"slices"
	"time"
)

// Witnessed records that a quorum of other nodes saw a domain publish an issuer's key until a time,
// which this node has missed. What this node has seen itself is never cut short.
func (r *Registry) Witnessed(issuer, home, domain, key string, until time.Time) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if !r.makeRoom(issuer, home) {
		return
	}
	r.change(issuer, func(f *facts) {
		i := slices.IndexFunc(f.Domains, func(p publisher) bool { return p.Domain == domain })
		if i < 0 {
			if len(f.Domains) == maxDomains {
				return
			}
			i, f.Domains = len(f.Domains), append(f.Domains, publisher{Domain: domain, Keys: map[string]int64{}})
		}
		p := &f.Domains[i]
		if gone, known := p.Keys[key]; known && (gone == 0 || gone >= until.UnixMilli()) {
			return
		}
		p.Keys[key] = until.UnixMilli()
		r.unread.Add(issuer)
		if p.Witnessed == 0 {
			p.Witnessed = r.o.Now().UnixMilli()
		}
		select { // the domain may still publish the key
		case r.inquiries <- inquiry{issuer: issuer, domain: domain}:
		default: // it is asked when it is found to be stale
		}
	})
}

// latest returns the latest time at which a signature may have been logged. What a node received while
// it caught up with a domain's past was not late, however old it is.
func (s *Set) latest(domain string, signature Signature) int64 {
	logged, seen := signature.Logged.UnixMilli(), signature.Seen.Add(-seenLate).UnixMilli()
	caughtUp := func(p publisher) bool {
		return p.Domain == domain && (seen <= p.Witnessed || s.facts.inherited(p, logged, seen))
	}
	if seen <= logged || s != nil && slices.ContainsFunc(s.facts.Domains, caughtUp) {
		return logged
	}
	return seen
}
