package store

import (
	"encoding/binary"
	"encoding/json"
	"fmt"
	"time"

	"mirnode/protocol"
	"mirnode/store/internal/backlog"
	"mirnode/store/internal/changes"
	"mirnode/store/internal/envelope"
	"mirnode/store/internal/index"
	"mirnode/store/internal/indexkey"
	"mirnode/store/internal/logdb"
	"mirnode/store/kv"
	"mirnode/translog"
)

// transaction is one commit while it is made. Its functions that return (refused, failed error)
// follow the rule of request.work.
type transaction struct {
	// Set by write, before any request is handled.
	store     *Store
	index     *index.File
	memtables [2]*index.Memtable // active and flushing (or nil) as they were before the index was read
	tx        kv.Tx
	records   kv.Bucket
	ingested  int64 // the time of new entries; later if entries are recovered

	stamp   []byte  // see SharedOptions
	changed bool    // it is worth a commit; set by whatever writes
	key     [8]byte // see numberKey

	note changes.Note // see writeNote

	// Records, filled by put and takeEffect.
	seq     uint64                 // the newest record
	fresh   [2]map[[32]byte]uint64 // by naming: sequences of the records that were appended
	learned []protocol.Record      // issuer records among them
	// amending has the index keys of amendments among them; true: a revocation is there.
	amending map[uint64]bool

	// For apply: what changes in memory after the commit. Whatever appends, erases or mends fills it.
	effects                 []effect
	recount                 []uint64 // index keys of subjects whose owner or signers may have changed
	erased, statements      uint64
	quarantined, tombstones int // changes of these numbers

	// Logs. change and OpenMirror fill the first two, appendEntry the next two, signTree the last.
	changes    []*logChange    // in the order of their first change
	opened     []*originLog    // logs that were created
	local      *logChange      // of the local log, once it is needed; nil without one
	leaves     []translog.Hash // of the local log's new entries
	treeAppend *treeAppend     // nil: the local log got no entries
	relearned  bool            // entries of the local log came from peers; set by extend
}

// effect is a change of the active memtable, which is made when the transaction is safe on disk.
type effect struct {
	index.Names
	indexKeys indexkey.Set
	erase     bool
	end       bool // the assertion has become inactive
	// appended is a claim that is new, and first its first log position.
	appended *protocol.Claim
	first    envelope.Position
}

// treeAppend is what a transaction appended to the local log. It does not change any more.
type treeAppend struct {
	*translog.TreeAppend
	first      uint64 // index of the first new entry
	checkpoint translog.Checkpoint
}

// lookUp finds for each look-up what the index on disk has, in one view of it. The memtables were
// chosen before, so that a record that is flushed meanwhile is found in one of the two.
func (t *transaction) lookUp(requests []*request) error {
	asked := &t.store.lookups
	ask := func(l *index.Lookup) {
		if !t.store.ids.Excludes(l) {
			asked.Ask(l)
		}
	}
	for _, r := range requests {
		for i := range r.items {
			ask(&r.items[i].known)
		}
		for _, l := range r.lookups {
			ask(l)
		}
		for _, relation := range r.relations {
			for i := range relation.heldAmendments {
				if a := &relation.heldAmendments[i]; a.IndexKey != 0 {
					asked.AskAmendments(a)
				}
			}
		}
	}
	return asked.Answer(t.index)
}

// find looks for a record in this transaction, in the memtables, and among the candidates from the
// index on disk.
func (t *transaction) find(l *index.Lookup) (r envelope.Decoded, found bool, err error) {
	if seq, known := t.fresh[l.By][l.Hash]; known {
		r, err = t.read(seq)
		return r, err == nil, err
	}
	for _, memtable := range t.memtables {
		if memtable == nil {
			continue
		}
		if seq, known := memtable.Sequence(l); known {
			if r, err := t.read(seq); err != nil || l.Matches(&r) {
				return r, err == nil, err
			}
		}
	}
	for _, seq := range l.Candidates {
		if r, err := t.read(seq); err != nil || l.Matches(&r) {
			return r, err == nil, err
		}
	}
	return envelope.Decoded{}, false, nil
}

// read reads a record. It notes damage itself: that is the error of one request, and not of the
// transaction.
func (t *transaction) read(seq uint64) (envelope.Decoded, error) {
	r, err := t.store.db.Records(t.tx).Record(seq)
	return r, t.store.db.Noted(err)
}

