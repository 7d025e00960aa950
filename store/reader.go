package store

import (
	"context"
	"errors"
	"runtime/debug"
	"slices"
	"sync"

	"mirnode/store/kv"
)

// maxIdleReaders bounds the views that are kept open. More readers than processors are seldom in
// use at once, since none of them waits.
const maxIdleReaders = 16

// maxKeptEntries bounds the memory for entries, of 40 bytes each, that a reader keeps for the next
// look-up. Few artifacts have more.
const maxKeptEntries = 4096

// reader is a view of the index and, at least as new, one of log.db, with the memory that look-ups
// need. It is used again and again, so that most look-ups open no transaction and allocate almost
// nothing: see readers. What it has of a record is good until the next one is loaded.
type reader struct {
	store     *Store
	memtables [2]*memtable
	upTo      uint64 // see memtableSource

	file      *indexFile // that the view is of
	writes    uint64     // readers.writes before the view was opened
	index, db kv.Tx      // of index.db and log.db; nil: not open
	records   *recordCursor
	names     [2]kv.Cursor // of the buckets of hashes; nil until needed
	indexKeys indexReader
	faults    bool // the earlier value of debug.SetPanicOnFault

	record, other logRecord // the record, and what amends it
	prefix        [8]byte   // of the hash that is looked up
	sequences     []uint64  // see candidates
	facts         assertionFacts
	state         AssertionState
	revocation    RevocationState
	successor     [32]byte
	found         []indexEntry
	shares        map[uint64]int // see share
}

// read returns a reader that sees everything that was appended before. Usually it opens no file.
// The caller must defer end, and must neither wait nor call the store meanwhile: a write may have
// to wait for the reader.
//
// The memtables are chosen before the index is viewed: what is flushed from them meanwhile is in
// that view. log.db is viewed last: it has every record that the index has, and those of the
// memtables up to the sequence that was last before.
func (s *Store) read(ctx context.Context) (*reader, error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	now := s.indexed()
	upTo := s.counts.lastSeq.Load() // the view of log.db has at least these; memtables go on growing
	if err := now.file.healthy(); err != nil {
		return nil, err
	}
	r := s.readers.take(s)
	if r.index != nil && r.file != now.file { // the index was rebuilt since
		r.close()
	}
	if r.index == nil {
		r.file = now.file
		if err := r.open(); err != nil {
			r.close()
			return nil, err
		}
	}
	r.memtables, r.upTo = now.memtables(), upTo
	r.indexKeys.choose(r)
	r.faults = debug.SetPanicOnFault(true)
	return r, nil
}

// view reads log.db, unless the caller has gone.
func (s *Store) view(ctx context.Context, read func(tx kv.Tx) error) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	return s.db.view(read)
}

// open opens the views.
func (r *reader) open() error {
	s := r.store
	return r.file.noted(r.file.begin(func(index kv.Tx) error {
		r.index = index
		r.indexKeys.disk = diskSource{cursor: index.Bucket(indexKeysBucket).Cursor(), file: r.file.path}
		return s.db.noted(s.db.begin(func(db kv.Tx) error {
			r.db, r.records = db, s.db.records(db)
			return nil
		}))
	}))
}

// end, deferred, returns the reader, and makes errors of panics and faults as kv.Guard does.
func (r *reader) end(err *error) {
	reason, s, file := recover(), r.store, r.file
	debug.SetPanicOnFault(r.faults)
	if outage, ok := reason.(kv.Outage); ok {
		*err = outage.Err
	} else if reason != nil {
		r.close()
		*err = kv.Damage(s.db.path, reason)
	}
	if *err != nil {
		if _, corrupt := errors.AsType[*CorruptError](*err); corrupt {
			r.close()
			*err = file.noted(s.db.noted(*err))
			return
		}
	}
	s.readers.give(r)
}

// close ends the views, and drops all references to the files and the memtables.
func (r *reader) close() {
	s := r.store
	s.db.End(r.db)
	if r.file != nil {
		r.file.End(r.index)
	}
	*r = reader{store: s, indexKeys: r.indexKeys, found: r.found[:0], sequences: r.sequences[:0], shares: r.shares}
	r.indexKeys.close()
}

