package runs

import (
	"bytes"
	"slices"

	"mirnode/store/internal/indexkey"
)

// server is a bucket on a database server, where a cursor asks for all runs in one round trip.
type server interface {
	// SeekMany finds, for each key, up to most keys that are not less and that share its first n bytes.
	// It passes them to found in ascending order, with the index of the key that was sought.
	SeekMany(keys [][]byte, n, most int, found func(i int, key, value []byte))
}

const (
	// A scan fetches more blocks with each round trip, since nobody says how far it will go.
	aheadGrowth, maxAhead = 4, 256
	// MaxExpected is how many keys a caller should pass to Expect at once. Each fetches a block of every run.
	MaxExpected = 1_024
)

// stored is a block as the server has it.
type stored struct{ key, value []byte }

// find is a seek among the blocks that were fetched.
func (h *head) find(sought []byte) (key, value []byte) {
	i, _ := slices.BinarySearchFunc(h.fetched, sought, func(s stored, k []byte) int { return bytes.Compare(s.key, k) })
	if i == len(h.fetched) {
		return nil, nil
	}
	return h.fetched[i].key, h.fetched[i].value
}

// hasFetched reports whether the block that covers a key has been fetched.
func (c *Cursor) hasFetched(h *head, at indexkey.Key) bool {
	var b block
	return b.open(h.find(appendSought(c.sought[:0], h.number, at))) == nil && b.covers(at)
}

// fetchAhead fetches blocks from a key on, for the runs that need one.
func (c *Cursor) fetchAhead(at indexkey.Key) {
	var heads []*head
	var sought [][]byte
	for i := range c.heads {
		h := &c.heads[i]
		if h.covers(at) && (!h.inBlock || !h.block.covers(at)) && !c.hasFetched(h, at) {
			heads, sought = append(heads, h), append(sought, appendSought(nil, h.number, at))
		}
	}
	if heads != nil {
		c.fetch(heads, sought, c.ahead)
		c.ahead = min(c.ahead*aheadGrowth, maxAhead)
	}
}

// Expect is a hint that the cursor will seek n keys, so that one round trip can fetch their blocks.
func (c *Cursor) Expect(n int, key func(i int) indexkey.Key) {
	if c.prepare(); c.server == nil {
		return
	}
	keys := make([]indexkey.Key, n)
	for i := range keys {
		keys[i] = key(i)
	}
	slices.SortFunc(keys, indexkey.Compare)
	var heads []*head
	var sought [][]byte
	for i := range c.heads {
		for _, at := range keys {
			if h := &c.heads[i]; h.covers(at) {
				heads, sought = append(heads, h), append(sought, appendSought(nil, h.number, at))
			}
		}
	}
	if heads != nil {
		c.fetch(heads, sought, 1)
	}
}

// fetch replaces what has been fetched for the heads. sought has a key for each of them.
func (c *Cursor) fetch(heads []*head, sought [][]byte, most int) {
	for _, h := range heads {
		h.fetched = nil
	}
	c.server.SeekMany(sought, runBytes, most, func(i int, key, value []byte) {
		heads[i].fetched = append(heads[i].fetched, stored{key, value})
	})
}
