package store

import (
	"bytes"
	"crypto/rand"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"mirnode/internal/format/signedfile"
	"mirnode/protocol"
	"mirnode/store/internal/changes"
	"mirnode/store/internal/dbfile"
	"mirnode/store/internal/envelope"
	"mirnode/store/internal/index"
	"mirnode/store/internal/logdb"
	"mirnode/store/internal/logtree"
	"mirnode/store/kv"
	"mirnode/translog"
)

// This file has what changes when several processes, a leader and its followers, share one database.

// SharedOptions put a store into a database that other processes write too. Each commit leaves a random stamp. A
// process that finds another stamp than it knows first brings its memory up to date: always under the lock of its own
// commit, and for readers in Refresh.
//
// One process, the leader, may use all of the store, and flushes the index. Followers append only claims. They can
// read everything, because the leader writes the notes of package changes. A process opens the
// store again to change its role.
type SharedOptions struct {
	// DB returns the DB "log" or "index".
	DB       func(name string) kv.Shared
	Follower bool
	// Appended is called with each claim that another process appended. It must not block. May be nil.
	Appended func(*protocol.Claim)
	// Refuses returns why a follower must not append a new claim, or nil. It is called under the database's lock, when
	// Options.Learned has been told of all earlier records. It must neither block nor call the store. May be nil.
	Refuses func(*protocol.Claim) error
	// Followed reports whether followers need to know when a value of the state changes. All processes must agree on
	// that. Nil means that they need none.
	Followed func(space, key string) bool
	// Changed is called at a follower with the present content of those values, after Options.Learned has been called
	// with the records of the same commits. It must neither block nor call the store. May be nil.
	Changed func([]StateValue)
}

// ErrBehind means that the database lacks what this process has seen in it. The store must be opened again.
var ErrBehind = fmt.Errorf("%w: it has lost commits that this process has seen", kv.ErrUnavailable)

// ErrStale means that a follower has missed too many commits, or that the leader rebuilds the index or has repaired a
// record. The store must be opened again.
var ErrStale = fmt.Errorf("%w: this process must read it again", kv.ErrUnavailable)

var (
	stampKey = []byte("stamp")
	// clearedKey has a random value, which changes when the index is cleared.
	clearedKey = []byte("index cleared")
	// damagedKey is a follower's report of damage in the index. It counts until clearedKey changes.
	damagedKey = []byte("index damaged")
)

// minMissed is the least number of records that a follower reads at once rather than open the store again.
const minMissed = MaxBatch

// sharing is what a store knows of its database.
type sharing struct {
	stamp  atomic.Pointer[[]byte] // of the commit that memory shows; nil: not known
	behind atomic.Bool
	looks  atomic.Uint64 // how often memory was found up to date, or made so
	taken  atomic.Uint64 // see Store.Taken

	cleared []byte // the value of clearedKey before the index was opened

	// Store.writing guards these.
	noted   changes.Position // the notes that memory shows
	retired bool             // see Store.Retire
}

func (s *sharing) knows(stamp []byte) bool {
	known := s.stamp.Load()
	return known != nil && bytes.Equal(*known, stamp) && !s.behind.Load()
}

func (o *Options) follower() bool { return o.Shared != nil && o.Shared.Follower }

// Refresh makes later reads see all that other processes have committed. Errors wrap kv.ErrUnavailable.
func (s *Store) Refresh() error {
	if s.options.Shared == nil {
		return nil
	}
	var stamp []byte
	err := s.db.Glance(func(tx kv.Tx) error {
		stamp = tx.Bucket(dbfile.MetaBucket).Get(stampKey)
		return nil
	})
	if err != nil || s.sharing.knows(stamp) {
		return err
	}
	before := s.sharing.looks.Load()
	s.writing.Lock()
	defer s.writing.Unlock()
	switch {
	case s.stopping():
		return ErrClosed
	case s.sharing.knows(stamp), s.sharing.looks.Load() > before+1: // the second of them began after the glance
		return nil
	}
	return s.db.Read(s.takeOthers)
}

