// Package misses decides when DNS replies without an SOA have lasted long enough to end a key or a token.
//
// A working resolver gives such a reply when one of a domain's name servers is lame, so a single one says
// nothing. But a parked domain may never give another. The replies about a name therefore count once a day
// has passed since the first, and twenty look-ups over several hours have missed its records. Time alone
// would not do, because the node may have been switched off. Nor would a number alone, because anybody can
// cause look-ups while the resolver has one bad reply in its cache.
package misses

import (
	"encoding/json"
	"maps"
	"slices"
	"sync"
	"time"

	"mirnode/internal/serving/view"
)

const (
	// space names the streaks in the store's state. Its keys are DNS names.
	space = "dns-misses"

	minDuration = 24 * time.Hour
	minMisses   = 20
	// spacing is the least time between two misses that count, so twenty take over three hours.
	spacing = 10 * time.Minute
	// maxNames bounds the streaks. Forgetting one only delays the end of its records.
	maxNames = 10_000
)

// streak describes the misses since a name's records were last seen. Its JSON is a stored format.
type streak struct {
	First  time.Time `json:"first"`
	Last   time.Time `json:"last"` // of those that count
	Misses int       `json:"misses"`
}

// Counter counts the misses of DNS names. It is safe for concurrent use.
type Counter struct {
	now     func() time.Time
	unsaved *view.Pending[string]

	mu      sync.Mutex
	streaks map[string]streak
}

// New returns an empty counter. Call [Counter.Part] before [Counter.Excuse].
func New(now func() time.Time) *Counter {
	return &Counter{now: now, streaks: make(map[string]streak)}
}

// Part keeps the counts in a store, and passes the leader's counts on to its followers.
func (c *Counter) Part(store view.Store) view.Part {
	tables := view.NewTables(store)
	c.unsaved = tables.Add(view.Table{Space: space, Load: c.load, Encode: c.encode})
	follow := func(_, name string, value []byte) { c.load(name, value) }
	return view.Part{Tables: tables, Follows: view.InSpace(space), Follow: view.EachValue(follow)}
}

// Excuse counts a reply without an SOA about a name whose records the node has seen. It reports whether
// that reply is still no answer.
func (c *Counter) Excuse(name string) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	now := c.now()
	s, hasBegun := c.streaks[name]
	if !hasBegun {
		c.makeRoom()
	}
	if !hasBegun || now.Before(s.First) { // a clock that was far ahead must not keep the records for years
		s.First = now
	}
	if s.Misses < minMisses && now.Sub(s.Last).Abs() >= spacing {
		s.Last = now
		s.Misses++
	}
	if s != c.streaks[name] {
		c.streaks[name] = s
		c.unsaved.Add(name)
	}
	return s.Misses < minMisses || now.Sub(s.First) < minDuration
}

// Found resets the count of a name, because its records have been seen.
func (c *Counter) Found(name string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if _, ok := c.streaks[name]; ok {
		c.forget(name)
	}
}

// makeRoom forgets the streak that has rested longest, if there are too many. The caller holds mu.
func (c *Counter) makeRoom() {
	if len(c.streaks) >= maxNames {
		byLast := func(a, b string) int { return c.streaks[a].Last.Compare(c.streaks[b].Last) }
		c.forget(slices.MinFunc(slices.Collect(maps.Keys(c.streaks)), byLast))
	}
}

func (c *Counter) forget(name string) {
	delete(c.streaks, name)
	c.unsaved.Add(name)
}

// load takes a saved streak. An empty or unreadable value resets the count.
func (c *Counter) load(name string, value []byte) {
	c.mu.Lock()
	defer c.mu.Unlock()
	var s streak
	if json.Unmarshal(value, &s) != nil {
		delete(c.streaks, name)
		return
	}
	c.streaks[name] = s
}

func (c *Counter) encode(name string) ([]byte, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if s, ok := c.streaks[name]; ok {
		return json.Marshal(s)
	}
	return nil, nil
}
