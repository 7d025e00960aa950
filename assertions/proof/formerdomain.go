package proof

import (
	"cmp"
	"slices"
	"time"

	"mirnode/internal/format/vindex"
	"mirnode/internal/trust/position"
	"mirnode/protocol"
)

// This file finds out whose statement an assertion is if its issuer has had several domains. The
// statement stays with the domain under which it was logged, for as long as that domain confirms it.
// After that, a proof can name only the domain that has adopted the statement, because anybody with a
// home of their own could claim to have held any domain in the past.
// pages/js/mir/formerdomain.js does the same.

// maxFormerDomains bounds the further domains that are asked about one issuer.
const maxFormerDomains = 4

// domainAt returns the domain that the home's logs gave an ID at an entry, or else the first that
// they gave it afterwards. It returns "" if the proof shows no record with a domain. certain
// means that the proof shows every record from the one with that domain up to the entry.
func (c *comparison) domainAt(id string, at Logged) (domain string, certain bool) {
	passed := false // the entry's log
	for _, log := range c.logs {
		for _, item := range log.keys[vindex.KeyOf(vindex.Issuer, id)].Items {
			later := passed || log.Origin == at.Origin && item.Index > at.Index
			if later && domain != "" {
				return domain, certain
			}
			switch record := c.byHash[item.Record]; {
			case record == nil && item.Kind == protocol.KindIssuer:
				certain = false
			case record != nil && record.Home == log.domain && record.Domain != "":
				domain = record.Domain
				certain = !later
			}
		}
		passed = passed || log.Origin == at.Origin
	}
	return domain, certain
}

// under returns the dossier with what one of the issuer's domains publishes. The result has no domain
// if that one does not confirm the issuer.
func (d *dossier) under(domain string) *dossier {
	if domain == d.issuer.Domain {
		return d
	}
	if d.former[domain] == nil {
		other := *d
		other.only = domain
		if len(d.former) >= maxFormerDomains {
			other.dns.domains = publishNothing
		}
		if other.identify(other.dns, "") != nil { // a domain that was given up need not answer
			other.issuer.Domain = ""
		}
		d.former[domain] = &other
	}
	return d.former[domain]
}

func publishNothing(string) (Published, error) { return Published{}, nil }

// changes returns the issuer's changes of domain whose signatures are valid and timely.
func (d *dossier) changes() (valid []position.Change) {
	for _, c := range d.evidence.changes {
		key, logged := d.listed(c.KeyFingerprint), d.loggedAt(c)
		if d.has(c.IssuerID) && key != nil && c.SignedBy(key) && d.timely(c.KeyFingerprint, logged) {
			signature := position.Signature{Key: c.KeyFingerprint, Logged: cmp.Or(logged, c.Issued)}
			valid = append(valid, position.Change{From: c.From, To: c.To, Signature: signature})
		}
	}
	return valid
}

// hasLeftFor reports whether the dossier's domain has signed that the issuer left it, on a way that
// leads to another domain. What the issuer says there is no longer this domain's.
func (d *dossier) hasLeftFor(domain string) bool {
	left := d.issuer.Domain
	path := position.Successors(left, time.Time{}, d.changes(), func(c position.Change) bool {
		return d.keyring.Speaks(c.Signature) || d.under(c.From).keyring.Speaks(c.Signature)
	})
	return d.records[0].Domain != left && slices.Contains(path, domain)
}

// attribute gives a statement to the domain under which it was logged. asked reports whether the
// reader has asked about the domain of the statement's dossier.
func (s *statement) attribute(held string, asked bool) {
	d := s.by
	if held == "" || s.afterMove {
		return
	}
	if asked && held != d.issuer.Domain {
		s.elsewhere = held
	}
	then := d.under(held)
	// A home must not take a statement from the asked domain by replacing that domain, nor hand it to
	// one that would accept the home's own revocation.
	weaker := !then.keyring.HasPublished() && d.keyring.HasPublished()
	if then.issuer.Domain == "" || s.elsewhere != "" && (held == d.records[0].Domain || weaker) {
		if d.keyring.Adopts(d.issuer.Domain, held, s.signature().Logged, d.changes()) {
			s.adoptedFrom = held
		}
		return
	}
	s.by = then
	// A domain in the middle of a chain may be gone, so the domains at its ends can speak instead.
	path := position.Successors(held, s.signature().Logged, d.changes(), func(c position.Change) bool {
		to := d.under(c.To).keyring
		if !to.HasPublished() {
			to = d.keyring
		}
		left := then.keyring.Speaks(c.Signature) || d.under(c.From).keyring.Speaks(c.Signature)
		return left && to.Speaks(c.Signature)
	})
	if len(path) == 0 {
		return
	}
	if present := d.under(path[len(path)-1]); present.keyring.Vouched(s.signature()) {
		s.by = then.continuedBy(present)
	}
}

// continuedBy returns the dossier of a domain that the issuer has left with its own signature. The
// present domain's keys speak for it from then on, but the thefts that it has declared still count.
func (d *dossier) continuedBy(present *dossier) *dossier {
	shared := *d
	shared.issuer.MovedTo = present.issuer.Domain
	stolen := slices.DeleteFunc(slices.Clone(d.issuer.Keys), func(key position.Key) bool { return key.Stolen.IsZero() })
	for i := range stolen {
		stolen[i].Unseen = true
	}
	shared.issuer.Keys = slices.Concat(stolen, present.issuer.Keys)
	shared.keyring = position.NewKeyring(shared.issuer.Keys, shared.issuer.Endorsements)
	return &shared
}

// compareElsewhere handles a statement that was logged under another domain than the one that the
// reader asked about. A node finds it only if it knows of a signed change, so leaving it out is no
// evidence against the node. But the node could hide that change, so the answer is not proved either.
func (c *comparison) compareElsewhere(s *statement, shown bool) {
	asked := c.dossiers[s.Payload.IssuerID].issuer.Domain
	if shown && cmp.Or(s.by.issuer.MovedTo, s.by.issuer.Domain) == asked {
		return
	}
	c.find(Finding{Verdict: Unproved, Origin: s.at.Origin}, "The issuer of %s had the domain %s when %s was logged. "+
		"Ask about that domain too.", asked, s.elsewhere, s.ID())
}

// askedOf returns the one of the domains that the reader means whose token names an issuer, or "".
func (c *comparison) askedOf(records []*protocol.Issuer) string {
	for _, domain := range c.meant {
		holds := func(record *protocol.Issuer) bool { return holdsToken(record, domain, c.options.Tokens) }
		if slices.ContainsFunc(records, holds) {
			return domain
		}
	}
	return ""
}