// Taken returns a number that grows whenever memory has taken in the commits of other processes.
func (s *Store) Taken() uint64 { return s.sharing.taken.Load() }

// Retire makes a follower stop writing, both to the database and to LogOptions.SignedFile. The same process can then
// open the store as the leader, and read from this one meanwhile. Writes fail with kv.ErrUnavailable.
func (s *Store) Retire() {
	s.writing.Lock()
	defer s.writing.Unlock()
	s.sharing.retired = true
}

// takeOthers brings memory to the state of a transaction, wholly or not at all. The caller holds writing.
func (s *Store) takeOthers(tx kv.Tx) error {
	meta := tx.Bucket(dbfile.MetaBucket)
	stamp := meta.Get(stampKey)
	if s.sharing.knows(stamp) {
		s.sharing.looks.Add(1)
		return nil
	}
	kv.Expect(meta, append(s.sharing.noted.Keys(), logdb.ErasedKey, logdb.StatementsKey, clearedKey, damagedKey)...)
	t := &transaction{store: s, tx: tx, ingested: s.lastIngested.Load()}
	end, err := s.db.ExtentIn(tx)
	// What it reads goes into memory at once, and other processes may wait for the lock meanwhile.
	missed := end.Seq > s.lastSeq+uint64(max(s.options.FlushClaims/2, minMissed))
	if s.options.follower() && (missed || !bytes.Equal(meta.Get(clearedKey), s.sharing.cleared)) {
		return ErrStale
	}
	if err == nil {
		err = s.checkSharedIndex(meta)
	}
	if err == nil {
		err = kv.Each(tx.Bucket(logdb.LogsBucket), t.readLog)
	}
	if errors.Is(err, ErrBehind) || err == nil && end.Seq < s.lastSeq || s.sharing.behind.Load() {
		s.sharing.behind.Store(true)
		return ErrBehind
	}
	if err == nil {
		err = s.db.EachRecord(tx, s.lastSeq+1, end.Seq, t.readRecord)
	}
	var states []StateValue
	noted := s.sharing.noted
	if err == nil && s.options.follower() {
		states, noted, err = t.readNotes(noted)
	}
	if err != nil {
		return err
	}
	known := &stamp
	if t.local != nil && !s.sharing.retired {
		if t.readRequired(); s.signed.Size > 0 || s.localReady() == nil {
			s.keepSigned(t.local.state.checkpoint)
		} else {
			known = nil // the file must not vouch for a log that nobody has confirmed: the next look tries again
		}
	}
	t.seq = end.Seq
	s.apply(t)
	s.setEnd(end)
	s.lastIngested.Store(t.ingested)
	if s.sharing.noted = noted; len(states) > 0 && s.options.Shared.Changed != nil {
		s.options.Shared.Changed(states)
	}
	s.sharing.taken.Add(1)
	s.sharing.stamp.Store(known)
	s.sharing.looks.Add(1)
	notify(s.flushWanted)
	return nil
}

func (t *transaction) readRecord(r *envelope.Decoded) error {
	if r.Damaged {
		return nil
	}
	t.learned, _ = appendLearned(t.learned, r) // it was parsed before it was stored
	indexKeys, err := t.store.indexKeysOf(r)
	t.effects = append(t.effects, effect{Names: index.NamesOf(&r.Record), indexKeys: indexKeys})
	if tell := t.store.options.Shared.Appended; tell != nil && r.Kind == protocol.KindClaim && !r.Erased {
		if claim, invalid := protocol.ParseClaim(r.Raw); invalid == nil {
			tell(claim)
		}
	}
	return err
}

// refusedAtFollower returns the error of SharedOptions.Refuses for a record.
func (t *transaction) refusedAtFollower(record protocol.Record) error {
	o := &t.store.options
	if claim, ok := record.(*protocol.Claim); ok && o.follower() && o.Shared.Refuses != nil {
		return o.Shared.Refuses(claim)
	}
	return nil
}