// backlog returns the quarantined and the missing bodies. Whoever writes to it sets changed.
func (t *transaction) backlog() backlog.Backlog { return t.store.db.Backlog(t.tx) }

// logChange is a log while a transaction changes it.
type logChange struct {
	log         *originLog
	state       logState
	entryBucket kv.Bucket // of its entries, once it is needed
	tiles       kv.Bucket
}

// peek returns the log's state as this transaction has it.
func (t *transaction) peek(log *originLog) *logState {
	for _, c := range t.changes {
		if c.log == log {
			return &c.state
		}
	}
	return &log.state
}

// change returns the log as this transaction has it, to be changed.
func (t *transaction) change(log *originLog) *logChange {
	for _, c := range t.changes {
		if c.log == log {
			return c
		}
	}
	c := &logChange{log: log, state: log.state}
	t.changes = append(t.changes, c)
	return c
}

// entries returns the bucket of the log's entries: index → entry.
func (c *logChange) entries(t *transaction) kv.Bucket {
	if c.entryBucket == nil {
		c.entryBucket = t.tx.Bucket(logdb.EntriesBucket).Bucket(c.log.key())
		kv.Ascending(c.entryBucket)
	}
	return c.entryBucket
}

// appendToTree takes the larger tree over, and writes its tiles. Of the lowest level it writes full
// ones only, since the last one follows from the entries. The caller writes the entries.
func (c *logChange) appendToTree(t *transaction, g *translog.TreeAppend) (err error) {
	if c.tiles == nil {
		c.tiles = t.tx.Bucket(logdb.TilesBucket).Bucket(c.log.key())
		kv.Ascending(c.tiles)
	}
	g.Tiles(func(tile translog.Tile, hashes []byte) {
		if err == nil && (tile.Level > 0 || tile.Width == translog.TileWidth) {
			err = c.tiles.Put(logdb.TileKey(tile.Level, tile.Index), hashes)
		}
	})
	c.state.size, c.state.root, c.state.frontier, c.state.partialTiles = g.Size(), g.Root(), g.Frontier(),
		g.PartialTiles()
	t.changed = true
	return err
}

// save writes the log's header.
func (c *logChange) save(t *transaction) error {
	value, err := json.Marshal(c.state.Header)
	if err != nil {
		return err
	}
	return t.tx.Bucket(logdb.LogsBucket).Put(c.log.key(), value)
}

// envelope returns a copy of the envelope of a record that was just read.
func (t *transaction) envelope(seq uint64) []byte { return t.store.db.Envelope(t.tx, t.records, seq) }

// rewrite replaces a record's envelope by a finished one.
func (t *transaction) rewrite(seq uint64, encoded []byte) error {
	t.changed = true
	return t.store.db.Rewrite(t.tx, t.records, seq, encoded)
}

// setCounted sets a key in a bucket whose sequence is the number of its keys, or removes it with an
// empty value. It refuses more than most keys; what names them in the error.
func (t *transaction) setCounted(
	bucket kv.Bucket, key, value []byte, most uint64, what string,
) (refused, failed error) {
	there := bucket.Get(key) != nil
	switch {
	case len(value) > 0 && !there && bucket.Sequence() >= most:
		return fmt.Errorf("%w: %d %s", ErrFull, most, what), nil
	case len(value) > 0:
		return nil, t.putCounted(bucket, key, value)
	case there:
		t.changed = true
		if err := bucket.SetSequence(bucket.Sequence() - 1); err != nil {
			return nil, err
		}
		return nil, bucket.Delete(key)
	}
	return nil, nil
}

// putCounted puts a key into a bucket whose sequence is the number of its keys.
func (t *transaction) putCounted(bucket kv.Bucket, key, value []byte) error {
	t.changed = true
	if bucket.Get(key) == nil {
		if err := bucket.SetSequence(bucket.Sequence() + 1); err != nil {
			return err
		}
	}
	return bucket.Put(key, value)
}

// numberKey returns the key of a number, in memory that the next call uses again.
func (t *transaction) numberKey(n uint64) []byte {
	binary.BigEndian.PutUint64(t.key[:], n)
	return t.key[:]
}

// time returns the time that this transaction's entries have.
func (t *transaction) time() time.Time { return time.UnixMilli(t.ingested).UTC() }
