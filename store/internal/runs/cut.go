package runs

import (
	"slices"

	"mirnode/store/internal/indexkey"
)

// rowsInPage is about how many rows share a page, all of which is written to cut one of them.
const rowsInPage = 256

// Cut removes the entries with these keys, which must be ascending, from every run that has them. After
// an error, some of them may remain.
func (s *Set) Cut(write Write, keys []indexkey.Key) error {
	mostBlocks := s.SliceRows/rowsInPage + 1
	for len(keys) > 0 {
		err := s.change(write, func(c *Cursor, next *list) error {
			for written := 0; len(keys) > 0 && written < mostBlocks; {
				some := keys[:min(len(keys), mostBlocks, MaxExpected)]
				c.Expect(len(some), func(i int) indexkey.Key { return some[i] })
				for i := range c.heads {
					blocks, err := c.cut(&c.heads[i], &next.runs[i], some)
					if err != nil {
						return err
					}
					written += blocks
				}
				keys = keys[len(some):]
			}
			return nil
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// cut removes keys from one run, and returns the number of blocks that it has written.
func (c *Cursor) cut(h *head, listed *run, keys []indexkey.Key) (written int, _ error) {
	for len(keys) > 0 {
		if !h.covers(keys[0]) {
			keys = keys[1:]
			continue
		}
		if !c.enter(h, keys[0]) {
			c.damaged(errLostBlock)
		}
		b := &h.block
		within, _ := slices.BinarySearchFunc(keys, b.until, indexkey.Compare)
		rows := slices.DeleteFunc(b.entries(0), func(e indexkey.Entry) bool {
			_, found := slices.BinarySearchFunc(keys[:within], e.Key, indexkey.Compare)
			return found
		})
		if keys = keys[within:]; len(rows) == b.count {
			continue
		}
		listed.rows -= uint64(b.count - len(rows))
		key, value := encode(h.number, b.span, rows)
		// bbolt only joins pages that have shrunk after a deletion.
		if err := c.bucket.Delete(key); err != nil {
			return written, err
		}
		if err := c.bucket.Put(key, value); err != nil {
			return written, err
		}
		written++
	}
	return written, nil
}
