package timeline

import (
	"slices"
	"time"

	"mirnode/internal/reading/keyend"
)

// This file finds the periods in which a domain published any of several keys.

// period lasts from an observer's first sight of a key until it logged the key as gone, or else until never.
type period struct{ from, to time.Time }

// periods are those of one observer. They are sorted, and do not overlap.
type periods []period

// periods returns when each observer had any of some keys on record as published.
func (d *Domain) periods(keys ...string) map[string]periods {
	found := map[string]periods{}
	for _, key := range keys {
		for observer, own := range d.key(key).seen {
			for _, s := range own {
				if !s.Unlogged && !s.First.IsZero() {
					found[observer] = append(found[observer], period{s.First, own.goneAfter(s)})
				}
			}
		}
	}
	for observer, own := range found {
		found[observer] = merged(own)
	}
	return found
}

// goneAfter returns when the observer next logged a key as gone after one of its sightings, or never.
func (own sightings) goneAfter(s Sighting) time.Time {
	gone := never
	for _, end := range own {
		if !end.Unlogged && !end.Last.Before(s.Last) {
			gone = keyend.Earliest(gone, end.Gone)
		}
	}
	return gone
}

func merged(all []period) (joined periods) {
	slices.SortFunc(all, func(a, b period) int { return a.from.Compare(b.from) })
	for _, p := range all {
		if last := len(joined) - 1; last >= 0 && !p.from.After(joined[last].to) {
			joined[last].to = latest(joined[last].to, p.to)
		} else {
			joined = append(joined, p)
		}
	}
	return joined
}

// include reports whether a time lies within one of the periods.
func (own periods) include(at time.Time) bool {
	return slices.ContainsFunc(own, func(p period) bool { return !at.Before(p.from) && at.Before(p.to) })
}

// longGap returns when the first gap of more than maxAbsence began, or the zero time.
func (own periods) longGap(now time.Time) time.Time {
	for i, p := range own {
		back := now
		if i+1 < len(own) {
			back = own[i+1].from
		}
		if back.Sub(p.to) > maxAbsence {
			return p.to
		}
	}
	return time.Time{}
}

// countBack returns the time that lies a duration before an end, without counting the gaps between the periods.
func (own periods) countBack(end time.Time, length time.Duration) time.Time {
	start := end.Add(-length)
	for i := len(own) - 1; i > 0; i-- {
		if back := own[i].from; back.After(start) && back.Before(end) {
			start = start.Add(-back.Sub(own[i-1].to))
		}
	}
	return start
}

// returnedSoon reports whether this node or a quorum had some keys on record again within maxAbsence of a gap's start.
func (d *Domain) returnedSoon(seen map[string]periods, gap time.Time) bool {
	isReturn := func(p period) bool { return p.from.After(gap) && p.from.Sub(gap) <= maxAbsence }
	var observers []string
	for observer, own := range seen {
		if slices.ContainsFunc(own, isReturn) {
			observers = append(observers, observer)
		}
	}
	return d.voters().established(observers)
}

// sawAfter reports whether an observer saw any of some keys after a time. A node that has closed logs no key as
// gone, so its last period does not show that.
func (d *Domain) sawAfter(observer string, keys []string, at time.Time) bool {
	return slices.ContainsFunc(keys, func(key string) bool {
		return slices.ContainsFunc(d.key(key).seen[observer], func(s Sighting) bool { return s.Last.After(at) })
	})
}
