package issuers

import (
	"cmp"
	"slices"
	"time"

	"mirnode/internal/format/lookalike"
	"mirnode/internal/serving/view"
)

// Bounds of the sightings that have ended. Where one is reached, the node keeps the sightings that
// it already has, because an old history is harder to come by than a new one.
const (
	maxPastOfIssuer = 16
	maxPastOfZone   = 256     // subdomains and issuers are free
	maxPastOfHome   = 20_000  // unless it is named
	maxPast         = 100_000 // the number of keys that one space of the store's state holds
)

// Sighting is a span of time in which this node saw a domain publish an issuer's token. The names
// of its members are stored.
type Sighting struct {
	Domain     string    `json:"domain"`
	Nonce      string    `json:"nonce"`
	VerifiedAt time.Time `json:"verifiedAt"` // according to the issuer's home
	FirstSeen  time.Time `json:"firstSeen"`
	LastSeen   time.Time `json:"lastSeen"`
	// End is when this node stopped showing the issuer with the domain. It is zero until then.
	End time.Time `json:"end"`
	// Absent is when the domain last answered without the token before FirstSeen. It is zero unless
	// the token had then been missing for more than a day. After a gap that did not close, it is FirstSeen.
	Absent time.Time `json:"absent,omitzero"`
	// Attested is when a quorum of other nodes first saw the domain vouch for the issuer. It is zero
	// unless this node came late.
	Attested time.Time `json:"attested,omitzero"`
	// ClaimLogged is when the home first logged a record with VerifiedAt. It is zero unless this node
	// looked for the token more than a day after VerifiedAt.
	ClaimLogged time.Time `json:"claimLogged,omitzero"`
	// Anchors are the fingerprints of the issuer's keys that the domain published last.
	Anchors []string `json:"anchors,omitempty"`
}

// since returns the time since which the issuer is shown as verified. That is the home's time, so
// that all nodes give the same answer. But a home can write any time into a new log, so this node
// shows when the token was first seen if that was more than a day later.
func (s *Sighting) since() time.Time {
	if known := s.known(); known.Sub(s.VerifiedAt) > sinceTolerance {
		return asAnswered(known)
	}
	return asAnswered(s.VerifiedAt)
}

// known returns when this node, or a quorum of others, first saw the token.
func (s *Sighting) known() time.Time {
	if !s.Attested.IsZero() && s.Attested.Before(s.FirstSeen) {
		return s.Attested
	}
	return s.FirstSeen
}

// watched reports whether the sighting has ended, and was more than one look back.
func (s *Sighting) watched() bool { return s.End.After(s.FirstSeen) }

// missedEnd reports whether the sighting has ended after this node had missed a daily check, for
// example because it was down. End then says little about when the token went, and the node may not
// have caught up with the home's log by that time.
func (s *Sighting) missedEnd() bool { return s.End.Sub(s.LastSeen) > 2*sinceTolerance }

// isPartOf reports whether another sighting began with the same look, and has lasted at least as long.
func (s *Sighting) isPartOf(other Sighting) bool {
	return s.Domain == other.Domain && s.Nonce == other.Nonce && s.FirstSeen.Equal(other.FirstSeen) &&
		!s.LastSeen.After(other.LastSeen)
}

// sighting returns what a confirmed check has seen so far.
func (c *domainCheck) sighting() Sighting {
	return Sighting{
		Domain: c.domain, Nonce: c.nonce, VerifiedAt: c.verifiedAt, FirstSeen: c.firstSeen, LastSeen: c.lastSeen,
		Absent: c.absent, Attested: c.attested, ClaimLogged: c.claimLogged, Anchors: c.anchors,
	}
}

// pastSightings has the sightings that have ended.
type pastSightings struct {
	byIssuer       map[string]pastOfIssuer
	byDomain       map[string][]string // the issuers that have one of the domain
	ofZone, ofHome map[string]int
	unsaved        *view.Pending[string] // issuers whose sightings are not on disk yet
}

// pastOfIssuer is stored as it is. Sightings is replaced and never changed, since states share it.
type pastOfIssuer struct {
	Home      string         `json:"home"`
	Sightings []Sighting     `json:"sightings"`      // in the order in which they ended
	Gaps      map[string]gap `json:"gaps,omitempty"` // by domain
}

func newPastSightings() pastSightings {
	return pastSightings{
		byIssuer: make(map[string]pastOfIssuer), byDomain: make(map[string][]string),
		ofZone: make(map[string]int), ofHome: make(map[string]int),
	}
}

