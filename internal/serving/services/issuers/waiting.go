package issuers

import (
	"slices"
	"time"
)

// This file is about the domains that this node knows nothing of yet.

// isFirst reports whether the issuer's present domain has never been asked.
func (c *domainCheck) isFirst() bool { return !c.former && !c.isConfirmed() && c.lastAsked.IsZero() }

// Waiting returns how many issuers' domains await their first check, and about how long the budgets
// make the last of them wait. Slow name servers add to that time, and so do postponed checks that share
// a registrable domain. It reads memory only. A follower checks nothing, so it returns zeros.
func (d *Directory) Waiting() (domains int, about time.Duration) {
	d.mu.Lock()
	defer d.mu.Unlock()
	waiting := make(map[string]bool)
	needed := make(map[bucket]int)
	for home, checks := range d.unconfirmed.homes {
		ofHome := d.budgets.ofHome(home)
		for check := range checks {
			if !check.isFirst() {
				continue
			}
			waiting[check.domain] = true
			for _, one := range slices.Concat(ofHome, check.targetKey().buckets(home)) {
				needed[one]++
			}
		}
	}
	for home, postponed := range d.postponed.homes {
		domains += postponed.firsts
		for _, one := range d.budgets.ofHome(home) {
			needed[one] += postponed.firsts
		}
	}
	now := d.options.Now()
	for one, tokens := range needed {
		about = max(about, d.budgets.wait(tokens, now, one))
	}
	return domains + len(waiting), about
}

// CheckFirst puts the first check of an issuer's domain before the other checks of its home. It is
// for issuers whose statements warn readers. It uses the same budgets, and passes no other home, so a
// home gains nothing if all its issuers warn. It does no I/O, and nothing if the domain has been asked.
func (d *Directory) CheckFirst(id string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	check := d.byIssuer[id]
	if postponed := d.postponed.byKey[id]; postponed != nil && postponed.isFirst() {
		check = d.revive(postponed)
	}
	if check == nil || !check.isFirst() || check.index < 0 {
		return
	}
	d.hurry(check)
}

// Unchecked returns the sorted domains that this node has not confirmed for an issuer, because its
// last look-up got no answer. It reads memory only.
func (d *Directory) Unchecked() (domains []string) {
	d.mu.Lock()
	for _, checks := range d.unconfirmed.homes {
		for check := range checks {
			if check.unreachable && check.isAttempt() {
				domains = append(domains, check.domain)
			}
		}
	}
	d.mu.Unlock()
	slices.Sort(domains)
	return slices.Compact(domains)
}
