package partial

import (
	"math"
	"sync"
	"time"

	"github.com/hashicorp/golang-lru/v2/simplelru"

	"mirnode/internal/base/recent"
)

// recordOverhead is about what an answer or a claim takes in memory besides its texts, in bytes.
const recordOverhead = 512

// cache has the verified answers that were used last, up to a number of bytes. It is safe for
// concurrent use.
type cache struct {
	limit int

	mu      sync.Mutex
	answers recent.Unlocked[string, cached] // owned by mu
	bytes   int                             // owned by mu
}

type cached struct {
	page    *Page
	bytes   int
	expires time.Time
}

func newCache(limit int) *cache {
	c := &cache{limit: limit}
	// The bytes bound it. It fails only for a size below 1.
	c.answers, _ = simplelru.NewLRU(math.MaxInt, func(_ string, gone cached) { c.bytes -= gone.bytes })
	return c
}

// get returns an answer that has not expired, or nil. The caller must not change it.
func (c *cache) get(key string, now time.Time) *Page {
	c.mu.Lock()
	defer c.mu.Unlock()
	if one, ok := c.answers.Get(key); ok && now.Before(one.expires) {
		return one.page
	}
	c.answers.Remove(key)
	return nil
}

func (c *cache) put(key string, page *Page, expires time.Time) {
	size := recordOverhead + len(key)
	for i := range page.Records {
		size += recordOverhead + len(page.Records[i].Raw)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.answers.Remove(key)
	if size > c.limit {
		return
	}
	c.answers.Add(key, cached{page, size, expires})
	for c.bytes += size; c.bytes > c.limit; {
		c.answers.RemoveOldest()
	}
}