// cursor returns the cursor of a bucket of hashes.
func (r *reader) cursor(by naming) kv.Cursor {
	if r.names[by] == nil {
		r.names[by] = r.index.Bucket(by.bucket()).Cursor()
	}
	return r.names[by]
}

// at reads a record. Its document stays in the file's pages.
func (r *reader) at(seq uint64, into *logRecord) error {
	return r.records.read(into, seq, false)
}

// candidates returns the records that may have the hash, those in memory first.
func (r *reader) candidates(l *lookup) []uint64 {
	found := r.sequences[:0]
	r.store.state.RLock()
	for _, memtable := range r.memtables {
		if memtable == nil {
			continue
		}
		if seq, known := memtable.sequence(l); known && seq <= r.upTo {
			found = append(found, seq)
		}
	}
	r.store.state.RUnlock()
	defer kv.Ascribe(r.file.path)
	if !r.store.ids.excludes(l) {
		copy(r.prefix[:], l.hash[:])
		found = appendCandidates(found, r.cursor(l.by), r.prefix[:])
	}
	r.sequences = found
	return found
}

// readers keeps views of the two files open between look-ups, since opening them takes longer than
// most look-ups. After each write of a file, before its caller returns, all kept views are closed.
// So none of them shows less than was there when a look-up began, and none keeps pages from being
// used again.
type readers struct {
	mu     sync.Mutex
	idle   [maxIdleReaders]*reader
	count  int // of idle
	writes uint64
	paused int // number of writes under way during which no view may stay open: see pause
	closed bool

	spare sync.Pool // of *reader whose views are closed
}

// take returns a reader. Its views are open if one was kept.
func (p *readers) take(s *Store) *reader {
	p.mu.Lock()
	if p.count > 0 {
		p.count--
		r := p.idle[p.count]
		p.idle[p.count] = nil
		p.mu.Unlock()
		return r
	}
	writes := p.writes
	p.mu.Unlock()
	r, _ := p.spare.Get().(*reader)
	if r == nil {
		r = &reader{store: s, shares: make(map[uint64]int)}
	}
	r.writes = writes
	return r
}

// give takes a reader back.
func (p *readers) give(r *reader) {
	if cap(r.found) > maxKeptEntries {
		r.found, r.shares = nil, make(map[uint64]int)
	}
	p.mu.Lock()
	keep := r.writes == p.writes && p.paused == 0 && !p.closed && p.count < maxIdleReaders
	if keep {
		p.idle[p.count] = r
		p.count++
	}
	p.mu.Unlock()
	if !keep {
		r.close()
		p.spare.Put(r)
	}
}

// renew closes all readers that are kept. Those in use are closed when they come back.
func (p *readers) renew() {
	p.mu.Lock()
	p.writes++
	idle := p.idle
	p.idle, p.count = [maxIdleReaders]*reader{}, 0
	p.mu.Unlock()
	for _, r := range idle {
		if r != nil {
			r.close()
			p.spare.Put(r)
		}
	}
}

// pause keeps all views closed but those in use, until resume: bbolt waits for all of them before
// it maps a file again that has outgrown its map.
func (p *readers) pause() {
	p.mu.Lock()
	p.paused++
	p.mu.Unlock()
	p.renew()
}

func (p *readers) resume() {
	p.mu.Lock()
	p.paused--
	p.mu.Unlock()
}

// end closes all readers, and keeps none from then on.
func (p *readers) end() {
	p.mu.Lock()
	p.closed = true
	p.mu.Unlock()
	p.renew()
}

// indexReader returns the entries with one index key after another, newest first, each once, from
// memory and disk. It allocates nothing once it has been used.
type indexReader struct {
	memory   [2]memtableSource
	disk     diskSource
	sources  [3]source
	from     mergedSources
	indexKey uint64
}

// newIndexReader returns a reader of the index besides r.indexKeys.
func (r *reader) newIndexReader() *indexReader {
	defer kv.Ascribe(r.file.path) // log.db is being read too
	t := &indexReader{disk: diskSource{cursor: r.index.Bucket(indexKeysBucket).Cursor(), file: r.file.path}}
	t.choose(r)
	return t
}

