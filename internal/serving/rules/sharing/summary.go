package sharing

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"mirnode/protocol"
	"mirnode/store"
)

const (
	day = 24 * time.Hour

	// maxTypeBytes bounds the types of one statement with their counts, each of which takes at most
	// countBytes.
	maxTypeBytes = maxAnswerBytes / 2
	countBytes   = 24
)

// These are the only counts and the only spans in a summary. They are the thresholds of the tiers.
var (
	eventBands = []uint64{200, 50, 10, 1}
	dayBands   = []int{90, 30, 14}
)

// round removes what another shop must not learn. Exact times would lead to the public claims, and
// so to the subject. Exact counts and days usually do too, which is why a summary has neither.
func (c *shopCounts) round(summary bool) {
	if !summary {
		c.dropRareTypes()
		c.changeTimes(startOfDay)
		return
	}
	c.Summary = true
	c.Days = roundDown(int(c.LastSeen.Sub(c.FirstSeen)/day), dayBands)
	c.changeTimes(startOfYear)
	c.Excluded = band(c.Excluded)
	for _, typ := range slices.Collect(maps.Keys(c.Events)) {
		if !protocol.IsCoreType(typ) {
			c.countAsOther(typ)
		}
	}
	for typ, events := range c.Events {
		c.Events[typ] = band(events)
	}
}

// dropRareTypes adds up the rarest types that find no room in a statement.
func (c *shopCounts) dropRareTypes() {
	commonestFirst := func(a, b string) int { return cmp.Or(cmp.Compare(c.Events[b], c.Events[a]), cmp.Compare(a, b)) }
	size := 0
	for _, typ := range slices.SortedFunc(maps.Keys(c.Events), commonestFirst) {
		if size += len(typ) + countBytes; size > maxTypeBytes {
			c.countAsOther(typ)
		}
	}
}

func (c *shopCounts) countAsOther(typ string) {
	events := c.Events[typ]
	delete(c.Events, typ)
	c.Events[store.Other] += events
}

func band(events uint64) uint64 { return roundDown(events, eventBands) }

// roundDown returns the largest band that a number reaches, or 0. The bands are in descending order.
func roundDown[N int | uint64](number N, bands []N) N {
	for _, least := range bands {
		if number >= least {
			return least
		}
	}
	return 0
}

// hasPossibleSpan reports whether Days is absent, or belongs to a summary whose years have room for it.
func (c *shopCounts) hasPossibleSpan() bool {
	if c.Days == 0 {
		return true
	}
	room := c.LastSeen.AddDate(1, 0, 0).Sub(c.FirstSeen)
	return c.Summary && len(c.Events) > 0 && c.Days > 0 && c.Days < int(room/day)
}

// changeTimes applies a function that leaves the zero time as it is.
func (c *shopCounts) changeTimes(change func(time.Time) time.Time) {
	for _, t := range []*time.Time{&c.FirstSeen, &c.LastSeen, &c.FirstLogged, &c.LastLogged} {
		*t = change(t.UTC())
	}
}

func startOfDay(t time.Time) time.Time { return t.Truncate(day) }

func startOfYear(t time.Time) time.Time {
	return time.Date(t.Year(), time.January, 1, 0, 0, 0, 0, time.UTC)
}

// latestDay returns the last day on which something can have happened that a summary dates to a year.
func latestDay(year, now time.Time) time.Time {
	if year.IsZero() {
		return year
	}
	if last := startOfYear(year.UTC()).AddDate(1, 0, -1); last.Before(now) {
		return last
	}
	return startOfDay(now.UTC())
}
