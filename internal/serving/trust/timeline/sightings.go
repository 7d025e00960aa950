package timeline

import (
	"cmp"
	"slices"
	"time"

	"mirnode/internal/reading/keyend"
)

// sameSight is how far apart observers may have seen the same change and still confirm each other.
const sameSight = time.Hour

// Sighting is what one observer found when it looked for a key.
type Sighting struct {
	Observer    string
	First, Last time.Time // when it saw the key; zero if the sighting does not say
	Gone        time.Time // when it found the key gone, or zero
	Expires     time.Time // as it was published at Last; zero for none

	// Unlogged marks a look-up of this node that no log has. The next fields are only for those.
	Unlogged bool
	// ExpiryUnknown means that the channel which could have an expiry did not answer.
	ExpiryUnknown bool
	CachedUntil   time.Time // when the node will look again
}

// sightings are those of one observer, oldest first.
type sightings []Sighting

// byObserver sorts the sightings that count.
func (e *Evidence) byObserver() map[string]sightings {
	seen := make(map[string]sightings)
	for _, s := range e.Sightings {
		if s.Observer == e.Node || e.Observers.Has(s.Observer) {
			seen[s.Observer] = append(seen[s.Observer], s)
		}
	}
	for _, own := range seen {
		slices.SortFunc(own, func(a, b Sighting) int {
			return cmp.Or(a.Last.Compare(b.Last), a.expiry().Compare(b.expiry()))
		})
	}
	return seen
}

// established reports whether some observers include this node or a quorum.
func (e *Evidence) established(observers []string) bool {
	return slices.Contains(observers, e.Node) || e.Observers.Reached(observers)
}

// earliestEstablished returns the earliest time that this node's vote, or a quorum of votes, supports.
func (e *Evidence) earliestEstablished(votes map[string]time.Time) time.Time {
	return keyend.Earliest(votes[e.Node], e.Observers.Earliest(votes))
}

// earliestConfirmed returns the earliest vote that this node or a quorum has confirmed within sameSight, or zero.
func (e *Evidence) earliestConfirmed(votes map[string]time.Time) time.Time {
	established := e.earliestEstablished(votes)
	first := established
	for _, at := range votes {
		if at.Before(established) && established.Sub(at) <= sameSight {
			first = keyend.Earliest(first, at)
		}
	}
	return first
}

// earliestReported returns the earliest vote of any one observer. An inherited one needs confirmation even for that.
func (e *Evidence) earliestReported(votes map[string]time.Time) time.Time {
	first := e.earliestConfirmed(votes)
	for observer, at := range votes {
		if e.Observers.Chosen(observer) {
			first = keyend.Earliest(first, at)
		}
	}
	return first
}

// latestEstablished returns the latest time that this node's vote, or a quorum of votes, supports.
func (e *Evidence) latestEstablished(votes map[string]time.Time) time.Time {
	return latest(votes[e.Node], e.Observers.Latest(votes))
}

// firstSeen returns the earliest time at which an observer saw the key. If a quorum has seen the key,
// one other observer cannot make it look much older than they say.
func (e *Evidence) firstSeen(seen map[string]sightings) time.Time {
	first := make(map[string]time.Time)
	addFirstSights(first, seen)
	if confirmed := e.earliestConfirmed(first); !confirmed.IsZero() {
		return confirmed
	}
	return e.earliestReported(first)
}

// addFirstSights moves each observer's time back to its first sight of a key.
func addFirstSights(first map[string]time.Time, seen map[string]sightings) {
	for observer, own := range seen {
		for _, s := range own {
			if !s.First.IsZero() {
				first[observer] = keyend.Earliest(first[observer], s.First)
			}
		}
	}
}

func (e *Evidence) lastSeen(seen map[string]sightings) time.Time {
	last := make(map[string]time.Time)
	for observer, own := range seen {
		last[observer] = own[len(own)-1].Last
	}
	return e.latestEstablished(last)
}

// removal returns when this node or a quorum found the key gone, and when any observer did. Another
// node's report is void if it precedes lastSeen, whereas this node believes its own eyes.
func (e *Evidence) removal(seen map[string]sightings, lastSeen time.Time) (established, reported time.Time) {
	votes := make(map[string]time.Time)
	for observer, own := range seen {
		gone := own.loggedGone()
		if !gone.IsZero() && (observer == e.Node || !gone.Before(lastSeen)) {
			votes[observer] = gone
		}
	}
	// A logged time is the same at every node, so an unlogged one only stands in for it.
	var unlogged time.Time
	for _, s := range seen[e.Node] {
		if s.Unlogged && s.Gone.After(lastSeen) {
			unlogged = keyend.Earliest(unlogged, s.Gone)
		}
	}
	return cmp.Or(e.earliestEstablished(votes), unlogged), cmp.Or(e.earliestReported(votes), unlogged)
}

// loggedGone returns when the observer logged that the key is gone, unless it has seen the key since.
func (own sightings) loggedGone() (gone time.Time) {
	for _, s := range own {
		if !s.Unlogged && !s.Gone.IsZero() && !slices.ContainsFunc(own, s.contradictedBy) {
			gone = keyend.Earliest(gone, s.Gone)
		}
	}
	return gone
}

// contradictedBy reports whether another sighting by the same observer has found a missed key again.
func (s Sighting) contradictedBy(other Sighting) bool {
	if other.Unlogged {
		return !other.Last.Before(s.Gone)
	}
	return other.Last.After(s.Last)
}

// cachedUntil returns until when the observer relies on a look-up that has found the key, or zero.
func (own sightings) cachedUntil() (until time.Time) {
	if own.loggedGone().IsZero() {
		for _, s := range own {
			until = latest(until, s.CachedUntil)
		}
	}
	return until
}
