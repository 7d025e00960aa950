package issuers

import (
	"context"
	"errors"
	"slices"
	"time"

	"mirnode/internal/serving/trust/anchors"
	"mirnode/protocol"
)

// An interruption is not a change of owner. When a domain stops publishing an issuer's token, the
// sighting ends and a gap begins. If the token returns, the node resumes that sighting, so that the
// issuer keeps its age and what it signed in the gap counts as the domain's. Three things rule that
// out:
//
//   - The token was still missing after MaxGap.
//   - Another issuer has verified the domain in the meantime, and the issuer's keys have not returned.
//   - The domain now publishes only keys of the issuer that have no link to its earlier ones.
//
// The ended sighting stays on disk until a longer one replaces it, so a crash loses nothing.

const (
	// MaxGap is how long a domain's token may be missing before the issuer loses its age.
	MaxGap = 30 * 24 * time.Hour
	// lookInGapEvery is the longest wait between two looks for a token that may still return.
	lookInGapEvery = time.Hour
	// freeEndings is how often the end of one sighting is logged without any limit. Further ends are
	// logged once in MaxGap, so that a domain cannot fill the log by removing its token again and again.
	freeEndings = 16
)

// ErrResolverDown is wrapped by the error of a [DNS] that cannot answer for any domain. Such a
// failure is the node's own, so it never counts against an issuer.
var ErrResolverDown = errors.New("this node's DNS resolver does not answer")

// gap has what is needed to resume an issuer's latest ended sighting at a domain. It is stored.
type gap struct {
	// Awaited is set while this node keeps looking for the token. Only a look ends the wait, so the
	// time for which the node or its resolver was down does not count.
	Awaited bool `json:"awaited,omitempty"`

	Name      string     `json:"name,omitempty"`
	Renamed   time.Time  `json:"renamed,omitzero"`
	UsedNames []usedName `json:"usedNames,omitempty"`

	Endings   int       `json:"endings,omitempty"`  // how many ends this node has chosen to log
	LoggedEnd time.Time `json:"loggedEnd,omitzero"` // the latest of them, which may still wait for the log

	// Sold is when the first gap with a sign of a new owner began, and Regained when the issuer's team
	// last confirmed that the domain is back. See newowner.go.
	Sold     time.Time `json:"sold,omitzero"`
	Regained time.Time `json:"regained,omitzero"`
	// Seen is when the token was last found before Sold.
	Seen time.Time `json:"seen,omitzero"`
}

// openGap records the gap after a check's sighting, which has just been added to the past, and
// reports whether the sighting's end should be logged. The caller holds mu.
func (d *Directory) openGap(check *domainCheck, now time.Time) (log bool) {
	gaps := d.past.byIssuer[check.id].Gaps
	g := gaps[check.domain]
	g.Awaited = false
	g.Name, g.Renamed, g.UsedNames = check.name, check.renamed, check.usedNames
	log = g.Endings < freeEndings || now.Sub(g.LoggedEnd) >= MaxGap
	if log {
		g.Endings++
		g.LoggedEnd = now
	}
	gaps[check.domain] = g
	return log
}

// awaits reports whether a check is looking for a token that may still return. The caller holds mu.
func (d *Directory) awaits(check *domainCheck) bool {
	return d.past.byIssuer[check.id].Gaps[check.domain].Awaited
}

// setAwaited starts or ends the wait for a check's token. The caller holds mu.
func (d *Directory) setAwaited(check *domainCheck, awaited bool) {
	gaps := d.past.byIssuer[check.id].Gaps
	if g, open := gaps[check.domain]; open && g.Awaited != awaited {
		g.Awaited = awaited
		gaps[check.domain] = g
		d.past.unsaved.Add(check.id)
	}
}

// awaitAgain schedules the checks that were waiting for a token when the node stopped.
func (d *Directory) awaitAgain() {
	for id, past := range d.past.byIssuer {
		for domain, g := range past.Gaps {
			if before, ended := d.lastEnded(id, domain); ended && g.Awaited && d.byIssuer[id] == nil {
				d.add(&domainCheck{
					id: id, home: past.Home, domain: domain, nonce: before.Nonce, verifiedAt: before.VerifiedAt,
					name: g.Name, everSeen: true, lastAsked: before.End, missingSince: before.End, due: d.options.Now(),
				})
			}
		}
	}
}

// closeEarlierGaps closes the latest gap of each issuer if an earlier version has left it open.
func (d *Directory) closeEarlierGaps() {
	for id, check := range d.byIssuer {
		before, ended := d.lastEnded(id, check.domain)
		_, decided := d.past.byIssuer[id].Gaps[check.domain]
		if !ended || decided || !check.isConfirmed() || check.resumes(before) {
			continue
		}
		sameKeys := len(before.Anchors) == 0 || d.options.Anchors.Of(id).Descends(check.anchors, before.Anchors)
		if check.firstSeen.Sub(before.End) <= MaxGap && sameKeys {
			check.resume(before)
			d.list(check)
			d.unsaved.Add(id)
		}
	}
}

// lastEnded returns the latest sighting of an issuer at a domain that this node has watched end.
// The caller holds mu.
func (d *Directory) lastEnded(id, domain string) (_ Sighting, found bool) {
	for _, s := range slices.Backward(d.past.byIssuer[id].Sightings) {
		if s.Domain == domain && s.watched() {
			return s, true
		}
	}
	return Sighting{}, false
}

