package anchors

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"mirnode/client"
	"mirnode/internal/reading/position"
	"mirnode/internal/serving/trust/timeline"
)

// Anchor says who vouches for a signing key.
type Anchor struct {
	By         string // client.AnchorDomain, client.AnchorEndorsement or client.AnchorHome
	Domain     string // the domain that vouches; "" for client.AnchorHome
	EndorsedBy string // the fingerprint of the endorsing key, for client.AnchorEndorsement
}

// Anchored reports whether a domain vouches for the key, so that the home's word is not needed.
func (a Anchor) Anchored() bool { return a.Domain != "" }

// Signature is a key's signature on a record, with the time of logging that this node believes.
type Signature = position.Signature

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
	Predecessors []predecessor         `json:"predecessors,omitzero"`
	Changes      []domainChange        `json:"changes,omitzero"`
}

// publisher is a domain that has published keys of the issuer.
type publisher struct {
	Domain string `json:"domain"`
	// Keys has the time at which each key was found to be gone, or 0 while it is published.
	Keys map[string]int64 `json:"keys"`
	// Heard has those of the keys that only other nodes have seen. Keys has the end of their evidence.
	Heard []string `json:"heard,omitzero"`
	// Ended has the time at which a key was removed or expired according to its timeline. It is earlier than
	// that in Keys if this node was away.
	Ended map[string]int64 `json:"ended,omitzero"`
	// Returned has the time at which this node found a key although its timeline had ended.
	Returned map[string]int64 `json:"returned,omitzero"`
	// Named is when the issuer's home first logged a record with this domain. It is 0 until that was read,
	// which happens only if there are several domains.
	Named int64 `json:"named,omitzero"`
}

// revocation is the revocation of a key.
type revocation struct {
	At          int64 `json:"at"`
	Compromised int64 `json:"compromised,omitzero"`
	// Signed is when a revocation was logged that the issuer has signed itself, or 0.
	Signed int64 `json:"signed,omitzero"`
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
		Endorsements: slices.Clone(f.Endorsements), Predecessors: slices.Clone(f.Predecessors),
		Changes: slices.Clone(f.Changes),
	}
	for i := range c.Domains {
		p := &c.Domains[i]
		p.Keys = maps.Clone(p.Keys)
		p.Heard = slices.Clone(p.Heard)
		p.Ended = maps.Clone(p.Ended)
		p.Returned = maps.Clone(p.Returned)
	}
	return c
}

// countsUntil returns until when an endorsement anchors new signatures, as far as the revocation of
// the endorsing key decides that, or the zero time. A report of a compromise works from the time of the
// report and not from the time that it names, because a home can invent one. declared is the date that the
// domain has given to that compromise, or zero.
func (f *facts) countsUntil(e endorsement, declared time.Time) time.Time {
	switch r, revoked := f.Revoked[e.By]; {
	case !revoked:
	case e.Logged > r.At:
		return time.UnixMilli(0)
	case r.Compromised != 0 && e.Logged >= cmp.Or(declared, time.UnixMilli(r.Compromised)).UnixMilli():
		return time.UnixMilli(r.At)
	}
	return time.Time{}
}

// keyring applies the rules of package position to the keys that a domain has published, and to its
// declarations about keys.
func (f *facts) keyring(p publisher, declared map[string]position.Key) *position.Keyring {
	var keys []position.Key
	for fingerprint, gone := range p.ends() {
		key := declared[fingerprint]
		key.Fingerprint, key.Unseen = fingerprint, false
		if gone != 0 {
			key.Removed = time.UnixMilli(gone)
		}
		keys = append(keys, key)
	}
	for fingerprint, key := range declared {
		if _, published := p.Keys[fingerprint]; !published {
			keys = append(keys, key)
		}
	}
	var endorsements []position.Endorsement
	for _, e := range f.Endorsements {
		endorsements = append(endorsements, position.Endorsement{
			By: e.By, Key: e.Key, Logged: time.UnixMilli(e.Logged), Until: f.countsUntil(e, declared[e.By].Stolen),
		})
	}
	for _, e := range f.Predecessors {
		endorsements = append(endorsements, position.Endorsement{
			By: e.By, Key: e.Key, Logged: time.UnixMilli(e.Logged), Past: time.UnixMilli(e.Until),
			Until: f.countsUntil(e.endorsement, declared[e.By].Stolen),
		})
	}
	return position.NewKeyring(keys, endorsements)
}

// Declared returns the part of a key's timeline that its domain has declared. It must not wait.
type Declared func(domain, fingerprint string) timeline.Key

