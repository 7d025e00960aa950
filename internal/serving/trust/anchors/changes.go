package anchors

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"mirnode/internal/reading/position"
	"mirnode/protocol"
)

// This file follows an issuer from one domain to the next. A home can write any domain into the
// issuer's record, so only a change that a key of both domains has signed counts here.

// domainChange is a verified change of domain.
type domainChange struct {
	By     string `json:"by"`
	From   string `json:"from"`
	To     string `json:"to"`
	Logged int64  `json:"logged"`
}

// checkChange checks that a submitted change of domain has the old domain's authority. The new
// domain may publish the key later.
func (r *Registry) checkChange(c *protocol.DomainChange, record *protocol.Issuer) error {
	set := r.Of(c.IssuerID)
	switch {
	case record.Domain != c.To:
		return invalid("verify the new domain first", "the issuer's domain is not "+c.To)
	case !set.ownKeyring(c.From).Speaks(position.Signature{Key: c.KeyFingerprint, Logged: FromNowOn}):
		return notAnchored("signing", c.From)
	case len(set.facts.Changes) >= maxChanges:
		return invalid("", "the issuer has changed its domain too often")
	}
	return nil
}

// Successors returns the domains to which the issuer has moved from a domain with its own signature,
// in order. It considers only the changes that were logged after a time, which may be zero.
func (s *Set) Successors(domain string, since time.Time) []string {
	if !s.HasChanges() {
		return nil
	}
	return position.Successors(domain, since, s.changes(), s.counts)
}

// Adopts reports whether a domain's own keys have signed that it continues a former domain since a time.
// That commits only the adopting domain, and says nothing about the former one.
func (s *Set) Adopts(domain, former string, since time.Time) bool {
	return s.HasChanges() && s.ownKeyring(domain).Adopts(domain, former, since, s.changes())
}

// HasChanges reports whether the issuer has signed any change of domain, whether or not it counts.
func (s *Set) HasChanges() bool { return s != nil && len(s.facts.Changes) > 0 }

// Changed reports whether the issuer has signed its change from one domain to another since a time.
func (s *Set) Changed(from, to string, since time.Time) bool {
	return s.HasChanges() && slices.ContainsFunc(s.changes(), func(c position.Change) bool {
		return c.From == from && c.To == to && c.Logged.After(since) && s.counts(c)
	})
}

// changes returns the changes that were logged before their keys were revoked.
func (s *Set) changes() (changes []position.Change) {
	for _, c := range s.facts.Changes {
		if revoked, known := s.facts.Revoked[c.By]; !known || c.Logged <= revoked.At {
			signature := position.Signature{Key: c.By, Logged: time.UnixMilli(c.Logged)}
			changes = append(changes, position.Change{From: c.From, To: c.To, Signature: signature})
		}
	}
	return changes
}

func (s *Set) counts(c position.Change) bool {
	return s.ownKeyring(c.From).Speaks(c.Signature) && s.ownKeyring(c.To).Speaks(c.Signature)
}

// sharedKeyring returns the keys that speak for the statements of a domain which the issuer has
// left. The present domain's keys can withdraw those statements, and its word about a key replaces
// that of the old domain, whose DNS nobody may look after any more.
func (s *Set) sharedKeyring(former, present string, signers []string) *position.Keyring {
	shared := publisher{Keys: map[string]int64{}}
	domains := []string{former, present}
	for _, domain := range domains {
		if i := s.indexOf(domain); i >= 0 {
			maps.Copy(shared.Keys, s.facts.Domains[i].ends())
		}
	}
	return s.facts.keyring(shared, s.declarations(shared, signers, domains...))
}

// askFormerDomains has those domains asked that the issuer has left before this node saw their keys.
// Otherwise a node that joins late would call the keys of all earlier statements unconfirmed.
func (r *Registry) askFormerDomains(ctx context.Context, issuer string) error {
	known := r.Of(issuer).Domains()
	var latest *protocol.Issuer // package issuers asks that record's domain
	_, err := r.o.Store.VisitIssuerRecords(ctx, issuer, maxRecordsRead, func(record *protocol.Issuer, _ uint64) {
		if domain := record.Domain; domain != "" && len(known) < maxDomains && !slices.Contains(known, domain) {
			known = append(known, domain)
			if latest != nil {
				name := inquiryName{issuer: issuer, domain: domain, keys: len(latest.Keys)}
				r.queue(name, inquiry{issuer: issuer, domain: domain})
			}
		}
		latest = cmp.Or(latest, record)
	})
	return err
}

// askAboutSigners has a former domain asked again if this node has not seen it publish the key that signed
// the change. A node that was away may learn of that key only together with the change, and the domain
// could drop the key before it is next asked.
func (r *Registry) askAboutSigners(issuer string) {
	set := r.Of(issuer)
	for _, c := range set.facts.Changes {
		i := set.indexOf(c.From)
		if i < 0 {
			continue // askFormerDomains has it asked
		}
		if _, seen := set.facts.Domains[i].Keys[c.By]; !seen {
			r.queue(inquiryName{issuer: issuer, signer: c.By, domain: c.From}, inquiry{issuer: issuer, domain: c.From})
		}
	}
}
