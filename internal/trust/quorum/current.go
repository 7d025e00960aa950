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

// Set replaces the electorate, which must not be nil.
func (c *Current) Set(e *Electorate) { c.electorate.Store(e) }
