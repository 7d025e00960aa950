package partner

import (
	"slices"
	"sort"
	"time"
)

// units are the precisions that a time can have, the coarsest first.
var units = [...]time.Duration{time.Minute, time.Second, time.Millisecond, time.Microsecond, time.Nanosecond}

// stamp is the time of an event, which a program may have cut or rounded to its unit.
type stamp struct {
	at   time.Time
	unit time.Duration
}

// stampOf gives a time the largest unit that divides it. Cutting all times to seconds would merge real
// events. One order in sixty happens on the minute, so that unit also needs the caller's evidence.
func stampOf(at time.Time, mayBeMinute bool) stamp {
	if mayBeMinute && isWholeMinute(at) {
		return stamp{at, time.Minute}
	}
	unit := time.Second
	for time.Duration(at.Nanosecond())%unit != 0 {
		unit /= 1000
	}
	return stamp{at, unit}
}

func isWholeMinute(at time.Time) bool { return at.Nanosecond() == 0 && at.Unix()%60 == 0 }

// A fit returns the range of the times that may be the same as a given one, if unit is the coarser of their
// two units. The range includes from, but not until.
type fit func(at time.Time, unit time.Duration) (from, until time.Time)

// equal fits only the same instant.
func equal(at time.Time, _ time.Duration) (from, until time.Time) { return at, at.Add(1) }

// cut fits if one time is the other, cut to the coarser unit.
func cut(at time.Time, unit time.Duration) (from, until time.Time) {
	from = at.Truncate(unit)
	return from, from.Add(unit)
}

// near fits if the times differ by less than the coarser unit, so that one may have been rounded.
func near(at time.Time, unit time.Duration) (from, until time.Time) {
	return at.Add(1 - unit), at.Add(unit)
}

// timeline finds the things whose times fit a given one. Those of one unit are neighbours in the order of
// time, so a search takes one bisection for each unit, however many things share a minute.
type timeline[T interface{ when() stamp }] [len(units)][]T

// add adds a thing that is not earlier than those before it.
func (l *timeline[T]) add(thing T) {
	i := slices.Index(units[:], thing.when().unit)
	l[i] = append(l[i], thing)
}

// fitting returns the things that fit a time, for each unit in the order of their times.
func (l *timeline[T]) fitting(s stamp, fits fit) (found timeline[T]) {
	for i, things := range l {
		if len(things) == 0 {
			continue
		}
		from, until := fits(s.at, max(s.unit, units[i]))
		firstAt := func(at time.Time) int {
			return sort.Search(len(things), func(j int) bool { return !things[j].when().at.Before(at) })
		}
		found[i] = things[firstAt(from):firstAt(until)]
	}
	return found
}

// has reports whether any thing fits a time.
func (l *timeline[T]) has(s stamp, fits fit) bool {
	found := l.fitting(s, fits)
	return slices.ContainsFunc(found[:], func(things []T) bool { return len(things) > 0 })
}

func (s stamp) when() stamp { return s }
