package timeline

import (
	"time"

	"mirnode/internal/reading/keyend"
	"mirnode/protocol"
)

// An expiry is not signed, and whoever buys a domain can publish an earlier owner's key with any date.
// It therefore takes effect no earlier than an observer first saw it. It is replaced when this node or
// a quorum sees the key with a later expiry, or without one.

// never stands in for a missing expiry, so that such a key compares as expiring last.
var never = time.Date(9999, time.January, 1, 0, 0, 0, 0, time.UTC)

func (s Sighting) expiry() time.Time { return keyend.Earliest(s.Expires, never) }

// expiry returns when the key expires according to this node or a quorum, and when it does for claims.
func (e *Evidence) expiry(seen map[string]sightings) (established, reported time.Time) {
	votes := make(map[string]time.Time)
	forClaims := make(map[string]time.Time)
	for observer, own := range seen {
		previous := never
		for _, s := range own {
			if s.Unlogged || s.expiry().Equal(previous) {
				continue
			}
			previous = s.expiry()
			expires := latest(s.expiry(), e.expirySeenAfter(seen, s.Last))
			if expires.Before(never) {
				votes[observer] = keyend.Earliest(votes[observer], latest(s.Last, expires))
				forClaims[observer] = keyend.Earliest(forClaims[observer], latest(s.Last, expires.Add(protocol.ClockSkew)))
			}
		}
	}
	return e.earliestEstablished(votes), e.earliestReported(forClaims)
}

// expirySeenAfter returns the latest expiry that this node or a quorum has seen after a time, or zero.
func (e *Evidence) expirySeenAfter(seen map[string]sightings, after time.Time) time.Time {
	votes := make(map[string]time.Time)
	for observer, own := range seen {
		for _, s := range own {
			if s.Last.After(after) && !s.ExpiryUnknown {
				votes[observer] = latest(votes[observer], s.expiry())
			}
		}
	}
	return e.latestEstablished(votes)
}
