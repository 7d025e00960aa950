package store

import (
	"cmp"
	"context"
	"slices"
	"sync"

	"mirnode/iscc"
)

// nearCode is a record that a search found.
type nearCode struct {
	indexedCode
	distance, turn int    // distance is that of its nearest code
	byWhole        bool   // see NearCode
	hits           uint64 // has a bit for each of its codes that is similar
	shelf          *shelf
}

// codeSearch collects the records on one shelf that have a code similar to an asked one. It keeps
// one entry for a record, however many of its codes are similar.
type codeSearch struct {
	*shelf
	lock  *sync.RWMutex
	found map[uint32]*nearCode // by position in shelf.records
}

func (x *codeIndex) search(of *shelf) codeSearch {
	return codeSearch{of, &x.RWMutex, map[uint32]*nearCode{}}
}

// ask searches for each code. It holds the lock for one code at a time, because a long search would
// otherwise make all others wait as soon as one of them has a new record to add.
func (c codeSearch) ask(ctx context.Context, wholeOnly bool, codes ...iscc.Code) error {
	for _, code := range codes {
		if err := ctx.Err(); err != nil {
			return err
		}
		if code.Blank() {
			continue
		}
		c.lock.RLock()
		c.index.Search(code.Body[0], func(number int) {
			other, owner := c.code(number)
			record := c.records.At(int(owner))
			if !code.Similar(other) || wholeOnly && record.further {
				return
			}
			near, distance := c.found[owner], code.Distance(other)
			if near == nil {
				near = &nearCode{indexedCode: record, distance: distance, shelf: c.shelf}
				c.found[owner] = near
			}
			near.distance, near.byWhole = min(near.distance, distance), near.byWhole || wholeOnly
			near.hits |= 1 << (uint32(number) - near.first)
		})
		c.lock.RUnlock()
	}
	return nil
}

func (c codeSearch) appendFound(found []nearCode) []nearCode {
	for _, near := range c.found {
		found = append(found, *near)
	}
	return found
}

// takeTurns puts the first of each group before the second of any.
func takeTurns(found []nearCode, group func(*nearCode) uint32) {
	turns := map[uint32]int{}
	for i := range found {
		found[i].turn = turns[group(&found[i])]
		turns[group(&found[i])]++
	}
	slices.SortStableFunc(found, func(a, b nearCode) int { return cmp.Compare(a.turn, b.turn) })
}

// searchCodes finds all records that have a code similar to one of the query. Homes take turns, and
// so do their issuers, each with its nearest first.
func (s *Store) searchCodes(ctx context.Context, q *iscc.Query) ([]nearCode, error) {
	if err := s.catchUpCodes(ctx); err != nil {
		return nil, err
	}
	files, frames := s.codes.search(&s.codes.files), s.codes.search(&s.codes.frames)
	err := cmp.Or(files.ask(ctx, false, q.Views...), frames.ask(ctx, false, slices.Concat(q.Views, q.Frames)...))
	if err == nil && q.Whole.Bits > 0 {
		err = files.ask(ctx, true, q.Whole)
	}
	if s.stopping() { // Close may have emptied the index, and finding nothing would be a wrong answer
		err = ErrClosed
	}
	if err != nil {
		return nil, err
	}
	found := frames.appendFound(files.appendFound(nil))
	slices.SortFunc(found, func(a, b nearCode) int { return cmp.Or(a.distance-b.distance, cmp.Compare(b.seq, a.seq)) })
	takeTurns(found, func(c *nearCode) uint32 { return c.issuer })
	takeTurns(found, func(c *nearCode) uint32 { return c.home })
	return found, nil
}
