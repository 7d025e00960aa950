// Package dnswait helps to wait for a new record, which a resolver's cache, its filter or a wildcard
// can hide.
package dnswait

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"
)

// ErrBlocked matches the error of a look-up that a resolver has refused by its own policy (RFC 8914).
// Waiting does not help then.
var ErrBlocked = errors.New("the resolver blocks the name")

// ErrBare matches the error for a known record that is missing from a reply with neither an SOA nor
// authority. Such replies count only once they have lasted, so the record must be looked up again.
var ErrBare = errors.New("DNS replied with nothing and without an SOA, so one of the domain's name servers may be lame")

// ErrNoResolver matches the error of a look-up for which this machine has no sound resolver. It says
// nothing about the name.
var ErrNoResolver = errors.New("no DNS resolver works")

// Advice returns a clause about an answer that lacked a record. ttl is the answer's remaining lifetime,
// or zero if that is not known. For an empty answer, it comes from the zone's SOA record (RFC 2308).
func Advice(ttl time.Duration) string {
	if ttl <= time.Minute {
		return "the node should see the record within a minute of its publication"
	}
	return fmt.Sprintf("the node's resolver remembers its last answer, so it may not see the record for another "+
		"%.0f minutes", math.Ceil(ttl.Minutes()))
}

// UnusedSibling returns a name beside the given one that nobody publishes. If both have the same
// records, those come from a wildcard (RFC 4592).
func UnusedSibling(name string) string {
	_, parent, _ := strings.Cut(name, ".")
	return "_mir-unused." + parent
}

// SameRecords reports whether two answers have the same values, in any order.
func SameRecords(a, b []string) bool {
	return slices.Equal(slices.Sorted(slices.Values(a)), slices.Sorted(slices.Values(b)))
}
