package keyhistory

import (
	"slices"
	"time"

	"mirnode/discovery"
	"mirnode/internal/trust/quorum"
	"mirnode/protocol"
)

// An expiry is not signed, and whoever buys a domain can publish an earlier owner's key with any date.
// It therefore takes effect no earlier than an observer first saw it. As with a withdrawal, one observer is
// enough, until this node or a quorum sees the key with a later expiry, or without one.

// never stands in for a missing expiry, so that such a key compares as expiring last.
var never = time.Date(9999, time.January, 1, 0, 0, 0, 0, time.UTC)

// sight records when a key was seen in its domain, and the expiry that it was published with then.
type sight struct{ at, expires time.Time }

func sightOf(at time.Time, key protocol.DomainKey) sight {
	return sight{at, earliest(key.Expires, never)}
}

// expiries returns the first sight of each expiry, with the date that later sights have left of it.
// The argument has the sights by observer.
func (h *History) expiries(sights map[string][]sight, observers *quorum.Electorate) (found []sight) {
	for _, own := range sights {
		slices.SortFunc(own, func(a, b sight) int { return a.at.Compare(b.at) })
		for i, s := range own {
			if s.expires.Equal(never) || (i > 0 && s.expires.Equal(own[i-1].expires)) {
				continue
			}
			later := latestExpiries(sights, s.at)
			s.expires = latest(s.expires, latest(later[h.options.Node], observers.Latest(later)))
			found = append(found, s)
		}
	}
	return found
}

// latestExpiries returns the latest expiry that each observer has seen after a time.
func latestExpiries(sights map[string][]sight, after time.Time) map[string]time.Time {
	expiries := make(map[string]time.Time)
	for observer, own := range sights {
		for _, s := range own {
			if s.at.After(after) {
				expiries[observer] = latest(expiries[observer], s.expires)
			}
		}
	}
	return expiries
}

// expiredAt returns when a key's expiry took effect, or zero if it has not yet. The grace is added to the
// published date.
func (k *knownKey) expiredAt(l look, fingerprint string, now time.Time, grace time.Duration) (end time.Time) {
	for _, s := range k.observed.expiries {
		// Only the well-known document can have an expiry.
		if key, found := l.key(fingerprint); found && l.at.After(s.at) &&
			l.report.WellKnown.Status != discovery.StatusUnreachable {
			s.expires = latest(s.expires, sightOf(l.at, key).expires)
		}
		end = earliest(end, latest(s.at, s.expires.Add(grace)))
	}
	if end.After(now) {
		return time.Time{}
	}
	return end
}