// writeNote tells the followers what they cannot derive from the new records and entries.
func (t *transaction) writeNote() error {
	s, note := t.store, t.note
	if s.options.Shared == nil {
		return nil
	}
	note.Subjects = slices.Clone(t.recount)
	for i := range t.effects {
		switch e := &t.effects[i]; {
		case e.erase && e.Claim: // its index keys lead to a stub, which readers skip
			note.Subjects = append(note.Subjects, e.indexKeys.IndexKeys[0])
		case e.erase || e.end:
			note.Entries = append(note.Entries, changes.Entry{Seq: e.Seq, Keys: e.indexKeys, Removed: e.erase})
		case e.Seq <= s.lastSeq:
			note.Mended = true
		}
	}
	for _, c := range t.changes {
		was := &c.log.state
		if !bytes.Equal(c.state.cosigned.Note, was.cosigned.Note) ||
			!bytes.Equal(c.state.witnessed.Note, was.witnessed.Note) {
			note.Cosigned = append(note.Cosigned, c.log.number)
		}
	}
	return changes.Append(t.tx.Bucket(dbfile.MetaBucket), note)
}

// noteState adds a value of the state to the commit's note, if followers need it.
func (t *transaction) noteState(space, key string) {
	if shared := t.store.options.Shared; shared != nil && shared.Followed != nil && shared.Followed(space, key) {
		t.note.States = append(t.note.States, changes.State{Space: space, Key: key})
	}
}

// readNotes repeats what the commits after a position have changed in place, and returns the state that they name.
func (t *transaction) readNotes(from changes.Position) ([]StateValue, changes.Position, error) {
	notes, end, err := changes.After(t.tx.Bucket(dbfile.MetaBucket), from)
	if err != nil || slices.ContainsFunc(notes, func(n changes.Note) bool { return n.Mended }) {
		return nil, from, ErrStale
	}
	var states []changes.State
	for _, note := range notes {
		states, t.recount = append(states, note.States...), append(t.recount, note.Subjects...)
		for _, e := range note.Entries {
			t.effects = append(t.effects,
				effect{Names: index.Names{Seq: e.Seq}, indexKeys: e.Keys, erase: e.Removed, end: !e.Removed})
		}
		for _, seq := range note.Placed {
			if r, err := t.read(seq); err == nil { // a damaged record is learned when it is repaired
				t.learned, _ = appendLearned(t.learned, &r)
			}
		}
		for _, number := range note.Cosigned {
			if log := t.store.logs.numbered(number); log != nil { // otherwise readLog has just loaded it
				state := &t.change(log).state
				if state.cosigned, err = loadCosigned(t.tx, log); err != nil {
					return nil, from, err
				}
				state.witnessed = loadWitnessed(t.tx, log, state.size)
			}
		}
	}
	return t.readStates(states), end, nil
}

// readStates returns the present values, each once and in the order of its first change.
func (t *transaction) readStates(names []changes.State) (values []StateValue) {
	keys := make(map[string][][]byte)
	for _, name := range names {
		keys[name.Space] = append(keys[name.Space], []byte(name.Key))
	}
	spaces := make(map[string]kv.Bucket)
	for space := range keys {
		spaces[space] = t.tx.Bucket(logdb.StateBucket).Bucket([]byte(space))
		kv.Expect(spaces[space], keys[space]...)
	}
	seen := make(map[changes.State]bool)
	for _, name := range names {
		if space := spaces[name.Space]; space != nil && !seen[name] {
			seen[name] = true
			values = append(values, StateValue{name.Space, name.Key, logdb.StateValue(t.tx, name.Space, name.Key)})
		}
	}
	return values
}