// succeeded reports whether another issuer has verified a domain since a sighting last found its
// token. The caller holds mu.
func (d *Directory) succeeded(id string, before Sighting) bool {
	cameLater := func(s Sighting) bool { return s.known().After(before.LastSeen) }
	return slices.ContainsFunc(d.holders(before.Domain), func(other string) bool {
		return !d.sameParty(other, id) && slices.ContainsFunc(d.sightings(other, before.Domain), cameLater)
	})
}

// stillInGap takes a failed look for a token that is awaited. The caller holds mu.
func (d *Directory) stillInGap(check *domainCheck, now time.Time) {
	if before, _ := d.lastEnded(check.id, check.domain); now.Sub(before.End) > MaxGap {
		d.setAwaited(check, false)
	}
}

// returned takes a check that was not confirmed and has just found its token. If that closes a gap,
// the check resumes the earlier sighting, until followKeys knows better. The caller holds mu.
func (d *Directory) returned(check *domainCheck, at time.Time) {
	before, ended := d.lastEnded(check.id, check.domain)
	if !ended {
		return
	}
	// For this node's own issuers, package hosted does the looking, and the record has its verdict.
	keptLooking := d.awaits(check) || check.home == d.own
	inTime := at.Sub(before.End) <= MaxGap || keptLooking && check.verifiedAt.Before(before.End)
	if !inTime || d.succeeded(check.id, before) {
		d.noteNewOwner(check, before)
	}
	if !inTime {
		check.beginAnew(at)
		return
	}
	check.resume(before)
	if len(before.Anchors) > 0 {
		check.returned = at
		if d.succeeded(check.id, before) {
			check.beginAnew(at) // until followKeys finds the keys too
		}
	}
	if g := d.past.byIssuer[check.id].Gaps[check.domain]; g.Name != "" && check.name != "" {
		present := &protocol.Issuer{ID: check.id, Name: check.name, Issued: at}
		check.name, check.renamed, check.usedNames = g.Name, g.Renamed, g.UsedNames
		check.takeName(present, at)
	}
}

// resume makes a confirmed check continue an earlier sighting.
func (c *domainCheck) resume(before Sighting) {
	c.firstSeen, c.absent, c.attested = before.FirstSeen, before.Absent, before.Attested
	c.claimLogged = before.ClaimLogged
	// Its end is in the log. If that came in its first hours, it may not overlap any other node's sighting.
	c.logged = before.End.Sub(before.FirstSeen) >= sinceTolerance/2
}

// beginAnew makes a confirmed check's sighting start at a time, and vouch for nothing earlier.
func (c *domainCheck) beginAnew(at time.Time) {
	c.firstSeen, c.absent, c.attested = at, at, time.Time{}
	c.logged = false
}

// resumes reports whether a check, which may be nil, continues an ended sighting.
func (c *domainCheck) resumes(s Sighting) bool {
	return c != nil && c.domain == s.Domain && c.firstSeen.Equal(s.FirstSeen) && s.watched()
}

// followKeys decides about a gap once the domain publishes a key of the issuer again.
// People restore their records one at a time, so the decision stays open for up to MaxGap after the
// token's return. The caller holds mu.
func (d *Directory) followKeys(check *domainCheck, now time.Time) {
	if now.Sub(check.returned) > MaxGap {
		check.returned = time.Time{} // a key that comes this late is an ordinary change of keys
	}
	if check.returned.IsZero() || len(check.anchors) == 0 {
		return
	}
	before, _ := d.lastEnded(check.id, check.domain)
	switch linked := d.options.Anchors.Of(check.id).Descends(check.anchors, before.Anchors); {
	case linked:
		check.resume(before)
		check.returned = time.Time{}
	case check.resumes(before):
		check.beginAnew(check.returned)
		d.noteNewOwner(check, before)
	}
	d.list(check)
}

// ChangedHands reports whether this node has a sign that a domain has had another owner since it
// last published the token of one of this node's issuers: it publishes only keys of the issuer that
// have no link to the earlier ones. It asks the domain.
func (d *Directory) ChangedHands(ctx context.Context, record *protocol.Issuer, domain string) bool {
	d.mu.Lock()
	before, _ := d.lastEnded(record.ID, domain)
	d.mu.Unlock()
	if len(before.Anchors) == 0 {
		return false
	}
	d.options.Keys.Refresh(ctx, domain)
	published := stillPublished(anchors.Ask(ctx, d.options.Keys, domain, record, d.options.Now()), before.Anchors)
	return len(published) > 0 && !d.options.Anchors.Of(record.ID).Descends(published, before.Anchors)
}

// closeGaps joins the periods on both sides of each gap that has closed, either in the home's records
// or in this node's own sight. The sightings still decide what counts in the joined period. The caller
// holds mu.
func (d *Directory) closeGaps(id string, periods []period) (closed []period) {
	for _, p := range periods {
		n := len(closed)
		if n >= 2 && closed[n-1].domain == "" && closed[n-2].domain == p.domain && p.domain != "" {
			start := closed[n-1].from
			spans := func(s Sighting) bool {
				return s.FirstSeen.Before(start) && s.LastSeen.After(start) && (s.End.IsZero() || s.End.After(p.from))
			}
			if p.verifiedAt.Before(start) || slices.ContainsFunc(d.sightings(id, p.domain), spans) {
				closed = appendPeriod(closed[:n-1], p)
				continue
			}
		}
		closed = append(closed, p)
	}
	return closed
}
