package timeline

import (
	"slices"
	"time"

	"mirnode/client"
	"mirnode/internal/reading/keyend"
)

// A domain cannot link to a key that an intruder has published. This file lets an older key disown such
// a key anyway. A buyer cannot use that against the seller, because the buyer's keys are younger. A seller
// or a thief can use it only until the owner removes their keys.

// maxAbsence is how long all the keys of a line may be unpublished before it loses its power to disown.
const maxAbsence = 7 * 24 * time.Hour

// standing says whether the notices of a report count without a link. With the zero value, none does.
type standing struct {
	// began is when an observer first saw the signer or a predecessor. It is zero unless the signer is
	// older than the reported key. No notice reaches further back, so that a buyer cannot disown a seller
	// whom none of this node's observers has seen.
	began     time.Time
	renounced time.Time // when the signer's issuer signed its revocation, or zero
	outlasted time.Time // when the signer's line ended, if the report has outlasted it
	unmet     string    // the first of the remaining conditions that does not hold, or ""
}

// unmetAt returns the first condition that a notice does not meet, given when it was logged, or "".
func (s standing) unmetAt(logged time.Time, signerEnded bool) string {
	switch {
	case s.began.IsZero():
		return client.UnmetNotOlder
	case signerEnded || keyend.Ends{Revoked: s.renounced}.At(logged) != "":
		return client.UnmetSignerEnded
	case !s.outlasted.IsZero() && logged.After(s.outlasted):
		return client.UnmetSignerAbsent
	}
	return s.unmet
}

// standings returns the standing of each report whose signer is older than the reported key.
func (d *Domain) standings() map[report]standing {
	standings := map[report]standing{}
	for _, r := range d.e.Declared.reports() {
		if reported := d.withEndorsers(r.key); d.isOlder(r.signer, reported) {
			standings[r] = d.standing(r, reported)
		}
	}
	return standings
}

func (d *Domain) standing(r report, reported []string) standing {
	earlier := d.predecessors.from(r.signer)
	line := d.successors.from(r.signer)
	s := standing{began: d.firstSight(earlier...), renounced: d.e.Issued.Renounced[r.signer]}
	end := d.lineEnd(line)
	gone := !end.Equal(never)
	if absent := d.longAbsence(slices.Concat(line, earlier[1:])); !absent.IsZero() && absent.Before(end) {
		end = absent
	}
	withSuccessors := d.successors.from(reported...)
	switch {
	case end.Equal(never):
	case d.outlasts(r, line, withSuccessors, end):
		s.outlasted = end
	case gone:
		s.unmet = client.UnmetSignerGone
	default:
		s.unmet = client.UnmetSignerAbsent
	}
	switch {
	case s.unmet != "":
	case slices.ContainsFunc(reported, d.mayBePublished):
		s.unmet = client.UnmetStillPublished
	case slices.ContainsFunc(withSuccessors, d.mayBePublished):
		s.unmet = client.UnmetSuccessorPublished
	}
	return s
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
	if precedes(d.age(ours), d.earliestOf(theirs)) {
		return true
	}
	// An intruder can log any sighting as the domain's own node, so that node cannot overrule the others.
	delete(ours, d.e.Domain)
	delete(theirs, d.e.Domain)
	first := d.earliestOf(theirs)
	return !first.IsZero() && precedes(d.age(ours), first)
}

// isPublished reports whether this node or a quorum has seen a key, and has not seen it end.
func (d *Domain) isPublished(fingerprint string) bool {
	return !d.key(fingerprint).LastSeen.IsZero() && d.mayBePublished(fingerprint)
}

// mayBePublished reports whether anybody has seen a key, and its end is not known.
func (d *Domain) mayBePublished(fingerprint string) bool {
	return d.key(fingerprint).publishedUntil(d.e.Now).Equal(never)
}

// longAbsence returns when all of some keys first went missing for more than maxAbsence, or the zero time. This
// node may have been away when they returned, so a quorum that had seen them before overrules its own gap.
func (d *Domain) longAbsence(keys []string) time.Time {
	seen := d.periods(keys...)
	ownGap := seen[d.e.Node].longGap(d.e.Now)
	gaps := map[string]time.Time{}
	var kept []string
	for observer, own := range seen {
		gap := own.longGap(d.e.Now)
		if d.e.Observers.Limited(observer) && d.returnedSoon(seen, gap) {
			continue // its word may have ended during the gap
		}
		if !gap.IsZero() {
			gaps[observer] = gap
		}
		watched := own[0].from.Before(ownGap) && (!d.e.Observers.Limited(observer) || d.sawAfter(observer, keys, ownGap))
		if watched && (gap.IsZero() || gap.Sub(ownGap) > maxAbsence) {
			kept = append(kept, observer)
		}
	}
	if d.e.Observers.Reached(kept) {
		delete(gaps, d.e.Node)
	}
	return d.voters().earliestEstablished(gaps)
}
