package postgres

import (
	"bytes"
	"encoding/binary"
	"errors"

	"github.com/jackc/pgx/v5"

	"mirnode/store/kv"
)

// bucket is a kv.Bucket.
type bucket struct {
	tx      *tx
	path    string
	id      int64
	created bool              // by this transaction
	known   map[string][]byte // what it has read or written; nil: the key is not there
	unsent  []string          // keys of these
	upserts bool              // some of these may be there already
	held    map[string]bool   // keys that SeekMany has found in a transaction that writes
}

func (b *bucket) Bucket(name []byte) kv.Bucket { return b.tx.child(b.path, name) }
func (b *bucket) Cursor() kv.Cursor            { return &cursor{bucket: b} }

func (b *bucket) Get(key []byte) []byte {
	if b.tx.writable && b.tx.opening.key == "" {
		b.tx.opening = place{b.path, string(key)}
	}
	b.Expect([][]byte{key})
	return b.known[string(key)]
}

func (b *bucket) Expect(keys [][]byte) {
	var spans []*span
	for _, key := range keys {
		if _, known := b.known[string(key)]; !known {
			spans = append(spans, b.spanOf(key))
		}
	}
	if spans != nil {
		b.tx.read(spans)
	}
	for _, s := range spans {
		b.learn(s)
	}
}

// spanOf asks for one key, and learn takes the answer.
func (b *bucket) spanOf(key []byte) *span {
	return &span{bucket: b.id, from: key, until: after(key), most: 1}
}

func (b *bucket) learn(s *span) { set(&b.known, string(s.from), append(s.found, pair{})[0].value) }

func (b *bucket) Put(key, value []byte) error {
	b.upserts = true
	return b.Insert(key, value)
}

func (b *bucket) Insert(key, value []byte) error {
	if len(key) == 0 || bytes.HasPrefix(key, beyond) {
		return errors.New("the key is empty or too large")
	}
	if value == nil {
		value = []byte{}
	}
	return b.write(string(key), value)
}

func (b *bucket) Delete(key []byte) error {
	b.upserts = true // an Insert of the key may follow before the deletion is sent
	return b.write(string(key), nil)
}

func (b *bucket) write(key string, value []byte) error {
	if !b.tx.writable {
		return errors.New("a view cannot write")
	}
	set(&b.known, key, value)
	b.unsent = append(b.unsent, key)
	return nil
}

func (b *bucket) Sequence() uint64 {
	n, _ := binary.Uvarint(b.tx.bucket("").Get([]byte(b.path)))
	return n
}

func (b *bucket) SetSequence(n uint64) error {
	return b.tx.bucket("").Put([]byte(b.path), binary.AppendUvarint(nil, n))
}

// SeekMany finds, for each key, up to most keys that are not less and that share its first n bytes. It
// passes them to found in ascending order, with the index of the key that was sought. All come from one
// round trip, and never from an earlier one.
func (b *bucket) SeekMany(keys [][]byte, n, most int, found func(i int, key, value []byte)) {
	spans := make([]*span, len(keys))
	for i, key := range keys {
		spans[i] = &span{bucket: b.id, from: key, until: past(key[:n]), most: int32(most)}
	}
	b.tx.read(spans)
	for i, s := range spans {
		for _, p := range s.found {
			if b.tx.writable {
				set(&b.held, string(p.key), true)
			}
			found(i, p.key, p.value)
		}
	}
}

// A cursor's pages grow, since nobody says how far it will go.
const boundedPage, pageGrowth, maxPage = 64, 32, 1024

// cursor is a kv.Cursor.
type cursor struct {
	bucket *bucket
	page   span
	next   int // in page.found
}

func (c *cursor) load(from, until []byte, most int32) (key, value []byte) {
	if b := c.bucket; b.tx.writable || !bytes.Equal(from, c.page.from) || !bytes.Equal(until, c.page.until) {
		c.page = span{bucket: b.id, from: append([]byte{}, from...), until: until, most: most}
		if value := b.known[string(from)]; value != nil {
			c.page.most, c.page.found = 1, []pair{{c.page.from, value}}
		} else {
			b.tx.read([]*span{&c.page})
		}
	}
	c.next = 0
	return c.Next()
}

func (c *cursor) First() (key, value []byte)            { return c.load(nil, beyond, pageGrowth) }
func (c *cursor) Seek(key []byte) (found, value []byte) { return c.load(key, beyond, 1) }

func (c *cursor) SeekWithin(key []byte, n int) (found, value []byte) {
	return c.load(key, past(key[:n]), boundedPage)
}

func (c *cursor) Next() (key, value []byte) {
	switch p := &c.page; {
	case c.next < len(p.found):
		c.next++
		return p.found[c.next-1].key, p.found[c.next-1].value
	case c.next > 0 && c.next == int(p.most):
		return c.load(after(p.found[c.next-1].key), p.until, min(p.most*pageGrowth, maxPage))
	}
	return nil, nil
}

func (c *cursor) Last() (key, value []byte) {
	c.page, c.next = span{}, 0
	c.bucket.tx.ask(func(batch *pgx.Batch) {
		batch.Queue("SELECT k, v FROM keys WHERE b = $1 ORDER BY k DESC LIMIT 1", c.bucket.id).Query(func(rows pgx.Rows) error {
			_, err := pgx.ForEachRow(rows, []any{&key, &value}, func() error { return nil })
			return err
		})
	})
	return key, value
}
