// Package rendered keeps pages and pictures, so that each is rendered and compressed only once.
//
// A [Key] is a digest of all the values from which something is rendered. Callers find those values anew
// for every request. Nothing in the cache can therefore be stale, and nothing is ever invalidated.
package rendered

import (
	"math"
	"sync"

	"github.com/hashicorp/golang-lru/v2/simplelru"
	"golang.org/x/sync/singleflight"

	"mirnode/internal/base/recent"
)

const (
	// MaxBytes bounds the memory of a [Cache].
	MaxBytes = 32 << 20
	// maxBodyBytes keeps one huge page from displacing hundreds of ordinary ones.
	maxBodyBytes = 1 << 20
	// entryBytes is more than an entry takes besides its slices.
	entryBytes = 512
)

// Body is a rendered answer. Requests share it, so it must not be changed.
type Body struct {
	Plain   []byte
	Gzipped []byte // nil if the format is compressed already
	Tag     string // the entity tag
}

// Size returns the memory that the body takes in a cache, in bytes.
func (b *Body) Size() int { return cap(b.Plain) + cap(b.Gzipped) + entryBytes }

// Cache holds the most recently used bodies. It is safe for concurrent use.
type Cache struct {
	rendering singleflight.Group

	mu     sync.Mutex
	bodies recent.Unlocked[Key, *Body] // owned by mu
	bytes  int                         // owned by mu
}

// NewCache returns an empty cache.
func NewCache() *Cache {
	bodies, _ := simplelru.NewLRU[Key, *Body](math.MaxInt, nil) // it fails only for a size below 1
	return &Cache{bodies: bodies}
}

// Find returns the body of a key, or nil.
func (c *Cache) Find(key Key) *Body {
	c.mu.Lock()
	defer c.mu.Unlock()
	body, _ := c.bodies.Get(key)
	return body
}

// Render returns the body of a key, and calls render if the cache lacks it. Simultaneous callers share one
// call. Its error is returned to all of them, and is not kept.
func (c *Cache) Render(key Key, render func() (*Body, error)) (*Body, error) {
	result, err, _ := c.rendering.Do(string(key[:]), func() (any, error) {
		if body := c.Find(key); body != nil {
			return body, nil
		}
		body, err := render()
		if err == nil && body.Size() <= maxBodyBytes {
			c.add(key, body)
		}
		return body, err
	})
	return result.(*Body), err
}

func (c *Cache) add(key Key, body *Body) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.bodies.Add(key, body)
	c.bytes += body.Size()
	for c.bytes > MaxBytes {
		_, oldest, _ := c.bodies.RemoveOldest()
		c.bytes -= oldest.Size()
	}
}