// readLog grows a log's tree in memory by the entries that are new. The signed root then proves that the database
// still has the old ones.
func (t *transaction) readLog(key, value []byte) error {
	s, number := t.store, binary.BigEndian.Uint32(key)
	log := s.logs.numbered(number)
	if log == nil {
		log, err := s.loadLog(t.tx, number, key, value)
		if err == nil {
			t.opened, t.quarantined = append(t.opened, log), t.quarantined+int(log.state.Quarantined)
		}
		return err
	}
	local := log == s.logs.local.Load()
	if known, _ := json.Marshal(log.state.Header); !local && bytes.Equal(known, value) {
		return nil
	}
	c := t.change(log)
	state := &c.state
	state.Header = logdb.Header{}
	if err := json.Unmarshal(value, &state.Header); err != nil {
		return err
	}
	t.quarantined += int(state.Quarantined) - int(log.state.Quarantined)
	last, err := state.readEntries(c.entries(t))
	if err != nil {
		return err
	}
	if local {
		t.local, t.ingested = c, max(t.ingested, last.UnixMilli())
	}
	if state.Origin != log.name || state.Processed < log.state.Processed ||
		state.Checkpoint != nil && state.CheckpointSize == state.size &&
			!bytes.Equal(state.CheckpointRoot, state.root[:]) {
		return ErrBehind
	}
	if state.Checkpoint != nil {
		state.checkpoint = signedfile.Checkpoint{
			Size: state.CheckpointSize, Root: state.CheckpointRoot, Note: string(state.Checkpoint),
		}.Of(log.name)
	}
	state.cosigned, err = loadCosigned(t.tx, log)
	return err
}

// readEntries appends the entries that the tree lacks, and returns the time of the last one.
func (s *logState) readEntries(entries kv.Bucket) (last time.Time, _ error) {
	var leaves []translog.Hash
	cursor := entries.Cursor()
	for k, v := kv.SeekWithin(cursor, dbfile.Number(s.size), 0); k != nil; k, v = cursor.Next() {
		entry, ok := logdb.DecodeEntry(v)
		if !ok {
			return last, fmt.Errorf("entry %x of %s is invalid", k, s.Origin)
		}
		leaves, last = append(leaves, logtree.Leaf(entry)), entry.IngestedAt
	}
	if leaves != nil {
		g := translog.Grow(s.frontier, s.partialTiles, leaves)
		s.size, s.root, s.frontier, s.partialTiles = g.Size(), g.Root(), g.Frontier(), g.PartialTiles()
	}
	return last, nil
}

// readRequired closes the local log if another process knows of a longer one.
func (t *transaction) readRequired() {
	var c signedfile.Checkpoint
	log := t.local.log
	if json.Unmarshal(logdb.StateValue(t.tx, signedSpace, log.name), &c) == nil && c.Size > t.local.state.size {
		_, _ = t.store.requireCheckpoint(noContext, log, &unheld{checkpoint: c.Of(log.name), by: "another process"})
	}
}

// beginShared is begin under the database's lock. It fetches at once what each new record is compared with.
func (t *transaction) beginShared(b *batch) error {
	if t.store.sharing.retired {
		return kv.ErrUnavailable
	}
	if err := t.store.takeOthers(t.tx); err != nil {
		return err
	}
	if b.open {
		t.store.join(b)
	}
	var hashes [][]byte
	for _, r := range b.requests {
		for i := range r.items {
			hashes = append(hashes, r.items[i].record.RecordHash[:])
		}
	}
	if t.store.logs.tombstones.Load() > 0 {
		kv.Expect(t.tx.Bucket(logdb.TombstonesBucket), hashes...)
	}
	if t.store.logs.quarantined.Load() > 0 {
		t.backlog().Expect(hashes)
	}
	t.expectEvents(b.requests)
	t.stamp = []byte(rand.Text())
	if err := t.begin(b.requests); err != nil {
		return err
	}
	return t.tx.Bucket(dbfile.MetaBucket).Put(stampKey, t.stamp)
}

// noteCleared reads which index the store is about to open, and which notes it need not read.
func (s *Store) noteCleared() error {
	return s.db.Glance(func(tx kv.Tx) error {
		meta := tx.Bucket(dbfile.MetaBucket)
		s.sharing.cleared, s.sharing.noted = bytes.Clone(meta.Get(clearedKey)), changes.End(meta)
		return nil
	})
}
