package store

import (
	"context"
	"errors"
	"runtime/debug"
	"sync"

	"mirnode/store/internal/dbfile"
	"mirnode/store/internal/envelope"
	"mirnode/store/internal/index"
	"mirnode/store/internal/indexkey"
	"mirnode/store/internal/logdb"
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
	memtables [2]*index.Memtable
	upTo      uint64 // the last record that the view of log.db is sure to have

	file      *index.File // that the view is of
	writes    uint64      // readers.writes before the view was opened
	index, db kv.Tx       // of index.db and log.db; nil: not open
	records   *logdb.Cursor
	names     index.View
	indexKeys index.Reader
	faults    bool // the earlier value of debug.SetPanicOnFault

	record, other envelope.Decoded // the record, and what amends it
	sequences     []uint64         // see candidates
	facts         envelope.AssertionFacts
	state         AssertionState
	revocations   []RevocationState
	successor     [32]byte
	found         []indexkey.Entry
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
	if err := now.File.Healthy(); err != nil {
		return nil, err
	}
	r := s.readers.take(s)
	if r.index != nil && r.file != now.File { // the index was rebuilt since
		r.close()
	}
	if r.index == nil {
		r.file = now.File
		if err := r.open(); err != nil {
			r.close()
			return nil, err
		}
	}
	r.memtables, r.upTo = now.Memtables(), upTo
	r.indexKeys.Choose(&s.state.RWMutex, r.memtables, upTo)
	r.faults = debug.SetPanicOnFault(true)
	return r, nil
}

// view reads log.db, unless the caller has gone.
func (s *Store) view(ctx context.Context, read func(tx kv.Tx) error) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	return s.db.Read(read)
}

// open opens the views.
func (r *reader) open() error {
	s := r.store
	return r.file.Noted(r.file.Hold(func(view kv.Tx) error {
		r.index = view
		r.names.Open(r.file, view)
		r.indexKeys.Open(r.file, view)
		return s.db.Noted(s.db.Hold(func(db kv.Tx) error {
			r.db, r.records = db, s.db.Records(db)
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
		*err = kv.Damage(s.db.Path, reason)
	}
	if *err != nil {
		if _, corrupt := errors.AsType[*CorruptError](*err); corrupt {
			r.close()
			*err = file.Noted(s.db.Noted(*err))
			return
		}
	}
	if rebuilding := file.Healthy(); rebuilding != nil { // the look-up may have read an emptied index
		*err = rebuilding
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
	*r = reader{
		store: s, names: r.names, indexKeys: r.indexKeys, found: r.found[:0], sequences: r.sequences[:0],
		shares: r.shares,
	}
	r.names.Close()
	r.indexKeys.Close()
}

// at reads a record. Its document stays in the file's pages.
func (r *reader) at(seq uint64, into *envelope.Decoded) error {
	return r.records.Read(into, seq, false)
}

// candidates returns the records that may have the hash, those in memory first.
func (r *reader) candidates(l *index.Lookup) []uint64 {
	found := r.sequences[:0]
	r.store.state.RLock()
	for _, memtable := range r.memtables {
		if memtable == nil {
			continue
		}
		if seq, known := memtable.Sequence(l); known && seq <= r.upTo {
			found = append(found, seq)
		}
	}
	r.store.state.RUnlock()
	if !r.store.ids.Excludes(l) {
		found = r.names.AppendCandidates(found, l)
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
	paused int // number of writes under way during which no view may stay open: see Pause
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

// Renew closes all readers that are kept. Those in use are closed when they come back.
func (p *readers) Renew() {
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

// Pause keeps all views closed but those in use, until Resume: bbolt waits for all of them before
// it maps a file again that has outgrown its map.
func (p *readers) Pause() {
	p.mu.Lock()
	p.paused++
	p.mu.Unlock()
	p.Renew()
}

// Resume ends a Pause.
func (p *readers) Resume() {
	p.mu.Lock()
	p.paused--
	p.mu.Unlock()
}

// end closes all readers, and keeps none from then on.
func (p *readers) end() {
	p.mu.Lock()
	p.closed = true
	p.mu.Unlock()
	p.Renew()
}

// newIndexReader returns a reader of the index besides r.indexKeys.
func (r *reader) newIndexReader() *index.Reader {
	t := new(index.Reader)
	t.Open(r.file, r.index)
	t.Choose(&r.store.state.RWMutex, r.memtables, r.upTo)
	return t
}

// indexed returns the current index. Its memtables go on changing.
func (s *Store) indexed() index.Index {
	s.state.RLock()
	defer s.state.RUnlock()
	return s.state.Index
}

// index returns the index file that is in use.
func (s *Store) index() *index.File { return s.indexed().File }

// expect fetches the records that are about to be read with few round trips.
func (r *reader) expect(seqs []uint64) {
	keys := make([][]byte, len(seqs))
	for i, seq := range seqs {
		keys[i] = dbfile.Number(seq)
	}
	if len(keys) > 1 {
		kv.Expect(r.db.Bucket(logdb.RecordsBucket), keys...)
	}
}
