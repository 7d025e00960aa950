package issuers

import (
	"cmp"
	"slices"
	"time"

	"mirnode/internal/format/lookalike"
	"mirnode/protocol"
)

// This file applies the changes of domain that an issuer has signed, which package anchors has
// verified. Its earlier assertions are then found under the new domain too, and the old domain lends
// its age to the new one. A change that only the home has recorded does neither.

// MovedTo returns the domain that has taken over a record which a key has signed, or "". The issuer
// must have signed each change since, and the new domain must vouch for that key. Otherwise a home
// could give the issuer a domain of its own for a while, and have the issuer bring its forgeries back.
func (s *State) MovedTo(l Logged, fingerprint string) string {
	if s.party == nil && !s.anchors.HasChanges() {
		return "" // as for most issuers
	}
	held := s.HeldAt(l)
	domain := s.successorOf(held.Domain, l)
	if !held.Confirmed || !s.VouchedFor(fingerprint, domain, l.At) {
		return ""
	}
	for i, move := range s.Moves()[s.index:] {
		if move.Domain != domain {
			break
		}
		domain = s.party.joined[s.index+i+1].successorOf(domain, l)
	}
	if domain == held.Domain {
		return ""
	}
	return domain
}

// adoptingTenure returns the tenure that answers for a record which was logged in the tenure i. That is
// the same one, unless this node never saw its domain confirm the issuer, and a later domain has taken
// the record over by a signed change. A proof names that later domain too.
func (s *State) adoptingTenure(i int, l Logged) *tenure {
	own := &s.tenures[i]
	if len(own.windows) > 0 || !s.anchors.HasChanges() {
		return own
	}
	for j := i + 1; j < len(s.tenures); j++ {
		if t := &s.tenures[j]; t.holding(l).Confirmed && s.anchors.Adopts(t.domain, own.domain, l.At) {
			return t
		}
	}
	return own
}

// successorOf returns the domain to which this ID has moved from a domain since a record was logged,
// or else that domain itself.
func (s *State) successorOf(domain string, l Logged) string {
	// If the home's clock is slow, the record and the change can both count as logged at the same poll.
	if path := s.anchors.Successors(domain, l.At.Add(-time.Millisecond)); len(path) > 0 {
		return path[len(path)-1]
	}
	return domain
}

// lendAges passes the age of each domain on to the next. The states are those of an issuer's IDs,
// oldest first, and must not be shared yet. The caller holds mu.
func (d *Directory) lendAges(states ...*State) {
	// A verification keeps what was lent to it at the next home, and if it resumes after an interruption.
	type verified struct {
		domain string
		since  int64
	}
	lent := map[verified]age{}
	var before *tenure // the latest one with a confirmed domain
	var own age        // of that tenure, without what was lent to it
	for _, s := range states {
		for i := range s.tenures {
			t := &s.tenures[i]
			if len(t.windows) == 0 {
				continue
			}
			next := s.ageOf(t)
			of := verified{t.domain, next.since.UnixMilli()}
			// The home's clock dates the tenure, but another node's may have dated the change.
			if before != nil && s.anchors.Changed(before.domain, t.domain, before.from.Add(-protocol.ClockSkew)) {
				// A first sight of the old domain says nothing unless it came before the change.
				offered := own.joined(before.lent)
				if offered.since.Before(next.claimed) && !d.imitates(s, before.domain, offered, t.domain, next) {
					lent[of] = lent[of].joined(offered)
				}
			}
			lent[of] = lent[of].joined(t.kept)
			t.lent = lent[of]
			before = t
			own = next
		}
	}
	for _, s := range states {
		if before != nil && before.domain == cmp.Or(s.Domain, s.Dropped.Domain) {
			s.lent = before.lent
		}
	}
}

// ageOf returns the age of a confirmed tenure's own domain.
func (s *State) ageOf(t *tenure) age {
	a := age{since: t.windows[len(t.windows)-1].Since, claimed: asAnswered(t.verifiedAt)}
	if t.attested != nil {
		a.since = earlier(a.since, t.windows[0].Since)
	}
	a.notBefore = earlier(a.since, s.ageAt(t.domain).notBefore)
	return a
}

// imitates reports whether an issuer's new domain looks like one that somebody else may have verified
// before the change. A younger look-alike of the old domain does not count, or an impostor would
// overtake a newsroom that only changes its suffix. The caller holds mu.
func (d *Directory) imitates(s *State, from string, offered age, to string, own age) bool {
	impostors := d.lookalikes.Find("", from)
	return slices.ContainsFunc(d.lookalikes.Find("", to), func(m lookalike.Match) bool {
		other := d.byIssuer[m.ID]
		if other == nil || d.oneOwner(m.ID, s.Record.ID) {
			return false
		}
		first := other.age().notBefore
		resemblesOld := slices.ContainsFunc(impostors, func(i lookalike.Match) bool { return i.ID == m.ID })
		isImpostor := resemblesOld && first.After(offered.since)
		return first.Before(own.since) && !isImpostor
	})
}

// handedOver has the domain checked at once when an issuer has replaced a key or a domain. That finds
// a newly published key, and brings the issuer's age up to date in the namesakes of others.
func (d *Directory) handedOver(id string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if check := d.byIssuer[id]; check != nil && check.isConfirmed() && !d.follows() {
		check.due = d.options.Now()
		d.reorder(check)
		d.wake.Send()
	}
}