// choose sets the memtables and the view of the index to read.
func (r *indexReader) choose(view *reader) {
	r.from.sources = r.sources[:0]
	for i, memtable := range view.memtables {
		if memtable != nil {
			r.memory[i].store, r.memory[i].memtable, r.memory[i].upTo = view.store, memtable, view.upTo
			r.from.sources = append(r.from.sources, &r.memory[i])
		}
	}
	r.from.sources = append(r.from.sources, &r.disk)
}

// close drops all references to the files and the memtables.
func (r *indexReader) close() {
	for i := range r.memory {
		r.memory[i].store, r.memory[i].memtable = nil, nil
	}
	r.disk.cursor = nil
}

// start goes to a key, or, with after, past it.
func (r *indexReader) start(from key, after bool) {
	r.indexKey = from.indexKey
	for _, s := range r.from.sources {
		s.start(from, after)
	}
}

// next returns the next entry with the index key, without those that are removed.
func (r *indexReader) next() (indexEntry, bool) {
	for {
		e, found := r.from.next()
		if !found || e.indexKey != r.indexKey {
			return indexEntry{}, false
		}
		if e.attribute != removed {
			return e, true
		}
	}
}

// source is a place that has entries, in ascending order.
type source interface {
	// start goes to a key, or, with after, past it.
	start(from key, after bool)
	// peek returns the entry that next skips.
	peek() (indexEntry, bool)
	next()
}

// mergedSources returns the entries of several sources in ascending order, each once. Of entries
// with the same key that of the first source counts: it is the newest, and has erasures that the
// others lack.
type mergedSources struct{ sources []source }

func (m *mergedSources) next() (best indexEntry, found bool) {
	for _, s := range m.sources {
		if e, ok := s.peek(); ok && (!found || compareKeys(e.key, best.key) < 0) {
			best, found = e, true
		}
	}
	for _, s := range m.sources {
		if e, ok := s.peek(); ok && e.key == best.key {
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
	store    *Store
	memtable *memtable
	upTo     uint64
	have     []indexEntry
	done     bool

	buffer [chunk]indexEntry // backs have
}

func (s *memtableSource) start(from key, after bool) {
	s.done = false
	s.fill(from, after)
}

func (s *memtableSource) fill(from key, after bool) {
	s.store.state.RLock()
	defer s.store.state.RUnlock()
	for {
		s.have = s.memtable.next(from, after, s.buffer[:0])
		if s.done = len(s.have) < chunk; !s.done {
			from, after = s.have[chunk-1].key, true
		}
		s.have = slices.DeleteFunc(s.have, func(e indexEntry) bool { return e.at.seq() > s.upTo })
		if len(s.have) > 0 || s.done {
			return
		}
	}
}

func (s *memtableSource) peek() (indexEntry, bool) {
	if len(s.have) == 0 {
		return indexEntry{}, false
	}
	return s.have[0], true
}

func (s *memtableSource) next() {
	last := s.have[0].key
	s.have = s.have[1:]
	if len(s.have) == 0 && !s.done {
		s.fill(last, true)
	}
}

// diskSource reads index.db.
type diskSource struct {
	cursor   kv.Cursor
	file     string
	indexKey uint64
	at       indexEntry
	valid    bool
	name     [keyBytes]byte // of the key that it starts at
}

func (s *diskSource) start(from key, after bool) {
	defer kv.Ascribe(s.file)
	s.indexKey = from.indexKey
	s.read(kv.SeekWithin(s.cursor, from.appendTo(s.name[:0]), 8))
	if s.valid && after && s.at.key == from {
		s.next()
	}
}

func (s *diskSource) read(k, v []byte) {
	if s.valid = len(k) == keyBytes; !s.valid {
		return
	}
	s.at = indexEntry{key: parseKey(k)}
	s.valid = s.at.indexKey == s.indexKey
	if len(v) == 8 {
		s.at.attribute = beUint64(v)
	}
}

func (s *diskSource) peek() (indexEntry, bool) { return s.at, s.valid }

func (s *diskSource) next() {
	defer kv.Ascribe(s.file)
	s.read(s.cursor.Next())
}
