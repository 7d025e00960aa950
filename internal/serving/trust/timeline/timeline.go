// Package timeline says when a key spoke for its domain, and why it stopped.
//
// A node draws that conclusion nowhere else. The package reads no clock, store or network, and
// the order of its input does not matter, so nodes with the same evidence agree. Other packages only
// collect the evidence: keystatus has what domains have declared, keyhistory has what nodes have seen,
// and logtime dates both. A record counts if it was logged before its key ended.
//
// The package knows only the keys of domains. Package anchors adds an issuer's endorsements.
//
// [Of] returns the past of one key. sightings.go has its rules for removals, expiries.go those for expiries,
// and declarations.go those for revocations and links.
//
// [Verdicts] says which compromise notices count, and what they cover. notices.go has that rule,
// conflicts.go decides between notices that void each other's signers, and cancellations.go says what
// revoking a signer does. [Domain.Circumstances] supplies what depends on sightings: ages.go says which of two
// keys is older, reports.go when the older one can disown the other, and closures.go when that outlasts it.
package timeline

import (
	"cmp"
	"time"

	"mirnode/internal/reading/keyend"
	"mirnode/internal/serving/trust/quorum"
)

// Evidence is what a node knows about one key of a domain. [Of] does not change it.
type Evidence struct {
	Key string // the key's fingerprint
	// Node is the observer in this node's own sightings. It is "" for a node without a log.
	Node string
	// Observers are the other nodes whose sightings count. It may be nil if there are no sightings.
	Observers *quorum.Electorate
	Sightings []Sighting
	// Declared is about all of the domain's keys, because a notice or a link involves two of them.
	Declared Declarations
	Verdict  Verdict // on this key, from [Verdicts]
}

// Key is the past of one key. A zero time means that something is not known to have happened.
type Key struct {
	FirstSeen time.Time
	LastSeen  time.Time // by this node or a quorum

	// Removed and Expires are the ends that this node or a quorum has seen. Expires may be in the future.
	Removed, Expires time.Time
	// Missed and Lapses are the same two ends on the word of any one observer. Lapses includes the
	// minutes that the protocol allows a claim after an expiry.
	Missed, Lapses time.Time
	// cachedUntil is how long this node's cache has the key, whatever other observers have missed.
	cachedUntil time.Time

	Revoked time.Time // when its revocation was first logged
	// Stolen is the date in the compromise notice that counts for claims, which was logged at TheftDeclared.
	Stolen, TheftDeclared time.Time
	Verdict
	// Continues has the fingerprints of the keys whose links to this one count, sorted. Anybody can make
	// up an earlier key, so a link means something only if the domain published that key.
	Continues []string
}

// Of returns the past of the key that the evidence is about.
func Of(e Evidence) (k Key) {
	if len(e.Sightings) > 0 {
		seen := e.byObserver()
		k.FirstSeen = e.firstSeen(seen)
		k.LastSeen = e.lastSeen(seen)
		k.Removed, k.Missed = e.removal(seen, k.LastSeen)
		k.Expires, k.Lapses = e.expiry(seen)
		k.cachedUntil = seen[e.Node].cachedUntil()
	}
	k.Revoked = e.Declared.revoked(e.Key)
	k.Continues = e.Declared.continues(e.Key)
	k.Verdict = e.Verdict
	theft := k.Theft("")
	k.Stolen, k.TheftDeclared = theft.Since, theft.LoggedAt
	return k
}

// FirstSeen returns only when a key was first seen, which is quicker than asking [Of] for its whole past.
func FirstSeen(e Evidence) time.Time { return e.firstSeen(e.byObserver()) }

// Reported returns the ends that apply to claims at a time. One observer is enough for those, because
// the others may still have the key in their caches. A dishonest observer achieves little by that: its
// word is void once this node or a quorum has seen the key at a later time.
func (k *Key) Reported(now time.Time) keyend.Ends {
	ends := keyend.Ends{Stolen: k.Stolen, Revoked: k.Revoked, Expired: passed(k.Lapses, now)}
	if !now.Before(k.cachedUntil) {
		ends.Withdrawn = k.Missed
	}
	return ends
}

// Unpublished returns when the key was removed or expired, as far as this node or a quorum has
// established that by a time, or else zero. It applies to all records other than claims.
func (k *Key) Unpublished(now time.Time) time.Time {
	return keyend.Earliest(k.Removed, passed(k.Expires, now))
}

// Witnessed returns until when a node that has never seen the key may take it to have been published,
// or zero if no quorum has seen it. If the key is not known to have ended, that is its last sighting.
func (k *Key) Witnessed(now time.Time) (until time.Time, ended bool) {
	end := keyend.Ends{
		Revoked: k.Revoked, Withdrawn: cmp.Or(k.Removed, k.Missed), Expired: passed(k.Expires, now),
	}.First()
	if k.LastSeen.IsZero() {
		return time.Time{}, !end.IsZero()
	}
	return cmp.Or(end, k.LastSeen), !end.IsZero()
}

// publishedUntil returns when a key was revoked, removed or expired. That is never if it may still be published,
// and zero if nobody has seen it. If no quorum has seen the key, as with one wrong resolver, it takes none to
// say that the key is gone.
func (k *Key) publishedUntil(now time.Time) time.Time {
	end := keyend.Earliest(k.Revoked, k.Unpublished(now))
	switch {
	case !k.LastSeen.IsZero():
		return cmp.Or(end, never)
	case !k.FirstSeen.IsZero():
		return cmp.Or(keyend.Earliest(end, k.Missed), never)
	}
	return time.Time{}
}

// passed returns a time unless it is in the future.
func passed(t, now time.Time) time.Time {
	if t.After(now) {
		return time.Time{}
	}
	return t
}

func latest(a, b time.Time) time.Time {
	if b.After(a) {
		return b
	}
	return a
}
