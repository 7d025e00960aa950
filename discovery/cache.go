package discovery

import (
	"sync/atomic"
	"time"

	lru "github.com/hashicorp/golang-lru/v2"

	"mirnode/internal/base/recent"
	"mirnode/protocol"
)

// entry is a cached report with an index by fingerprint. It is immutable.
type entry struct {
	report  *Report
	expires time.Time
	keys    map[string]protocol.FoundKey // by fingerprint; Cached is set
	// agesFrom is when the look-up began, or when it ended if a channel gave no answer. After a
	// time-out, the entry would otherwise be too old at once, and each caller would wait again.
	agesFrom time.Time
	// inDocument has the keys that were read in the document earlier, and have not been removed from it.
	inDocument []protocol.FoundKey
}

func newEntry(r *Report, finished time.Time) *entry {
	e := &entry{report: r, expires: r.ExpiresAt, keys: make(map[string]protocol.FoundKey, len(r.Keys))}
	e.agesFrom = r.FetchedAt
	if r.unreachable() {
		e.agesFrom = finished
	}
	for _, k := range r.Keys {
		found := protocol.FoundKey{Domain: r.Domain, Key: k, Cached: true, Warnings: warnings(r, k)}
		for _, channel := range k.Channels {
			c := r.WellKnown
			if channel == protocol.DNS {
				c = r.DNS
				found.DNSSEC = c.DNSSEC
			}
			if c.FetchedAt.After(found.FetchedAt) {
				found.FetchedAt = c.FetchedAt
			}
		}
		e.keys[k.Fingerprint] = found
	}
	return e
}

// fresh reports whether the entry has not expired.
func (e *entry) fresh(now time.Time) bool { return now.Before(e.expires) }

// final reports whether a fingerprint that is not in the entry is known to be missing without
// another fetch: the entry was fetched at or after since, or is younger than young.
func (e *entry) final(since, now time.Time, young time.Duration) bool {
	return !e.report.FetchedAt.Before(since) || now.Sub(e.agesFrom) < young
}

// cache stores domains with keys separately from those without, so that many look-ups of made-up
// domains do not evict real ones. It is safe for concurrent use, except that put and remove for one
// domain must not overlap.
type cache struct {
	positive, negative recent.Cache[string, *entry]
	keys               atomic.Int64 // in positive
}

func newCache(domains int) (*cache, error) {
	c := new(cache)
	var err error
	c.positive, err = lru.NewWithEvict(domains, func(_ string, e *entry) { c.keys.Add(-int64(len(e.keys))) })
	if err != nil {
		return nil, err
	}
	c.negative, err = lru.New[string, *entry](domains)
	return c, err
}

// get returns the domain's entry, fresh or not, or nil.
func (c *cache) get(domain string) *entry {
	if e, ok := c.positive.Get(domain); ok {
		return e
	}
	e, _ := c.negative.Get(domain)
	return e
}

func (c *cache) put(domain string, e *entry) {
	if len(e.keys) == 0 {
		c.positive.Remove(domain)
		c.negative.Add(domain, e)
		return
	}
	c.negative.Remove(domain)
	c.positive.Remove(domain) // Add would replace it without calling the evict hook
	c.keys.Add(int64(len(e.keys)))
	c.positive.Add(domain, e)
	for c.keys.Load() > maxCachedKeys && c.positive.Len() > 1 {
		c.positive.RemoveOldest()
	}
}

func (c *cache) remove(domain string) {
	c.positive.Remove(domain)
	c.negative.Remove(domain)
}
