package timeline

import (
	"slices"
	"time"

	"mirnode/internal/reading/keyend"
	"mirnode/protocol"
)

// An owner undoes a false report by removing its signer's line, which is that key with its successors. A
// domain that closes loses the same line, and its reports must stay. This file tells the two apart: an owner
// keeps other keys.

// settledAfter is how long a report must have had effect in order to outlast its signer's line.
const settledAfter = 30 * 24 * time.Hour

// outlasts reports whether a report stays in force although its signer's line has ended at a time. reported
// includes the successors.
func (d *Domain) outlasts(r report, line, reported []string, end time.Time) bool {
	if end.IsZero() {
		return false
	}
	starts := map[string]time.Time{}
	for observer, own := range d.periods(line...) {
		starts[observer] = own.countBack(end, settledAfter)
	}
	start := d.voters().latestEstablished(starts)
	wasPublished := func(key string) bool { return d.keyAsOf(key, end).publishedUntil(d.e.Now).After(start) }
	if !d.reportedBy(r, start) || slices.ContainsFunc(reported, wasPublished) {
		return false
	}
	others := d.keptBeside(line, end)
	return !d.remain(others, end) && !d.remain(others, d.lineEnd(line)) // the line may have returned in between
}

// lineEnd returns when the last key of a line ended. It is never while one is published, and zero if neither
// this node nor a quorum has seen any.
func (d *Domain) lineEnd(line []string) (end time.Time) {
	for _, fingerprint := range line {
		if key := d.key(fingerprint); !key.LastSeen.IsZero() {
			end = latest(end, key.publishedUntil(d.e.Now))
		}
	}
	return end
}

// reportedBy reports whether the signer or a predecessor had reported the key by a time. A correction thus
// keeps the age of the report that it corrects, and a closure does not bring the wrong date back.
func (d *Domain) reportedBy(r report, at time.Time) bool {
	signers := d.predecessors.from(r.signer)
	return slices.ContainsFunc(d.e.Declared[r.key], func(n Declaration) bool {
		return n.Kind == protocol.KindKeyCompromise && !n.Logged.After(at) && slices.Contains(signers, n.Other)
	})
}

// keyAsOf returns a key's timeline without any return after a time.
func (d *Domain) keyAsOf(fingerprint string, at time.Time) *Key {
	e := d.voters()
	e.Key, e.Declared = fingerprint, d.e.Declared
	for _, own := range d.key(fingerprint).seen {
		for _, s := range own {
			if !s.Unlogged && !s.First.After(at) {
				e.Sightings = append(e.Sightings, s)
			}
		}
	}
	return new(Of(*e))
}

// keptBeside returns the other keys that were published beside a line before its end, with their successors.
func (d *Domain) keptBeside(line []string, end time.Time) []string {
	isOwn := func(key string) bool { return slices.Contains(line, key) }
	var beside []string
	for _, key := range d.observedKeys() {
		together := func(own string) bool { return d.seenTogether(own, key, end) }
		if !isOwn(key) && slices.ContainsFunc(line, together) {
			beside = append(beside, key)
		}
	}
	return slices.DeleteFunc(d.successors.from(beside...), isOwn)
}

// seenTogether reports whether this node or a quorum saw another key while it still saw a line's own. A buyer's
// key that replaces the seller's between two look-ups was not seen together with it.
func (d *Domain) seenTogether(own, other string, end time.Time) bool {
	var observers []string
	for observer, ours := range d.key(own).seen {
		for _, a := range ours {
			overlaps := func(b Sighting) bool {
				return !b.Unlogged && !precedes(a.Last, b.First) && !precedes(b.Last, a.First)
			}
			if !a.Unlogged && !a.First.After(end) && slices.ContainsFunc(d.key(other).seen[observer], overlaps) {
				observers = append(observers, observer)
			}
		}
	}
	return d.voters().established(observers)
}

// remain reports whether any of some keys was still found maxAbsence after a line's end, or may yet be.
func (d *Domain) remain(keys []string, end time.Time) bool {
	if end.Equal(never) {
		return false
	}
	deadline := end.Add(maxAbsence)
	if !d.e.Now.After(deadline) {
		return slices.ContainsFunc(keys, d.isPublished)
	}
	keys = slices.DeleteFunc(slices.Clone(keys), func(fingerprint string) bool {
		key := d.key(fingerprint)
		return keyend.Ends{Revoked: key.Revoked, Expired: key.Expires}.At(deadline) != ""
	})
	var observers []string
	for observer, own := range d.periods(keys...) {
		if own.include(deadline) {
			observers = append(observers, observer)
		}
	}
	// Observers look about once a day, and never log a key as gone if its domain has stopped answering.
	awaited := d.e.Now.Sub(end) <= settledAfter && slices.ContainsFunc(keys, d.isPublished)
	found := func(key string) bool { return !d.key(key).LastSeen.Before(deadline) }
	return d.voters().established(observers) && (awaited || slices.ContainsFunc(keys, found))
}
