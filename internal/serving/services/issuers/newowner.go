package issuers

import (
	"context"
	"slices"
	"time"

	"mirnode/protocol"
)

// A sign of a new owner also concerns the people of this node's own issuers, whose email may now reach
// that owner. Anybody who holds the domain can copy the old records and so close the gap. The node
// therefore remembers the sign until Regain is called.

// replacementTolerance is how soon after a sighting's end that of a replacing domain begins.
const replacementTolerance = time.Minute

// SoldDomains returns the domains of a team's issuers that show a sign of a new owner, each with the
// time at which this node stopped counting its record. It reads memory only.
func (d *Directory) SoldDomains(team []string) map[string]time.Time {
	d.mu.Lock()
	defer d.mu.Unlock()
	sold := map[string]time.Time{}
	for _, id := range team {
		for domain, g := range d.past.byIssuer[id].Gaps {
			since := g.Sold
			if since.IsZero() && !d.heldByTeam(team, domain) {
				since = d.signInOpenGap(id, domain)
			}
			if first, listed := sold[domain]; !since.IsZero() && (!listed || since.Before(first)) {
				sold[domain] = since
			}
		}
	}
	return sold
}

// SeenBeforeSale returns when this node last found a domain's record before the time that
// [Directory.SoldDomains] gives, or the zero time if it does not know. The record's return does not
// change the result. It reads memory only.
func (d *Directory) SeenBeforeSale(team []string, domain string) time.Time {
	since, sold := d.SoldDomains(team)[domain]
	if !sold {
		return time.Time{}
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, id := range team {
		if g := d.past.byIssuer[id].Gaps[domain]; g.Sold.Equal(since) && !g.Seen.IsZero() {
			return g.Seen
		}
		if before, ended := d.lastEnded(id, domain); ended && before.End.Equal(since) {
			return before.LastSeen
		}
	}
	return time.Time{}
}

// LostToken returns the value of the verification record that an issuer last lost at a domain, or "".
// It reads memory only.
func (d *Directory) LostToken(id, domain string) string {
	d.mu.Lock()
	defer d.mu.Unlock()
	if before, ended := d.lastEnded(id, domain); ended {
		return protocol.DomainToken(id, domain, before.Nonce)
	}
	return ""
}

// heldByTeam reports whether a domain confirms one of a team's issuers now, here or at a new home. The
// caller holds mu.
func (d *Directory) heldByTeam(team []string, domain string) bool {
	return slices.ContainsFunc(d.holders(domain), func(holder string) bool {
		check := d.byIssuer[holder]
		holds := check != nil && check.isConfirmed() && check.domain == domain
		return holds && slices.ContainsFunc(team, func(id string) bool { return d.sameParty(id, holder) })
	})
}

// signInOpenGap returns when an issuer lost a domain, if there has been a sign of a new owner since.
// Otherwise it returns the zero time. The caller holds mu.
func (d *Directory) signInOpenGap(id, domain string) time.Time {
	before, ended := d.lastEnded(id, domain)
	if !ended || !before.End.After(d.past.byIssuer[id].Gaps[domain].Regained) {
		return time.Time{}
	}
	lapsed := d.options.Now().Sub(before.End) > MaxGap && !d.wasReplaced(id, before)
	if lapsed || d.succeeded(id, before) {
		return before.End
	}
	return time.Time{}
}

// wasReplaced reports whether a sighting ended because the issuer verified another domain, so that
// this node never saw the record go. The caller holds mu.
func (d *Directory) wasReplaced(id string, before Sighting) bool {
	replaces := func(next Sighting) bool {
		return next.Domain != before.Domain && next.FirstSeen.Sub(before.End).Abs() <= replacementTolerance
	}
	if check := d.byIssuer[id]; check != nil && replaces(check.sighting()) {
		return true
	}
	return slices.ContainsFunc(d.past.byIssuer[id].Sightings, replaces)
}

// noteNewOwner remembers a sign that arose in the gap after a sighting. The caller holds mu.
func (d *Directory) noteNewOwner(check *domainCheck, before Sighting) {
	gaps := d.past.byIssuer[check.id].Gaps
	g, known := gaps[check.domain]
	isNews := known && g.Sold.IsZero() && before.End.After(g.Regained)
	if check.home == d.own && isNews {
		g.Sold, g.Seen = before.End, before.LastSeen
		gaps[check.domain] = g
		d.past.unsaved.Add(check.id)
	}
}

// Regain forgets the signs that a domain of a team's issuers has had a new owner. The errors are those
// of [Directory.Save].
func (d *Directory) Regain(ctx context.Context, team []string, domain string) error {
	d.mu.Lock()
	for _, id := range team {
		gaps := d.past.byIssuer[id].Gaps
		if g, known := gaps[domain]; known {
			g.Sold, g.Seen = time.Time{}, time.Time{}
			g.Regained = d.options.Now()
			gaps[domain] = g
			d.past.unsaved.Add(id)
		}
	}
	d.mu.Unlock()
	return d.Save(ctx)
}
