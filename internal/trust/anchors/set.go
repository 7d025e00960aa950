package anchors

import (
	"maps"
	"math"
	"slices"
	"time"

	"mirnode/client"
)

// Anchor says who vouches for a signing key.
type Anchor struct {
	By         string // client.AnchorDomain, client.AnchorEndorsement or client.AnchorHome
	Domain     string // the domain that vouches; "" for client.AnchorHome
	EndorsedBy string // the fingerprint of the endorsing key, for client.AnchorEndorsement
}

// Anchored reports whether a domain vouches for the key, so that the home's word is not needed.
func (a Anchor) Anchored() bool { return a.Domain != "" }

// Signature is a key's signature on a record, as far as it matters for anchors.
type Signature struct {
	Key    string    // the key's fingerprint
	Logged time.Time // when the record was logged, according to that log
	Seen   time.Time // when this node received the record; zero if that is not known
}

// seenLate is how long a record may take to reach this node before its log's time is no longer
// believed. Without it, a home could date a signature back to before its key left the domain.
const seenLate = 24 * time.Hour

// The ends of time, in Unix milliseconds.
const (
	never   int64 = math.MinInt64
	forever int64 = math.MaxInt64
)

// FromNowOn is the time to ask about for a signature that is yet to be made. No anchor ends in the
// future, so any future time gives the present answer.
var FromNowOn = time.Date(9999, time.January, 1, 0, 0, 0, 0, time.UTC)

// facts are what this node has learned about one issuer's keys. They are stored as JSON. Times are
// in Unix milliseconds.
type facts struct {
	Home         string                `json:"home"`
	Domains      []publisher           `json:"domains"` // in the order in which they were found
	Revoked      map[string]revocation `json:"revoked,omitzero"`
	Endorsements []endorsement         `json:"endorsements,omitzero"`
}

// publisher is a domain that has published keys of the issuer.
type publisher struct {
	Domain string `json:"domain"`
	// Keys has the time at which each key was found to be gone, or 0 while it is published.
	Keys map[string]int64 `json:"keys"`
	// Witnessed is when this node first took one of these keys from other nodes' observations, or 0.
	Witnessed int64 `json:"witnessed,omitzero"`
}

// revocation is the revocation of a key.
type revocation struct {
	At          int64 `json:"at"`
	Compromised int64 `json:"compromised,omitzero"`
}

// endorsement is a verified endorsement of one key by another.
type endorsement struct {
	By     string `json:"by"`
	Key    string `json:"key"`
	Logged int64  `json:"logged"`
}

func (f *facts) clone() facts {
	c := facts{
		Home: f.Home, Domains: slices.Clone(f.Domains), Revoked: maps.Clone(f.Revoked),
		Endorsements: slices.Clone(f.Endorsements),
	}
	for i := range c.Domains {
		c.Domains[i].Keys = maps.Clone(c.Domains[i].Keys)
	}
	return c
}

// countsUntil returns until when an endorsement anchors new signatures, as far as the revocation of
// the endorsing key decides that. A report of a compromise works from the time of the report and
// not from the time that it names, because a home can invent one.
func (f *facts) countsUntil(e endorsement) int64 {
	switch r, revoked := f.Revoked[e.By]; {
	case !revoked:
		return forever
	case e.Logged > r.At:
		return never
	case r.Compromised != 0 && e.Logged >= r.Compromised:
		return r.At
	}
	return forever
}

// reach says until when one domain vouches for one key.
type reach struct {
	published int64  // the domain publishes the key itself
	anchored  int64  // it is published, or endorsed through keys that were not revoked
	vouched   int64  // it is published or endorsed, whatever the issuer's record says
	endorser  string // of the endorsement that lasts longest
}

