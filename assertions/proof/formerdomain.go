package proof

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"mirnode/assertions/proof/internal/evidence"
	"mirnode/internal/reading/position"
)

// This file finds out whose statement an assertion is if its issuer has had several domains. The
// statement stays with the domain under which it was logged, for as long as that domain confirms it.
// After that, a proof can name only the domain that has adopted the statement, because anybody with a
// home of their own could claim to have held any domain in the past. A plain look-up at a node that
// saw the former domain still leads with that domain, so the two headlines can differ.

// under returns the dossier with what one of the issuer's domains publishes. The result has no domain
// if that one does not confirm the issuer.
func (d *dossier) under(domain string) *dossier {
	if domain == d.issuer.Domain {
		return d
	}
	if d.former[domain] == nil {
		other := *d
		if then := d.dns.lookUp(domain); d.confirmedBy(then) || d.handedOverBy(then) {
			other.useKeysOf(then)
		} else {
			other.useKeysOf(publication{})
		}
		d.former[domain] = &other
	}
	return d.former[domain]
}

// handedOverBy reports whether a former domain names one of the issuer's IDs, and still publishes the key
// that signed the change to the dossier's domain. It need not know of the issuer's moves since then.
func (d *dossier) handedOverBy(former publication) bool {
	return slices.ContainsFunc(former.issuers, d.passes) && slices.ContainsFunc(d.changes(), func(c position.Change) bool {
		return c.From == former.name && c.To == d.issuer.Domain && former.hasKey(c.Key)
	})
}

// mayBeNamedBy reports whether a domain that does not confirm the issuer might do so with further records.
func (d *dossier) mayBeNamedBy(domain publication) bool {
	return slices.ContainsFunc(d.homes, func(r *residence) bool {
		missing := func(entry evidence.Entry) bool { return entry != r.history[0] && r.recordAt(entry) == nil }
		unexplained := slices.Contains(domain.issuers, "") && slices.ContainsFunc(r.history, missing)
		return unexplained || slices.Contains(domain.issuers, r.id)
	})
}

// changes returns the issuer's changes of domain that were signed while their keys were in use.
func (d *dossier) changes() (valid []position.Change) {
	for _, key := range d.keys() {
		for _, c := range d.dns.store.DeclaredBy(key).Changes {
			if logged := d.loggedAt(c); d.home(c.IssuerID) != nil && d.timely(key.Fingerprint, logged) {
				signature := position.Signature{Key: key.Fingerprint, Logged: cmp.Or(logged, c.Issued)}
				valid = append(valid, position.Change{From: c.From, To: c.To, Signature: signature})
			}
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
	return d.present().Domain != left && slices.Contains(path, domain)
}

// isElsewhere reports whether a statement was logged under another domain than the asked one.
func (s *statement) isElsewhere() bool {
	return s.asked != "" && s.held.domain != "" && s.held.domain != s.asked
}

// predatesFormerDomain reports whether a statement was logged before the issuer's first domain, and
// the reader asks about a domain that the issuer has left. Nodes list it only under the present one.
func (s *statement) predatesFormerDomain() bool {
	present := s.by.present().Domain
	return s.held.later && s.asked != "" && present != "" && present != s.asked
}

// attribute gives a statement to the domain under which it was logged.
func (s *statement) attribute() {
	d, held := s.by, s.held.domain
	if held == "" || s.afterMove {
		return
	}
	then := d.under(held)
	if then.issuer.Domain == "" && d.mayBeNamedBy(d.dns.lookUp(held)) {
		s.held.certain = false
	}
	// A home must not take a statement from the asked domain by replacing that domain, nor hand it to
	// one that would accept the home's own revocation.
	weaker := len(then.domain.keys) == 0 && len(d.domain.keys) > 0
	if then.issuer.Domain == "" || s.isElsewhere() && (held == d.present().Domain || weaker) {
		s.adopted = d.keyring.Adopts(d.issuer.Domain, held, s.signature().Logged, d.changes())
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
	shared.openThefts = maps.Clone(d.openThefts)
	maps.Copy(shared.openThefts, present.openThefts)
	shared.keyring = position.NewKeyring(shared.issuer.Keys, shared.issuer.Endorsements)
	return &shared
}
