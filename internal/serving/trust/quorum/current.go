package quorum

import "sync/atomic"

// Current holds the electorate of a running node, which changes as peers come and go. It takes no
// lock, so the store's hooks may use it. It is safe for concurrent use.
type Current struct{ electorate atomic.Pointer[Electorate] }

// NewCurrent returns a Current that starts with an electorate.
func NewCurrent(e *Electorate) *Current {
	c := new(Current)
	c.Set(e)
	return c
}

// Get returns the electorate. Use one result for the whole of a count.
func (c *Current) Get() *Electorate { return c.electorate.Load() }

// Set replaces the electorate, which must not be nil, and reports whether it has changed. If not, Get
// goes on returning the same pointer. Calls must not overlap.
func (c *Current) Set(e *Electorate) (changed bool) {
	if before := c.Get(); before != nil && before.Equal(e) {
		return false
	}
	c.electorate.Store(e)
	return true
}
