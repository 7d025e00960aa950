package issuers

import "time"

// This file keeps what is needed to repeat a check that has no room, and brings the check back. recover.go
// finds such checks in the store after a restart.

// maxPostponed bounds the postponed checks, at about 400 bytes each. Further ones are only in the store.
const maxPostponed = 100_000

// postponedCheck is what remains of a [domainCheck] without room. The fields have the same meanings.
type postponedCheck struct {
	key, id, home, domain, nonce, name string
	former, leftInGap, dropped         bool
	everSeen, unreachable              bool
	verifiedAt, due                    time.Time
	lastAsked, missingSince, absent    time.Time
	latest                             uint64
	failures, index                    int

	displaced bool // it waits for room among the confirmed checks
}

func (p *postponedCheck) place() *int { return &p.index }

func (p *postponedCheck) isFirst() bool { return !p.former && !p.displaced && p.lastAsked.IsZero() }

// postponedHome has the postponed checks of one home, ordered by due time.
type postponedHome struct {
	waiting, displaced ranked[*postponedCheck]
	firsts             int // of the waiting checks, those whose domain has never been asked
}

func (h *postponedHome) heapOf(p *postponedCheck) *ranked[*postponedCheck] {
	if p.displaced {
		return &h.displaced
	}
	return &h.waiting
}

// postponedChecks has the checks without room. None of them is in byIssuer.
type postponedChecks struct {
	byKey map[string]*postponedCheck
	homes map[string]*postponedHome
}

func (all *postponedChecks) add(p *postponedCheck) {
	home := all.homes[p.home]
	if home == nil {
		byDue := ranked[*postponedCheck]{before: func(a, b *postponedCheck) bool { return a.due.Before(b.due) }}
		home = &postponedHome{waiting: byDue, displaced: byDue}
		all.homes[p.home] = home
	}
	all.byKey[p.key] = p
	home.heapOf(p).add(p)
	if p.isFirst() {
		home.firsts++
	}
}

// remove removes the check with a key, if there is one.
func (all *postponedChecks) remove(key string) {
	p := all.byKey[key]
	if p == nil {
		return
	}
	delete(all.byKey, key)
	home := all.homes[p.home]
	home.heapOf(p).remove(p)
	if p.isFirst() {
		home.firsts--
	}
	if home.waiting.Len()+home.displaced.Len() == 0 {
		delete(all.homes, p.home)
	}
}

// readyAt estimates when a check could run. One that waits for its target's budget is taken to be the last there.
func (c *domainCheck) readyAt(now time.Time) time.Time {
	if c.homeQueue == nil || !c.homeQueue.budgetAt().After(now) {
		return c.due
	}
	return now.Add(time.Duration(c.homeQueue.checks.Len()) * c.homeQueue.budgetAt().Sub(now))
}

// postpone takes a check's place away. If displaced is set, it waits for room among the confirmed checks.
func (d *domainChecks) postpone(c *domainCheck, displaced bool) {
	now := d.now()
	p := &postponedCheck{
		key: c.key(), id: c.id, home: c.home, domain: c.domain, nonce: c.nonce, name: c.name,
		former: c.former, leftInGap: c.leftInGap, dropped: c.dropped, everSeen: c.everSeen,
		verifiedAt: c.verifiedAt, absent: c.absent, latest: c.latest, due: now, displaced: displaced,
	}
	if !displaced {
		p.due, p.failures = c.readyAt(now), c.failures
		p.lastAsked, p.unreachable, p.missingSince = c.lastAsked, c.unreachable, c.missingSince
	}
	d.drop(c)
	if isFinished := p.due.Sub(now) > never/2; isFinished {
		return
	}
	d.recovery.unsettle()
	if len(d.postponed.byKey) < maxPostponed {
		d.postponed.add(p)
	} else {
		d.recovery.overflowed = true
	}
}

// revive gives a postponed check a place, which another one may lose. The caller holds mu.
func (d *Directory) revive(p *postponedCheck) *domainCheck {
	c := &domainCheck{
		id: p.id, home: p.home, domain: p.domain, nonce: p.nonce, name: p.name,
		former: p.former, leftInGap: p.leftInGap, dropped: p.dropped, everSeen: p.everSeen,
		verifiedAt: p.verifiedAt, absent: p.absent, latest: p.latest, due: p.due, failures: p.failures,
		lastAsked: p.lastAsked, unreachable: p.unreachable, missingSince: p.missingSince,
	}
	d.add(c)
	d.applyChange(c)
	d.wake.Send()
	return c
}

// refill revives the postponed checks that are due, as far as there is room. The caller holds mu.
func (d *Directory) refill(now time.Time) {
	for name, home := range d.postponed.homes {
		for home.waiting.Len() > 0 && !home.waiting.first().due.After(now) && d.makeRoom(name, now) {
			d.revive(home.waiting.first())
		}
		if home.displaced.Len() == 0 {
			continue
		}
		for free := d.freeToConfirm(name); free > 0 && home.displaced.Len() > 0 && d.makeRoom(name, now); free-- {
			d.revive(home.displaced.first())
		}
	}
}

// makeRoom reports whether one more unconfirmed check of a home fits. To that end, it postpones a check that
// could not run yet, or one of a home that has more.
func (d *domainChecks) makeRoom(home string, now time.Time) bool {
	from := d.evictFrom(d.unconfirmed, home)
	if from == "" {
		return true
	}
	other := d.evictee(d.unconfirmed, from)
	hasMore := len(d.unconfirmed.homes[from]) > len(d.unconfirmed.homes[home])+1
	if !hasMore && !other.readyAt(now).After(now) {
		return false
	}
	d.postpone(other, false)
	return true
}

// freeToConfirm returns how many more checks of a home can be confirmed without displacing any. It allows
// for the displaced checks that have been revived, and have yet to run.
func (d *domainChecks) freeToConfirm(home string) int {
	inTotal := d.confirmed.limit - d.confirmed.total
	inShare := inTotal
	if !d.isNamed(home) {
		inShare = d.confirmed.homeLimit - len(d.confirmed.homes[home])
	}
	if min(inTotal, inShare) <= 0 {
		return 0
	}
	for other, checks := range d.unconfirmed.homes {
		for c := range checks {
			if !c.everSeen || !c.isFirst() {
				continue
			}
			inTotal--
			if other == home {
				inShare--
			}
		}
	}
	return min(inTotal, inShare)
}