// add keeps a sighting, unless a bound is reached, and reports whether it did. A sighting that was
// resumed replaces its earlier part. If named is set, the home may exceed its share.
func (p *pastSightings) add(id, home string, s Sighting, named bool) bool {
	earlier, zone := p.byIssuer[id].Sightings, lookalike.Zone(s.Domain)
	gaps := p.byIssuer[id].Gaps
	if gaps == nil {
		gaps = make(map[string]gap)
	}
	resumed := func(part Sighting) bool { return part.Domain == s.Domain && part.FirstSeen.Equal(s.FirstSeen) }
	if i := slices.IndexFunc(earlier, resumed); i >= 0 {
		others := slices.Delete(slices.Clone(earlier), i, i+1)
		p.byIssuer[id] = pastOfIssuer{Home: home, Sightings: append(others, s), Gaps: gaps}
		return true
	}
	shareIsFull := !named && p.hasUsedShare(home)
	totalIsFull := len(earlier) == 0 && len(p.byIssuer) >= maxPast
	if len(earlier) >= maxPastOfIssuer || p.ofZone[zone] >= maxPastOfZone || shareIsFull || totalIsFull {
		return false
	}
	p.byIssuer[id] = pastOfIssuer{Home: home, Sightings: append(slices.Clip(earlier), s), Gaps: gaps}
	if !slices.Contains(p.byDomain[s.Domain], id) {
		p.byDomain[s.Domain] = append(p.byDomain[s.Domain], id)
	}
	p.ofZone[zone]++
	p.ofHome[home]++
	return true
}

func (p *pastSightings) hasUsedShare(home string) bool { return p.ofHome[home] >= maxPastOfHome }

// remove forgets all sightings of an issuer.
func (p *pastSightings) remove(id string) {
	of := p.byIssuer[id]
	for _, s := range of.Sightings {
		p.byDomain[s.Domain] = slices.DeleteFunc(p.byDomain[s.Domain], func(other string) bool { return other == id })
		p.ofZone[lookalike.Zone(s.Domain)]--
		p.ofHome[of.Home]--
	}
	delete(p.byIssuer, id)
}

// endSighting remembers what a check has seen, if it is confirmed. The caller holds mu, and then
// drops or resets the check.
func (d *Directory) endSighting(check *domainCheck, now time.Time) {
	if !check.isConfirmed() {
		return
	}
	s := check.sighting()
	// A follower can get the ended sighting from its leader before it learns that the check is over.
	if slices.ContainsFunc(d.past.byIssuer[check.id].Sightings, s.isPartOf) {
		return
	}
	s.End = now
	if before, _ := d.lastEnded(check.id, check.domain); !check.returned.IsZero() && check.resumes(before) {
		s.Anchors = before.Anchors // the domain has published no key since the last gap
	}
	if d.past.add(check.id, check.home, s, d.isNamed(check.home)) {
		d.past.unsaved.Add(check.id)
		d.generation.Add(1)
		if s.watched() && d.openGap(check, now) {
			d.attestSoon(check.id)
		}
	}
}

// ended returns an issuer's sightings that have ended and have not been resumed. The caller holds mu.
func (d *Directory) ended(id string) []Sighting {
	past, check := d.past.byIssuer[id].Sightings, d.byIssuer[id]
	if !slices.ContainsFunc(past, check.resumes) {
		return past
	}
	return slices.DeleteFunc(slices.Clone(past), check.resumes)
}

// sightings returns all that this node has seen of an issuer at a domain. The caller holds mu.
func (d *Directory) sightings(id, domain string) (found []Sighting) {
	for _, s := range d.ended(id) {
		if s.Domain == domain {
			found = append(found, s)
		}
	}
	if c := d.byIssuer[id]; c != nil && c.isConfirmed() && c.domain == domain {
		found = append(found, c.sighting())
	}
	return found
}

// Holders returns the IDs of the issuers that this node has seen hold exactly this domain, now or
// earlier. Those that verified it first come first.
func (d *Directory) Holders(domain string) []string {
	d.mu.Lock()
	defer d.mu.Unlock()
	ids := d.holders(domain)
	since := make(map[string]time.Time, len(ids))
	for _, id := range ids {
		since[id] = d.sightings(id, domain)[0].since()
	}
	slices.SortFunc(ids, func(a, b string) int { return cmp.Or(since[a].Compare(since[b]), cmp.Compare(a, b)) })
	return ids
}

// holders is Holders in no particular order. The caller holds mu.
func (d *Directory) holders(domain string) []string {
	former := d.past.byDomain[domain]
	ids := slices.Clone(former)
	for _, c := range d.byZone[lookalike.Zone(domain)][domain] {
		if !slices.Contains(former, c.id) {
			ids = append(ids, c.id)
		}
	}
	return ids
}

// asAnswered returns a time as answers have it: in UTC, and in whole milliseconds.
func asAnswered(t time.Time) time.Time { return t.UTC().Truncate(time.Millisecond) }
