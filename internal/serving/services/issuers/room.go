package issuers

import (
	"cmp"
	"slices"
	"time"

	"mirnode/client"
	"mirnode/internal/serving/trust/anchors"
)

// This file is about the bounds that cost answers something.

// lacksAnchors reports whether the check's domain publishes keys that the node has had no room to remember. The
// check and the issuer's anchors may be nil.
func (c *domainCheck) lacksAnchors(known *anchors.Set) bool {
	return c != nil && len(c.anchors) > 0 && !slices.Contains(known.Domains(), c.domain)
}

// noteUnanchored remembers the home of a check whose issuer has got no place among the anchors. The caller holds mu.
func (d *Directory) noteUnanchored(check *domainCheck) {
	if len(check.anchors) > 0 && d.options.Anchors.Of(check.id) == nil {
		d.unanchored[check.home] = true
		d.recovery.wake.Send()
	}
}

// unanchoredAt returns the checks of a home whose issuers have no place among the anchors. The caller holds mu.
func (d *Directory) unanchoredAt(home string) (checks []*domainCheck) {
	for check := range d.confirmed.homes[home] {
		if len(check.anchors) > 0 && d.options.Anchors.Of(check.id) == nil {
			checks = append(checks, check)
		}
	}
	return checks
}

// recheckUnanchored has the keys of those issuers looked up again whose home has room by now. The caller holds mu.
func (d *Directory) recheckUnanchored(now time.Time) {
	for home := range d.unanchored {
		if !d.options.Anchors.HasRoom(home) {
			continue
		}
		delete(d.unanchored, home)
		for _, check := range d.unanchoredAt(home) {
			check.due = earlier(check.due, now)
			d.reorder(check)
		}
		d.wake.Send()
	}
}

// Room returns the number of issuers whose domains the node checks, and the bounds that keep it from checking or
// remembering more, sorted by name and home. It reads memory only. A follower keeps no bounds, and returns none.
func (d *Directory) Room() (issuers int, full []client.FullBound) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.follows() {
		return len(d.byIssuer), nil
	}
	report := func(name, home string, isTotal bool, issuers int) {
		full = append(full, client.FullBound{
			Name: name, Home: home, Named: d.isNamed(home), Total: isTotal, Issuers: issuers,
		})
	}
	for home, postponed := range d.postponed.homes {
		if count := postponed.displaced.Len(); count > 0 && d.evictFrom(d.confirmed, home) != "" {
			report(client.BoundDomains, home, d.confirmed.total >= d.confirmed.limit, count)
		}
	}
	for home := range d.unanchored {
		if count := len(d.unanchoredAt(home)); count > 0 && !d.options.Anchors.HasRoom(home) {
			report(client.BoundAnchors, home, d.options.Anchors.IsFull(), count)
		}
	}
	for home := range d.past.ofHome {
		if d.past.hasUsedShare(home) && !d.isNamed(home) {
			report(client.BoundEarlierDomains, home, false, 0)
		}
	}
	if len(d.past.byIssuer) >= maxPast {
		report(client.BoundEarlierDomains, "", true, 0)
	}
	slices.SortFunc(full, func(a, b client.FullBound) int {
		return cmp.Or(cmp.Compare(a.Name, b.Name), cmp.Compare(a.Home, b.Home))
	})
	return len(d.byIssuer), full
}
