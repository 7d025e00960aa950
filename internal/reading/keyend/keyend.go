// Package keyend says whether a key could sign at a given time. Nodes, commands and the checker of
// proofs ask [Ends.At] about claims, assertions, heads, receipts and links, and differ only in what they
// have heard. api/pages/js/mir/keyend.js does the same in JavaScript, and docs/spec/keys.md shows
// the results.
//
// The time must come from a log that the key's holder does not sign. Ask about the present for anything
// else, such as a log's head or a customer's link, because its signer has chosen its date.
package keyend

import (
	"time"

	"mirnode/protocol"
)

// Cause says why a key could not sign. It is "" if the key could.
type Cause string

// The ways in which a key ends, the gravest first.
const (
	Stolen    Cause = "stolen"
	Revoked   Cause = "revoked"
	Withdrawn Cause = "withdrawn"
	Expired   Cause = "expired"
)

// Ends has the first moment at which each cause applies to a key. A zero time means that it does not.
type Ends struct {
	Stolen    time.Time // from the compromise notice that counts
	Revoked   time.Time
	Withdrawn time.Time // when its domain stopped publishing it
	Expired   time.Time
}

// Published returns all that a domain's own listing says about the end of a key.
func Published(key protocol.DomainKey) Ends { return Ends{Expired: key.Expires} }

// LongExpired reports whether a key expired more than 30 days before a time. Nodes stop confirming such a key,
// so that a domain can keep its earlier keys published at no cost to them.
func LongExpired(key protocol.DomainKey, now time.Time) bool {
	return !key.Expires.IsZero() && now.Sub(key.Expires) > 30*24*time.Hour
}

// At returns the gravest reason why the key could not sign what was logged at a time, or "". If that time
// is zero, it is not known, and every end applies.
func (e Ends) At(logged time.Time) Cause {
	applies := func(end time.Time) bool { return !end.IsZero() && (logged.IsZero() || !logged.Before(end)) }
	switch {
	case applies(e.Stolen):
		return Stolen
	case applies(e.Revoked):
		return Revoked
	case applies(e.Withdrawn):
		return Withdrawn
	case applies(e.Expired):
		return Expired
	}
	return ""
}

// First returns the first moment at which the key could not sign, or the zero time.
func (e Ends) First() time.Time {
	return Earliest(Earliest(e.Stolen, e.Revoked), Earliest(e.Withdrawn, e.Expired))
}

// Disowned reports whether the key is revoked or stolen, so that its domain must not publish it again.
func (e Ends) Disowned() bool { return !e.Revoked.IsZero() || !e.Stolen.IsZero() }

// JustAfter returns the end for a record that leaves the entries of its own millisecond alone, because
// a log may have accepted those first. The zero time stays zero.
func JustAfter(logged time.Time) time.Time {
	if logged.IsZero() {
		return logged
	}
	return logged.Add(time.Nanosecond)
}

// Earliest returns the earlier of two times, where the zero time means "never".
func Earliest(a, b time.Time) time.Time {
	if a.IsZero() || (!b.IsZero() && b.Before(a)) {
		return b
	}
	return a
}