// Set has the anchors of one issuer. Its facts never change, but it always uses the domains' latest
// declarations. A nil Set is that of an issuer for which no domain has ever published a key.
type Set struct {
	facts    facts
	declared Declared            // may be nil
	keyrings []*position.Keyring // for each of facts.Domains, as long as it has declared nothing
}

func newSet(f facts, declared Declared) *Set {
	s := &Set{facts: f, declared: declared}
	for _, p := range f.Domains {
		s.keyrings = append(s.keyrings, f.keyring(p, nil))
	}
	return s
}

// keyring returns the keys that a domain vouches for, which may be nil. It also has the domain's
// declarations about the signers, even if this node never saw them published.
func (s *Set) keyring(domain string, signers ...string) *position.Keyring {
	if path := s.Successors(domain, time.Time{}); len(path) > 0 {
		return s.sharedKeyring(domain, path[len(path)-1], signers)
	}
	return s.ownKeyring(domain, signers...)
}

// ownKeyring returns the keys that a domain itself vouches for, without those of a domain to which
// the issuer has moved.
func (s *Set) ownKeyring(domain string, signers ...string) *position.Keyring {
	if s == nil {
		return nil
	}
	var p publisher
	var plain *position.Keyring
	if i := s.indexOf(domain); i >= 0 {
		p, plain = s.facts.Domains[i], s.keyrings[i]
	}
	if declared := s.declarations(p, signers, domain); len(declared) > 0 {
		return s.facts.keyring(p, declared)
	}
	return plain
}

func (s *Set) indexOf(domain string) int {
	return slices.IndexFunc(s.facts.Domains, func(p publisher) bool { return p.Domain == domain })
}

// declarations returns what some domains have declared about published keys, the keys that depend on
// them, and signers. If two domains give a time, the first domain's counts.
func (s *Set) declarations(p publisher, signers []string, domains ...string) (declared map[string]position.Key) {
	if s.declared == nil {
		return nil
	}
	note := func(fingerprint string) {
		key := position.Key{Fingerprint: fingerprint, Unseen: true}
		for _, domain := range domains {
			past := s.declared(domain, fingerprint)
			key.Revoked = cmp.Or(key.Revoked, past.Revoked)
			key.Stolen = cmp.Or(key.Stolen, past.Stolen)
		}
		if key.Revoked.IsZero() && key.Stolen.IsZero() {
			return
		}
		if declared == nil {
			declared = map[string]position.Key{}
		}
		declared[fingerprint] = key
	}
	for fingerprint := range p.Keys {
		note(fingerprint)
	}
	for _, e := range s.facts.Endorsements {
		note(e.Key)
	}
	for _, e := range s.facts.Predecessors {
		note(e.Key)
	}
	for _, fingerprint := range signers {
		note(fingerprint)
	}
	return declared
}

// Keyring returns the keys that a domain vouches for among an issuer's anchors, which may be nil, with
// the domain's declarations about them and about the signers.
func (r *Registry) Keyring(s *Set, domain string, signers ...string) *position.Keyring {
	if s == nil && r != nil {
		s = &Set{declared: r.o.Declared}
	}
	return s.keyring(domain, signers...)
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

// Anchor returns how a domain vouches for a signature. It does not ask whether the issuer's record has
// revoked the signing key, which the verification of the signature does.
func (s *Set) Anchor(domain string, signature Signature) Anchor {
	by, endorser := s.keyring(domain).Anchor(signature)
	if by == client.AnchorHome {
		return Anchor{By: by}
	}
	return Anchor{By: by, Domain: domain, EndorsedBy: endorser}
}

// Vouched reports whether a domain vouched for a key at a time, whatever the issuer's record says.
func (s *Set) Vouched(domain, key string, at time.Time) bool {
	return s.keyring(domain).Vouched(position.Signature{Key: key, Logged: at})
}

// MayEnd reports whether a revocation, or a successor, may end an assertion. That is so if no domain
// vouched for the assertion, or if [position.Keyring.MayEnd] holds for the domains that did.
//
// A home can have a domain of its own publish the issuer's key too. So one domain is not enough,
// unless the ending comes from the assertion's own key or from a key which that key has endorsed, and
// no domain has disowned it.
func (s *Set) MayEnd(assertion, ending Signature) bool {
	refused, delegated := false, false
	for _, domain := range s.Domains() {
		switch keys := s.keyring(domain, ending.Key); {
		case !keys.Vouched(assertion):
		case keys.MayEnd(assertion, ending):
			delegated = delegated || keys.Delegates(assertion.Key, ending)
		case keys.Barred(ending):
			return false
		default:
			refused = true
		}
	}
	return !refused || delegated
}
