package runs

import (
	"errors"
	"slices"
	"sync"

	"mirnode/store/internal/dbfile"
	"mirnode/store/internal/indexkey"
	"mirnode/store/kv"
)

// buffers has the memory for the entries of a step, which would otherwise be most of a merge's garbage.
var buffers = sync.Pool{New: func() any { return new([]indexkey.Entry) }}

// LargeMergeIsNext reports whether the next call of Merge begins a merge beyond the lowest level.
func (s *Set) LargeMergeIsNext() bool {
	p, due := s.known.Load().nextMerge(s.Unit)
	return due && !p.begun && level(p.rows, s.Unit) > 0
}

// Merge does one transaction's worth of merging, and returns false if no merge is due. Other changes
// may come between two calls.
func (s *Set) Merge(write Write) (merged bool, err error) {
	if _, due := s.known.Load().nextMerge(s.Unit); !due {
		return false, nil
	}
	err = s.change(write, func(c *Cursor, next *list) error {
		p, due := next.nextMerge(s.Unit)
		if !due {
			return dbfile.ErrNothingToDo
		}
		if !p.begun {
			result := run{number: next.unusedNumber()}
			for i := p.first; i < p.end; i++ {
				next.runs[i].into = result.number
			}
			next.runs = slices.Insert(next.runs, p.end, result)
		}
		if err := s.moveSlice(c, next.runs[p.first:p.end], &next.runs[p.end]); err != nil {
			return err
		}
		next.runs = slices.DeleteFunc(next.runs, func(r run) bool { return !r.from.Less(r.until) })
		return nil
	})
	if errors.Is(err, dbfile.ErrNothingToDo) {
		return false, nil
	}
	return err == nil, err
}

// source is a block that a merge has read.
type source struct {
	run uint32
	block
}

// moveSlice moves the next range of keys from the sources to the result.
func (s *Set) moveSlice(c *Cursor, sources []run, result *run) error {
	var read []source
	c.use(c.list, sources)
	c.entered = func(run uint32, b *block) { read = append(read, source{run, *b}) }
	c.Seek(result.until, End())
	c.ahead = maxAhead

	buffer := buffers.Get().(*[]indexkey.Entry)
	defer buffers.Put(buffer)
	total := uint64(0)
	for _, r := range sources {
		total += r.rows
	}
	entries := slices.Grow((*buffer)[:0], int(min(total, uint64(s.SliceRows)+1)))
	for len(entries) <= s.SliceRows { // one more, to see where the slice ends
		e, found := c.Next()
		if !found {
			break
		}
		entries = append(entries, e)
	}
	*buffer = entries

	rows, until := s.slice(entries)
	for i := range read {
		if err := read[i].dropBefore(c.bucket, until); err != nil {
			return err
		}
	}
	for i := range sources {
		sources[i].from = until
	}
	return result.extend(c.bucket, rows, until)
}

// dropBefore removes the part of the block that lies before a key.
func (s *source) dropBefore(bucket kv.Bucket, key indexkey.Key) error {
	switch {
	case !s.from.Less(key):
		return nil
	case !key.Less(s.until):
		return bucket.Delete(blockKey(s.run, s.until))
	}
	return bucket.Put(encode(s.run, span{key, s.until}, s.entries(s.search(key))))
}