// reachOf follows the endorsements from the keys that a domain has published.
func (f *facts) reachOf(p publisher) map[string]reach {
	keys := make(map[string]reach, len(p.Keys))
	for key, gone := range p.Keys {
		if gone == 0 {
			gone = forever
		}
		keys[key] = reach{published: gone, anchored: gone, vouched: gone}
	}
	for grown := true; grown; { // times only grow, so this ends
		grown = false
		for _, e := range f.Endorsements {
			from, reached := keys[e.By]
			if !reached {
				continue
			}
			to, known := keys[e.Key]
			if !known {
				to = reach{published: never, anchored: never, vouched: never}
			}
			before := to
			to.vouched = max(to.vouched, from.vouched)
			if until := min(from.anchored, f.countsUntil(e)); until > to.anchored {
				to.anchored, to.endorser = until, e.By
			}
			keys[e.Key], grown = to, grown || to != before
		}
	}
	return keys
}

// Set has the anchors of one issuer. It never changes. A nil Set is that of an issuer for which no
// domain has ever published a key.
type Set struct {
	facts facts
	reach []map[string]reach // for each of facts.Domains, by fingerprint
}

func newSet(f facts) *Set {
	s := &Set{facts: f}
	for _, p := range f.Domains {
		s.reach = append(s.reach, f.reachOf(p))
	}
	return s
}

// Domains returns the domains that have published a key of the issuer, oldest first.
func (s *Set) Domains() (domains []string) {
	if s != nil {
		for _, p := range s.facts.Domains {
			domains = append(domains, p.Domain)
		}
	}
	return domains
}

func (s *Set) find(domain, key string) (reach, bool) {
	if s != nil {
		for i := range s.facts.Domains {
			if s.facts.Domains[i].Domain == domain {
				r, ok := s.reach[i][key]
				return r, ok
			}
		}
	}
	return reach{}, false
}

// Anchor returns how a domain vouches for a signature. It does not ask whether the signing key
// itself was revoked, which the verification of the signature does.
func (s *Set) Anchor(domain string, signature Signature) Anchor {
	r, ok := s.find(domain, signature.Key)
	logged := signature.Logged.UnixMilli()
	latest := s.latest(domain, signature)
	switch {
	case ok && latest < r.published:
		return Anchor{By: client.AnchorDomain, Domain: domain}
	case ok && logged < r.anchored && latest < r.vouched && r.endorser != "":
		return Anchor{By: client.AnchorEndorsement, Domain: domain, EndorsedBy: r.endorser}
	}
	return Anchor{By: client.AnchorHome}
}

// Vouched reports whether a domain vouched for a key at a time, whatever the issuer's record says.
func (s *Set) Vouched(domain, key string, at time.Time) bool {
	r, ok := s.find(domain, key)
	return ok && at.UnixMilli() < r.vouched
}

// MayEnd reports whether a revocation, or a successor, may end an assertion. That is so if no domain
// vouched for the assertion, or if the domains that did also vouch for the ending.
//
// A home can have a domain of its own publish the issuer's key too. So one domain is not enough,
// unless the ending comes from the assertion's own key or from a key which that key has endorsed.
// These keys may also end the assertion once its domain publishes none of the issuer's keys.
func (s *Set) MayEnd(assertion, ending Signature) bool {
	if s == nil {
		return true
	}
	protecting, agreeing, abandoned := 0, 0, false
	for _, p := range s.facts.Domains {
		if !s.Vouched(p.Domain, assertion.Key, assertion.Logged) {
			continue
		}
		protecting++
		if s.Anchor(p.Domain, ending).Anchored() {
			agreeing++
		}
		abandoned = abandoned || !p.publishesAny(ending.Logged)
	}
	return agreeing == protecting || (agreeing > 0 || abandoned) && s.delegates(assertion.Key, ending)
}

func (p publisher) publishesAny(at time.Time) bool {
	for _, gone := range p.Keys {
		if gone == 0 || at.UnixMilli() < gone {
			return true
		}
	}
	return false
}

// delegates reports whether a signature is by a key, or by one that this key has endorsed.
func (s *Set) delegates(key string, signature Signature) bool {
	return key == signature.Key || slices.ContainsFunc(s.facts.Endorsements, func(e endorsement) bool {
		return e.By == key && e.Key == signature.Key && signature.Logged.UnixMilli() < s.facts.countsUntil(e)
	})
}
