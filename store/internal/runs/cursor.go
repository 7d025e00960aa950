package runs

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"

	"mirnode/store/internal/indexkey"
	"mirnode/store/kv"
)

// End returns a key that is greater than that of any entry.
func End() indexkey.Key { return indexkey.Key{IndexKey: ^uint64(0), At: indexkey.Last()} }

var errLostBlock = errors.New("a block is missing")

// Cursor reads the entries of a set in ascending order. If several runs have a key, the newest run
// counts. On a file, it allocates nothing once it has been used. It is for one goroutine at a time.
type Cursor struct {
	set *Set
	tx  kv.Tx

	// These are set when they are first needed.
	bucket kv.Bucket
	blocks kv.Cursor
	server server // nil for a file
	list   *list
	heads  []head

	until   indexkey.Key // where the caller stops
	limit   indexkey.Key // up to where the present blocks have all entries
	ahead   int          // how many blocks of a run the next round trip fetches
	entered func(run uint32, b *block)
	sought  [runBytes + indexkey.Bytes + 1]byte
}

// head is the position of a cursor in one run.
type head struct {
	run
	block   block
	inBlock bool
	next    int // the row after entry
	entry   indexkey.Entry
	valid   bool     // whether there is an entry
	fetched []stored // from a server, in ascending order
}

// Open prepares the cursor for reading a set in a transaction. It reads nothing yet.
func (c *Cursor) Open(set *Set, tx kv.Tx) {
	clear(c.heads)
	*c = Cursor{set: set, tx: tx, heads: c.heads[:0]}
}

// Close drops all references to the set and the transaction.
func (c *Cursor) Close() { c.Open(nil, nil) }

// Seek makes Next return the entries from one key on, and before another.
func (c *Cursor) Seek(from, until indexkey.Key) {
	c.prepare()
	for i := range c.heads {
		c.heads[i].inBlock, c.heads[i].valid = false, false
	}
	c.until, c.limit, c.ahead = until, from, 1
}

// Next returns the next entry, or false at the end.
func (c *Cursor) Next() (indexkey.Entry, bool) {
	for {
		var least *head
		for i := range c.heads {
			if h := &c.heads[i]; h.valid && (least == nil || !least.entry.Less(h.entry.Key)) {
				least = h
			}
		}
		if least != nil && least.entry.Less(c.limit) {
			e := least.entry
			for i := range c.heads {
				if h := &c.heads[i]; h.valid && h.entry.Key == e.Key {
					h.advance()
				}
			}
			return e, true
		}
		if !c.limit.Less(c.until) {
			return indexkey.Entry{}, false
		}
		for at := c.limit; !c.moveTo(at); {
			c.renewList()
		}
	}
}

func (h *head) advance() {
	if h.valid = h.next < h.block.count; h.valid {
		h.block.read(h.next, &h.entry)
		h.next++
	}
}

// moveTo goes to a key in every run that covers it. It returns false if a block is not there.
func (c *Cursor) moveTo(at indexkey.Key) bool {
	if c.server != nil {
		c.fetchAhead(at)
	}
	c.limit = c.until
	for i := range c.heads {
		h := &c.heads[i]
		end := h.from
		switch {
		case !at.Less(h.until):
			continue
		case at.Less(h.from):
		case h.inBlock && h.block.covers(at):
			end = h.block.until
		case c.enter(h, at):
			end, h.next = h.block.until, h.block.search(at)
			h.advance()
		default:
			return false
		}
		if end.Less(c.limit) {
			c.limit = end
		}
	}
	return true
}

// enter opens the block of a run that covers a key, and reports whether there is one.
func (c *Cursor) enter(h *head, at indexkey.Key) bool {
	var key, value []byte
	if sought := appendSought(c.sought[:0], h.number, at); c.server != nil {
		key, value = h.find(sought)
	} else {
		key, value = c.blocks.Seek(sought)
	}
	if len(key) < runBytes || binary.BigEndian.Uint32(key) != h.number {
		return false
	}
	if err := h.block.open(key, value); err != nil {
		c.damaged(err)
	}
	h.inBlock = h.block.covers(at)
	if h.inBlock && c.entered != nil {
		c.entered(h.number, &h.block)
	}
	return h.inBlock
}

// appendSought appends the least key that the block can have which covers a key in a run.
func appendSought(b []byte, run uint32, at indexkey.Key) []byte {
	return append(at.AppendTo(binary.BigEndian.AppendUint32(b, run)), 0)
}

// prepare finds the bucket and the runs. For a server, it saves a round trip by starting with the
// last list that this process has seen.
func (c *Cursor) prepare() {
	if c.list != nil {
		return
	}
	c.openBucket()
	l := c.set.known.Load()
	if l == nil || c.server == nil {
		l = c.readList()
	}
	c.use(l, l.runs)
}

func (c *Cursor) openBucket() {
	if c.bucket = c.tx.Bucket(c.set.Bucket); c.bucket == nil {
		c.damaged(errList)
	}
	if c.server, _ = c.bucket.(server); c.server == nil {
		c.blocks = c.bucket.Cursor()
	}
}

// use makes the cursor read these runs of a list.
func (c *Cursor) use(l *list, runs []run) {
	clear(c.heads)
	c.list, c.heads = l, c.heads[:0]
	for _, r := range runs {
		c.heads = append(c.heads, head{run: r})
	}
}

func (c *Cursor) readList() *list {
	var value []byte
	if c.server != nil {
		c.server.SeekMany([][]byte{listKey}, runBytes, 1, func(_ int, _, found []byte) { value = found })
	} else if key, found := c.blocks.Seek(listKey); bytes.Equal(key, listKey) {
		value = found
	}
	if known := c.set.known.Load(); known != nil && bytes.Equal(known.stored, value) {
		return known
	}
	l, err := parseList(value)
	if err != nil {
		c.damaged(err)
	}
	c.set.remember(l)
	return l
}

// renewList is called when a block is not where the list says. Either a merge has moved its rows, or
// it is lost.
func (c *Cursor) renewList() {
	l := c.readList()
	if l.version == c.list.version {
		c.damaged(errLostBlock)
	}
	c.use(l, l.runs)
}

func (c *Cursor) damaged(err error) { panic(fmt.Errorf("in the bucket %s, %w", c.set.Bucket, err)) }
