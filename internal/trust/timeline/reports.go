package timeline

import (
	"slices"
	"time"

	"mirnode/client"
	"mirnode/internal/trust/keyend"
)

// A domain cannot link to a key that an intruder has published. This file lets an older key disown such
// a key anyway. A buyer cannot use that against the seller, because the buyer's keys are younger. A seller
// or a thief can use it only for as long as the domain keeps publishing their keys.

// maxAbsence is how long all the keys of a line may be unpublished before it loses its power to disown.
const maxAbsence = 7 * 24 * time.Hour

// Report names the compromise notices that one key has signed about another to which it has no link.
type Report struct{ Key, Signer string }

// Standing says whether the notices of a [Report] count. With the zero value, none does.
type Standing struct {
	// Began is when an observer first saw the signer or a predecessor. It is zero unless the signer is
	// older than the reported key. No notice reaches further back, so that a buyer cannot disown a seller
	// whom none of this node's observers has seen.
	Began time.Time
	// Ended is when the signer ended, or zero. Only earlier notices count.
	Ended time.Time
	// Unmet is the first of the remaining conditions that does not hold, or "".
	Unmet string
}

// unmet returns the first condition that a notice does not meet, given when it was logged, or "".
func (s Standing) unmet(logged time.Time) string {
	switch {
	case s.Began.IsZero():
		return client.UnmetNotOlder
	case !s.Ended.IsZero() && !logged.Before(s.Ended):
		return client.UnmetSignerEnded
	}
	return s.Unmet
}

// Standings returns the standing of each report whose signer is older than the reported key. The standings
// that the declarations already have do not affect the result.
func (d *Domain) Standings() map[Report]Standing {
	standings := map[Report]Standing{}
	for key := range d.e.Declared {
		for _, n := range d.e.Declared.notices(key) {
			if n.Linked {
				continue
			}
			if reported := d.withEndorsers(key); d.isOlder(n.SignedBy, reported) {
				standings[Report{Key: key, Signer: n.SignedBy}] = Standing{
					Began: d.firstSight(d.predecessors.from(n.SignedBy)...), Ended: d.end(n.SignedBy),
					Unmet: d.unmet(n.SignedBy, reported),
				}
			}
		}
	}
	return standings
}

// withEndorsers returns a key, and its endorsers if it was never published. A colleague's key has no age of
// its own, and must not be open to every report.
func (d *Domain) withEndorsers(key string) []string {
	if d.firstSight(key).IsZero() {
		return d.endorsers.from(key)
	}
	return []string{key}
}

// isOlder reports whether this node or a quorum saw a signer's line before any observer saw that of the
// reported keys. A predecessor of both favours neither.
func (d *Domain) isOlder(signer string, reported []string) bool {
	own := d.predecessors.from(signer)
	isOwn := func(key string) bool { return slices.Contains(own, key) }
	if slices.ContainsFunc(reported, isOwn) {
		return false
	}
	ours := d.firstSights(own...)
	theirs := d.firstSights(slices.DeleteFunc(d.predecessors.from(reported...), isOwn)...)
	if precedes(d.age(ours), earliestOf(theirs)) {
		return true
	}
	// An intruder can log any sighting as the domain's own node, so that node cannot overrule the others.
	delete(ours, d.e.Domain)
	delete(theirs, d.e.Domain)
	return len(theirs) > 0 && precedes(d.age(ours), earliestOf(theirs))
}

// end returns when a signer ended in any way, or the zero time. A signer that is itself disowned needs no
// date, because its line is gone.
func (d *Domain) end(signer string) time.Time {
	key := d.key(signer)
	ends := keyend.Ends{
		Revoked: keyend.Earliest(key.Revoked, d.e.Issued.Renounced[signer]), Withdrawn: key.Unpublished(d.e.Now),
	}
	successors := d.successors.from(signer)[1:]
	for _, n := range key.Notices {
		if !n.SignerRevoked && (n.Linked || slices.Contains(successors, n.SignedBy)) {
			ends.Stolen = n.Since
		}
	}
	return ends.First()
}

// unmet returns the first condition about the domain's present keys that does not hold, or "".
func (d *Domain) unmet(signer string, reported []string) string {
	line := d.successors.from(signer)
	switch {
	case !slices.ContainsFunc(line, d.isPublished):
		return client.UnmetSignerGone
	case d.wasLongAbsent(slices.Concat(line, d.predecessors.from(signer)[1:])):
		return client.UnmetSignerAbsent
	case slices.ContainsFunc(reported, d.mayBePublished):
		return client.UnmetStillPublished
	case slices.ContainsFunc(d.successors.from(reported...), d.mayBePublished):
		return client.UnmetSuccessorPublished
	}
	return ""
}

// isPublished reports whether this node or a quorum has seen a key, and has not seen it end.
func (d *Domain) isPublished(fingerprint string) bool {
	return !d.key(fingerprint).LastSeen.IsZero() && d.mayBePublished(fingerprint)
}

// mayBePublished reports whether anybody has seen a key, and its end is not known. If no quorum has seen
// the key, as with one wrong resolver, it takes none to say that the key is gone.
func (d *Domain) mayBePublished(fingerprint string) bool {
	key := d.key(fingerprint)
	if !key.Revoked.IsZero() || !key.Unpublished(d.e.Now).IsZero() {
		return false
	}
	return !key.LastSeen.IsZero() || (!key.FirstSeen.IsZero() && key.Missed.IsZero())
}

// wasLongAbsent reports whether all the keys of a line were once gone for more than maxAbsence. This node
// may have been away when they returned, so a quorum that had seen them before overrules its own gap.
func (d *Domain) wasLongAbsent(line []string) bool {
	seen := map[string]sightings{}
	for _, key := range line {
		for observer, own := range d.key(key).seen {
			seen[observer] = append(seen[observer], own...)
		}
	}
	ownGap := seen[d.e.Node].longGap(d.e.Now)
	var missed, kept []string
	for observer, first := range d.firstSights(line...) {
		if !seen[observer].longGap(d.e.Now).IsZero() {
			missed = append(missed, observer)
		} else if first.Before(ownGap) {
			kept = append(kept, observer)
		}
	}
	return d.e.Observers.Reached(missed) || (!ownGap.IsZero() && !d.e.Observers.Reached(kept))
}

// longGap returns when the first gap of more than maxAbsence began in an observer's logged sightings of
// several keys, or the zero time.
func (own sightings) longGap(now time.Time) (began time.Time) {
	logged := slices.DeleteFunc(slices.Clone(own), func(s Sighting) bool { return s.Unlogged })
	for _, missed := range logged {
		limit := missed.Gone.Add(maxAbsence)
		if missed.Gone.IsZero() || !now.After(limit) {
			continue
		}
		bridges := func(s Sighting) bool {
			return !s.First.After(limit) && (latest(s.Last, s.Gone).After(missed.Gone) || logged.lasts(s))
		}
		if !slices.ContainsFunc(logged, bridges) {
			began = keyend.Earliest(began, missed.Gone)
		}
	}
	return began
}

// lasts reports whether the observer has logged no end of the period to which a sighting belongs.
func (own sightings) lasts(s Sighting) bool {
	return !slices.ContainsFunc(own, func(end Sighting) bool { return end.First.Equal(s.First) && !end.Gone.IsZero() })
}
