package anchors

import (
	"slices"
	"time"

	"mirnode/internal/reading/position"
	"mirnode/protocol"
)

// This file lets a key vouch for the past of the keys that it has replaced. DNS shows only the
// present, so proofs and nodes that join later depend on that.

// predecessor is a verified statement of one key that another spoke for the issuer until a time.
type predecessor struct {
	endorsement
	Until int64 `json:"until"`
}

// checkPredecessor checks a submitted statement about a predecessor. The signing key need not be
// anchored yet, because whoever has lost a key creates the next one before the domain publishes it.
func (r *Registry) checkPredecessor(p *protocol.Predecessor, record *protocol.Issuer) error {
	set := r.Of(p.IssuerID)
	switch {
	case set == nil:
		return notAnchored("signing", record.Domain)
	case p.Until.After(r.o.Now().Add(protocol.AssertionSkew)):
		return invalid("give the time at which the key was replaced or stolen", "until is in the future")
	case len(set.facts.Predecessors) >= maxPredecessors:
		return invalid("leave the earlier key published instead", "the issuer has vouched for too many earlier keys")
	}
	return nil
}

// Stranded reports whether a domain has published a key, but a reader could not confirm what that key
// signed until a time if the domain published only the keys that are not revoked.
func (s *Set) Stranded(domain, key string, until time.Time) bool {
	last := position.Signature{Key: key, Logged: until.Add(-time.Millisecond)}
	hasPublished := func(p publisher) bool {
		_, published := p.Keys[key]
		return published && (p.Domain == domain || slices.Contains(s.Successors(p.Domain, time.Time{}), domain))
	}
	if s == nil || !slices.ContainsFunc(s.facts.Domains, hasPublished) {
		return false
	}
	lasting := publisher{Keys: map[string]int64{}}
	if i := s.indexOf(domain); i >= 0 {
		for fingerprint, gone := range s.facts.Domains[i].ends() {
			if _, revoked := s.facts.Revoked[fingerprint]; gone == 0 && !revoked {
				lasting.Keys[fingerprint] = 0
			}
		}
	}
	return !s.facts.keyring(lasting, s.declarations(lasting, nil, domain)).Vouched(last)
}
