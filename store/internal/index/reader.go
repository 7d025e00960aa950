package index

import (
	"slices"
	"sync"

	"mirnode/store/internal/indexkey"
	"mirnode/store/internal/runs"
	"mirnode/store/kv"
)

// Reader returns the entries with one index key after another, newest first, each once, from
// memory and disk. It allocates nothing once it has been used.
type Reader struct {
	memory   [2]memtableSource
	disk     diskSource
	sources  [3]source
	from     mergedSources
	indexKey uint64
}

// Open sets the view of the file to read.
func (r *Reader) Open(file *File, view kv.Tx) {
	r.disk.file = file.Path
	r.disk.cursor.Open(&file.sets[terms], view)
}

// Choose sets the memtables to read, the newest first, and the lock that guards them. Their entries of
// records after upTo are left out.
func (r *Reader) Choose(lock *sync.RWMutex, memtables [2]*Memtable, upTo uint64) {
	r.from.sources = r.sources[:0]
	for i, memtable := range memtables {
		if memtable != nil {
			r.memory[i].lock, r.memory[i].memtable, r.memory[i].upTo = lock, memtable, upTo
			r.from.sources = append(r.from.sources, &r.memory[i])
		}
	}
	r.from.sources = append(r.from.sources, &r.disk)
}

// Close drops all references to the files and the memtables.
func (r *Reader) Close() {
	for i := range r.memory {
		r.memory[i].lock, r.memory[i].memtable = nil, nil
	}
	r.disk.cursor.Close()
}

// Start goes to a key, or, with after, past it.
func (r *Reader) Start(from indexkey.Key, after bool) {
	r.indexKey = from.IndexKey
	for _, s := range r.from.sources {
		s.start(from, after)
	}
}

// Next returns the next entry with the index key, without those that are removed.
func (r *Reader) Next() (indexkey.Entry, bool) {
	for {
		e, found := r.from.next()
		if !found || e.IndexKey != r.indexKey {
			return indexkey.Entry{}, false
		}
		if e.Attribute != indexkey.Removed {
			return e, true
		}
	}
}

// NextOrRemoved is Next for callers that bound their work: it returns removed entries too.
func (r *Reader) NextOrRemoved() (indexkey.Entry, bool) { return r.from.next() }

// source is a place that has entries, in ascending order.
type source interface {
	// start goes to a key, or, with after, past it.
	start(from indexkey.Key, after bool)
	// peek returns the entry that next skips.
	peek() (indexkey.Entry, bool)
	next()
}

// mergedSources returns the entries of several sources in ascending order, each once. Of entries
// with the same key that of the first source counts: it is the newest, and has erasures that the
// others lack.
type mergedSources struct{ sources []source }

func (m *mergedSources) next() (best indexkey.Entry, found bool) {
	for _, s := range m.sources {
		if e, ok := s.peek(); ok && (!found || e.Less(best.Key)) {
			best, found = e, true
		}
	}
	for _, s := range m.sources {
		if e, ok := s.peek(); ok && e.Key == best.Key {
			s.next()
		}
	}
	return best, found
}

// chunk is how many entries a memtableSource takes under one hold of the lock. Most answers are
// small: with 64, a page of ten took a third longer.
const chunk = 16

// memtableSource reads a memtable some entries at a time, so that the committer need not wait for a
// whole scan. It leaves out records after upTo, which a view of log.db may lack that began before
// them.
type memtableSource struct {
	lock     *sync.RWMutex
	memtable *Memtable
	upTo     uint64
	have     []indexkey.Entry
	done     bool

	buffer [chunk]indexkey.Entry // backs have
}

func (s *memtableSource) start(from indexkey.Key, after bool) {
	s.done = false
	s.fill(from, after)
}

func (s *memtableSource) fill(from indexkey.Key, after bool) {
	s.lock.RLock()
	defer s.lock.RUnlock()
	for {
		s.have = s.memtable.next(from, after, s.buffer[:0])
		if s.done = len(s.have) < chunk; !s.done {
			from, after = s.have[chunk-1].Key, true
		}
		s.have = slices.DeleteFunc(s.have, func(e indexkey.Entry) bool { return e.At.Seq() > s.upTo })
		if len(s.have) > 0 || s.done {
			return
		}
	}
}

func (s *memtableSource) peek() (indexkey.Entry, bool) {
	if len(s.have) == 0 {
		return indexkey.Entry{}, false
	}
	return s.have[0], true
}

func (s *memtableSource) next() {
	last := s.have[0].Key
	s.have = s.have[1:]
	if len(s.have) == 0 && !s.done {
		s.fill(last, true)
	}
}

// diskSource reads index.db.
type diskSource struct {
	cursor runs.Cursor
	file   string
	at     indexkey.Entry
	valid  bool
}

func (s *diskSource) start(from indexkey.Key, after bool) {
	defer kv.Ascribe(s.file)
	seekWithin(&s.cursor, from)
	if s.at, s.valid = s.cursor.Next(); s.valid && after && s.at.Key == from {
		s.next()
	}
}

func (s *diskSource) peek() (indexkey.Entry, bool) { return s.at, s.valid }

func (s *diskSource) next() {
	defer kv.Ascribe(s.file)
	s.at, s.valid = s.cursor.Next()
}
