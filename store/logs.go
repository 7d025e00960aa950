package store

import (
	"bytes"
	"cmp"
	"context"
	"crypto/rand"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"mirnode/protocol"
	"mirnode/store/internal/dbfile"
	"mirnode/store/internal/envelope"
	"mirnode/store/internal/logdb"
	"mirnode/store/internal/logtree"
	"mirnode/store/kv"
	"mirnode/translog"
)

// originLog is a log that this store holds: the local log, or a mirror of another node's.
type originLog struct {
	number uint32 // in this store, from 1; it names the log in keys and envelopes
	origin protocol.Origin
	name   string // the origin's
	hash   [32]byte
	state  logState // guarded by logs; changed by the committer alone
}

// key returns the log's key in buckets.
func (l *originLog) key() []byte { return logdb.LogKey(l.number) }

// entries returns the bucket of the log's entries.
func (l *originLog) entries(tx kv.Tx) kv.Bucket {
	return tx.Bucket(logdb.EntriesBucket).Bucket(l.key())
}

// logState is how far a log is held. The committer works on copies, and publishes them when they
// are on disk.
type logState struct {
	logdb.Header
	size         uint64 // entries held
	root         translog.Hash
	frontier     translog.Frontier
	partialTiles translog.PartialTiles
	checkpoint   translog.Checkpoint
	cosigned     Cosigned
	witnessed    translog.Checkpoint
	version      uint64
}

// logs are the logs that are held, with what reads take from memory.
type logs struct {
	sync.RWMutex
	all    []*originLog // by number less one
	byName map[string]*originLog
	byHash map[[32]byte]*originLog
	// version counts changes, in the lower versionBits. Above them stands a random number of this
	// run, so that a version of an earlier run is recognised.
	version uint64

	local   atomic.Pointer[originLog] // nil without a local log
	origins atomic.Pointer[[]string]  // names by number less one; replaced, never changed
	changed chan struct{}             // see Store.LogsChanged
	rebuilt *logtree.Rebuilt

	unbroken atomic.Bool                  // see Store.Unbroken
	awaited  atomic.Pointer[StoppedError] // see Store.Await

	latest  int                    // epoch of the newest local log that is known; set before the goroutines start
	unkept  atomic.Bool            // checkpoints cannot be kept outside of the folder
	writing atomic.Bool            // the local log is confirmed
	unheld  atomic.Pointer[unheld] // what keeps the local log closed all the same
	ahead   atomic.Bool            // its last entry was found to lie in the future, and that was logged
	// asked: the peers were asked for the rest of what is unheld, and none has it.
	asked                   atomic.Bool
	quarantined, tombstones atomic.Uint64
}

// versionBits are enough for 1,000 changes a second in 34 years.
const versionBits = 40

// init creates the maps, and the run's version.
func (l *logs) init(logger *slog.Logger) {
	l.rebuilt = logtree.NewRebuilt(logger)
	l.byName, l.byHash = make(map[string]*originLog), make(map[[32]byte]*originLog)
	var run [4]byte
	_, _ = rand.Read(run[:]) // never fails
	l.version = uint64(binary.BigEndian.Uint32(run[:])>>9) << versionBits
	l.changed = make(chan struct{}, 1)
	l.origins.Store(new([]string))
}

// add adds a log. The caller holds the lock, or no other goroutine runs yet.
func (l *logs) add(log *originLog) {
	l.version++
	log.state.version = l.version
	l.all = append(l.all, log)
	l.byName[log.name], l.byHash[log.hash] = log, log
	names := append(append([]string(nil), *l.origins.Load()...), log.name)
	l.origins.Store(&names)
}

// find returns the log of that name.
func (l *logs) find(origin string) (*originLog, bool) {
	l.RLock()
	defer l.RUnlock()
	log, ok := l.byName[origin]
	return log, ok
}

// numbered returns the log with that number here, nil if there is none.
func (l *logs) numbered(number uint32) *originLog {
	l.RLock()
	defer l.RUnlock()
	if number == 0 || int(number) > len(l.all) {
		return nil
	}
	return l.all[number-1]
}

// ofOneNode reports whether two logs, by their numbers, are those of one domain.
func (l *logs) ofOneNode(a, b uint32) bool {
	one, two := l.numbered(a), l.numbered(b)
	return one == nil || two == nil || one.origin.Domain == two.origin.Domain
}

// earlier reports whether a position comes before another one in the logs of the same node. Those
// in earlier epochs come first.
func (l *logs) earlier(a, b envelope.Position) bool {
	if a.Log != b.Log {
		one, two := l.numbered(a.Log), l.numbered(b.Log)
		return one != nil && two != nil && one.origin.Epoch < two.origin.Epoch
	}
	return a.Index < b.Index
}

// of returns the logs of a node.
func (l *logs) of(domain string) (list []*originLog) {
	l.RLock()
	defer l.RUnlock()
	for _, log := range l.all {
		if log.origin.Domain == domain {
			list = append(list, log)
		}
	}
	return list
}

// snapshot returns the log's current state.
func (l *logs) snapshot(log *originLog) logState {
	l.RLock()
	defer l.RUnlock()
	return log.state
}

// localNumber returns the local log's number, 0 without one.
func (l *logs) localNumber() uint32 {
	if local := l.local.Load(); local != nil {
		return local.number
	}
	return 0
}

// exportedPosition returns a log position as callers get it.
func (l *logs) exportedPosition(p envelope.Position) LogPosition {
	position := LogPosition{Index: p.Index, IngestedAt: time.UnixMilli(p.Ingested).UTC()}
	if names := *l.origins.Load(); p.Log > 0 && int(p.Log) <= len(names) {
		position.Origin = names[p.Log-1]
	}
	return position
}

// looksLike reports whether the log's status is the same for those who ask what changed.
func (s *logState) looksLike(was *logState) bool {
	return s.size == was.size && s.checkpoint.Size == was.checkpoint.Size && s.whole() == was.whole() &&
		s.cosigned.Size == was.cosigned.Size && len(s.cosigned.Note) == len(was.cosigned.Note) && s.Frozen == was.Frozen
}

// whole reports whether all entries under the checkpoint are processed.
func (s *logState) whole() bool { return s.Processed >= s.checkpoint.Size }

// publish shows the logs as a transaction left them, when that is on disk.
func (l *logs) publish(t *transaction) {
	if len(t.changes) == 0 && len(t.opened) == 0 {
		return
	}
	l.Lock()
	for _, log := range t.opened {
		l.add(log)
	}
	for _, c := range t.changes {
		if !c.state.looksLike(&c.log.state) {
			l.version++
			c.state.version = l.version
		}
		c.log.state = c.state
	}
	l.Unlock()
	notify(l.changed)
}

// LogStatus is how far a log is held here.
type LogStatus struct {
	Origin string
	Hash   [32]byte // of the origin's name
	Own    bool     // it is the local log; those of the node's earlier epochs are not
	Size   uint64   // entries held
	Root   translog.Hash
	// Checkpoint is the newest checkpoint whose entries are all held. Its Size is less than Size
	// while a mirror catches up, and 0 without a Note before the first. That of the local log
	// always has Size. Cosigned is the newest one with cosignatures, which may be older.
	Checkpoint translog.Checkpoint
	Cosigned   Cosigned
	// Witnessed is the newest checkpoint that independent witnesses have cosigned: see
	// Store.SetWitnessed. It has no Note if there is none.
	Witnessed translog.Checkpoint
	// Processed is the number of entries, from the first, whose bodies were processed (see
	// Store.Process). Of these bodies, Quarantined and Missing ones are tried again, Refused and
	// GivenUp ones are not.
	Processed                              uint64
	Quarantined, Missing, Refused, GivenUp uint64
	// Version grows, in this run of the store, with each change of a log that peers want to know
	// of: size, checkpoint, cosignatures, frozen, and whether all entries under the checkpoint are
	// processed.
	Version   uint64
	Frozen    bool
	FrozenWhy string
}

// Cosigned is a checkpoint with the cosignatures that were collected for it.
type Cosigned struct {
	Size uint64
	Note []byte // the whole signed note; not to be changed
}

// status returns a log's status. The caller holds the lock.
func (l *logs) status(log *originLog) (status LogStatus, held bool) {
	if log == nil {
		return status, false
	}
	s := &log.state
	return LogStatus{
		Origin: log.name, Hash: log.hash, Own: log == l.local.Load(),
		Size: s.size, Root: s.root, Checkpoint: s.checkpoint, Cosigned: s.cosigned, Witnessed: s.witnessed,
		Processed: s.Processed, Quarantined: s.Quarantined, Missing: s.Missing, Refused: s.Refused, GivenUp: s.GivenUp,
		Version: s.version, Frozen: s.Frozen, FrozenWhy: s.FrozenWhy,
	}, true
}

// LogStatus returns the status of a log by its name, from memory.
func (s *Store) LogStatus(origin string) (LogStatus, bool) {
	s.logs.RLock()
	defer s.logs.RUnlock()
	return s.logs.status(s.logs.byName[origin])
}

// LogStatusByHash is LogStatus by the SHA-256 of the log's name, which paths of mirrors and hints
// have.
func (s *Store) LogStatusByHash(hash [32]byte) (LogStatus, bool) {
	s.logs.RLock()
	defer s.logs.RUnlock()
	return s.logs.status(s.logs.byHash[hash])
}

// LogStatuses returns up to limit logs that changed since that version, in the order of their
// changes, and the version to ask with next. Zero, and any version of another run of the store,
// asks for all. It reads memory only.
func (s *Store) LogStatuses(since uint64, limit int) (statuses []LogStatus, next uint64) {
	s.logs.RLock()
	defer s.logs.RUnlock()
	if since>>versionBits != s.logs.version>>versionBits || since > s.logs.version {
		since = 0
	}
	var changed []*originLog
	for _, log := range s.logs.all {
		if log.state.version > since {
			changed = append(changed, log)
		}
	}
	slices.SortFunc(changed, func(a, b *originLog) int { return cmp.Compare(a.state.version, b.state.version) })
	next = s.logs.version
	if len(changed) > limit {
		changed = changed[:max(limit, 0)]
		if next = since; len(changed) > 0 {
			next = changed[len(changed)-1].state.version
		}
	}
	statuses = make([]LogStatus, len(changed))
	for i, log := range changed {
		statuses[i], _ = s.logs.status(log)
	}
	return statuses, next
}

// LogsChanged returns a channel that has a value when a log changed since the last value was taken;
// LogStatuses returns what changed. It never holds up the store. There is one channel, for one
// reader. The changes are on disk.
func (s *Store) LogsChanged() <-chan struct{} { return s.logs.changed }

// setCheckpoint makes c the newest checkpoint whose entries are all held.
func (s *logState) setCheckpoint(c translog.Checkpoint) {
	s.checkpoint = c
	s.Checkpoint, s.CheckpointSize, s.CheckpointRoot = c.Note, c.Size, bytes.Clone(c.Root[:])
}

// createLog creates an empty log in the file. The caller adds it to the others when it is on disk.
// unseen is the number of logs that the same transaction created before.
func (s *Store) createLog(tx kv.Tx, origin protocol.Origin, unseen int) (*originLog, error) {
	log := &originLog{
		number: uint32(len(s.logs.all) + unseen + 1), origin: origin, name: origin.String(), hash: origin.Hash(),
	}
	log.state.Origin, log.state.root = log.name, translog.EmptyRoot()
	if forked(tx, log.hash) {
		log.state.Frozen, log.state.FrozenWhy = true, frozenByFork
	}
	for _, name := range [][]byte{logdb.EntriesBucket, logdb.TilesBucket} {
		if _, err := tx.CreateBucket(name, log.key()); err != nil {
			return nil, err
		}
	}
	value, err := json.Marshal(log.state.Header)
	if err != nil {
		return nil, err
	}
	return log, tx.Bucket(logdb.LogsBucket).Put(log.key(), value)
}

// loadLogs reads all logs' states from the file. The root of each tree must be that of its
// checkpoint.
func (s *Store) loadLogs() error {
	var read []*originLog
	err := s.db.Read(func(tx kv.Tx) error {
		return kv.Each(tx.Bucket(logdb.LogsBucket), func(k, v []byte) error {
			log, err := s.loadLog(tx, uint32(len(read)+1), k, v)
			if err != nil {
				reason := fmt.Sprintf("log %d: %v; %s", len(read)+1, err, logdb.PutBack)
				return &CorruptError{File: s.db.Path, Reason: reason}
			}
			read = append(read, log)
			return nil
		})
	})
	if err != nil {
		return err
	}
	s.logs.Lock()
	defer s.logs.Unlock()
	quarantined := uint64(0)
	for _, log := range read {
		if held, known := s.logs.byName[log.name]; known {
			if log.state.size == 0 && log.state.checkpoint.Note == nil {
				log.state.checkpoint = held.state.checkpoint // see signCheckpoint
			}
			s.logs.version++
			log.state.version = s.logs.version
			held.state = log.state
		} else {
			s.logs.add(log)
		}
		quarantined += log.state.Quarantined
	}
	s.logs.quarantined.Store(quarantined)
	return nil
}

func (s *Store) loadLog(tx kv.Tx, number uint32, key, value []byte) (*originLog, error) {
	log := &originLog{number: number}
	if string(key) != string(log.key()) {
		return nil, fmt.Errorf("it is missing: %x is in its place", key)
	}
	if err := json.Unmarshal(value, &log.state.Header); err != nil {
		return nil, err
	}
	var err error
	if log.origin, err = protocol.ParseOrigin(log.state.Origin); err != nil {
		return nil, err
	}
	log.name, log.hash = log.origin.String(), log.origin.Hash()
	state := &log.state
	if err := s.loadTree(tx, log); err != nil {
		return nil, err
	}
	if state.Checkpoint != nil {
		if len(state.CheckpointRoot) != translog.HashSize || state.CheckpointSize > state.size ||
			state.Processed > state.size {
			return nil, fmt.Errorf("it has %d entries, fewer than its checkpoint", state.size)
		}
		state.checkpoint = translog.Checkpoint{
			Origin: log.name, Size: state.CheckpointSize, Root: translog.Hash(state.CheckpointRoot),
			Note: state.Checkpoint,
		}
	}
	state.witnessed = loadWitnessed(tx, log, log.state.size)
	state.cosigned, err = loadCosigned(tx, log)
	return log, err
}

// loadTree finds the log's size, and reads the right edge of its tree.
func (s *Store) loadTree(tx kv.Tx, log *originLog) error {
	entries, tiles := log.entries(tx), tx.Bucket(logdb.TilesBucket).Bucket(log.key())
	if entries == nil || tiles == nil {
		return fmt.Errorf("its bucket is missing")
	}
	state := &log.state
	if last, _ := entries.Cursor().Last(); len(last) == 8 {
		state.size = beUint64(last) + 1
	} else if last != nil {
		return fmt.Errorf("its last entry is invalid")
	}
	var signedRoot []byte
	if state.Checkpoint != nil && state.CheckpointSize == state.size {
		signedRoot = state.CheckpointRoot
	}
	edge, found, err := logtree.ReadEdge(s.db.Path, entries, tiles, state.size, signedRoot)
	if err != nil {
		return err
	}
	s.writeMended(log, found)
	state.partialTiles = edge
	state.frontier = state.partialTiles.Frontier()
	state.root = state.frontier.Root()
	return nil
}

// SetCosignatures keeps a checkpoint of a log with the cosignatures that were collected for it,
// which the caller has verified. It ignores one that is smaller than the one kept. Errors:
// ErrNotFound, ErrInvalid.
func (s *Store) SetCosignatures(ctx context.Context, origin string, size uint64, note []byte) error {
	log, held := s.logs.find(origin)
	if !held {
		return fmt.Errorf("%w: the log %s", ErrNotFound, origin)
	}
	if len(note) == 0 || len(note) > translog.MaxCheckpointBytes {
		return fmt.Errorf("%w: a note of %d bytes", ErrInvalid, len(note))
	}
	return s.mirrorWork(ctx, len(note), func(t *transaction) (refused, failed error) {
		if size < t.peek(log).cosigned.Size {
			return nil, nil
		}
		state := &t.change(log).state
		state.cosigned, t.changed = Cosigned{Size: size, Note: note}, true
		if state.witnessed.Note != nil && state.witnessed.Size == size {
			if _, err := t.putWitnessed(log, withSignatures(state.witnessed, note)); err != nil {
				return nil, err
			}
		}
		return nil, t.tx.Bucket(logdb.CosignedBucket).Put(log.key(), append(dbfile.Number(size), note...))
	})
}

// witnessedSpace is the state that has each log's witnessed checkpoint, by the log's name.
const witnessedSpace = "witnessed"

// SetWitnessed keeps a checkpoint that independent witnesses have cosigned. From then on, the
// receipts of the entries that it covers are made under it. The caller has verified its signatures,
// and that the log contains it. It is merged with the cosignatures that are held for the same size.
// It is ignored if it is smaller than the one kept, or if only that one has the policy's quorum.
// Errors: ErrNotFound, ErrInvalid, and those of PutState.
func (s *Store) SetWitnessed(ctx context.Context, c translog.Checkpoint, policy *translog.Policy) error {
	log, held := s.logs.find(c.Origin)
	if !held {
		return fmt.Errorf("%w: the log %s", ErrNotFound, c.Origin)
	}
	before := s.logs.snapshot(log)
	if len(c.Note) == 0 || len(c.Note) > translog.MaxCheckpointBytes || c.Size > before.size {
		return fmt.Errorf("%w: a checkpoint of %d entries in a note of %d bytes", ErrInvalid, c.Size, len(c.Note))
	}
	if c.Size != before.witnessed.Size && !policy.HasQuorum(c) && policy.HasQuorum(before.witnessed) {
		return nil
	}
	return s.mirrorWork(ctx, len(c.Note), func(t *transaction) (refused, failed error) {
		state, merged := t.peek(log), c
		if c.Size < state.witnessed.Size {
			return nil, nil
		}
		if c.Size == state.witnessed.Size {
			merged = withSignatures(merged, state.witnessed.Note)
		}
		if c.Size == state.cosigned.Size {
			merged = withSignatures(merged, state.cosigned.Note)
		}
		if c.Size == state.checkpoint.Size {
			merged = withSignatures(merged, state.checkpoint.Note)
		}
		return t.putWitnessed(log, merged)
	})
}

// withSignatures puts the signatures of another note of the same checkpoint before those of c, if
// they fit. The log's own signature stays first, and where both notes have a cosigner, c's line counts.
func withSignatures(c translog.Checkpoint, note []byte) translog.Checkpoint {
	_, lines, _ := bytes.Cut(c.Note, []byte("\n\n"))
	var cosignatures []byte
	for line := range bytes.Lines(lines) {
		if !bytes.HasPrefix(line, []byte("— "+c.Origin+" ")) {
			cosignatures = append(cosignatures, line...)
		}
	}
	other := c
	other.Note = note
	if both, err := translog.AddSignatures(other, cosignatures); err == nil {
		return both
	}
	return c
}

// putWitnessed stores a log's witnessed checkpoint, or removes it if c has no note.
func (t *transaction) putWitnessed(log *originLog, c translog.Checkpoint) (refused, failed error) {
	var value []byte
	if c.Note != nil {
		value = slices.Concat(dbfile.Number(c.Size), c.Root[:], c.Note)
	}
	if refused, failed = t.putState(witnessedSpace, log.name, value); refused == nil && failed == nil {
		t.change(log).state.witnessed, t.changed = c, true
	}
	return refused, failed
}

// loadWitnessed reads what putWitnessed wrote for a log that has so many entries.
func loadWitnessed(tx kv.Tx, log *originLog, size uint64) translog.Checkpoint {
	const noteAt = 8 + translog.HashSize
	space := tx.Bucket(logdb.StateBucket).Bucket([]byte(witnessedSpace))
	if space == nil {
		return translog.Checkpoint{}
	}
	v := space.Get([]byte(log.name))
	if len(v) <= noteAt || beUint64(v) > size {
		return translog.Checkpoint{} // the witnesses' next round replaces a damaged one
	}
	return translog.Checkpoint{
		Origin: log.name, Size: beUint64(v), Root: translog.Hash(v[8:noteAt]), Note: bytes.Clone(v[noteAt:]),
	}
}

// ForgetCheckpoints drops a log's checkpoint and those with cosignatures, for a caller that found
// one of them damaged. The entries stay, and a mirror gets its checkpoint again with the next pull.
// Of the local log only those with cosignatures go: the other was checked by Open. Errors:
// ErrNotFound, and those of AppendClaim.
func (s *Store) ForgetCheckpoints(ctx context.Context, origin string) error {
	log, held := s.logs.find(origin)
	if !held {
		return fmt.Errorf("%w: the log %s", ErrNotFound, origin)
	}
	return s.mirrorWork(ctx, 0, func(t *transaction) (refused, failed error) {
		state := &t.change(log).state
		state.cosigned, t.changed = Cosigned{}, true
		if log != s.logs.local.Load() {
			state.setCheckpoint(translog.Checkpoint{})
			state.CheckpointRoot = nil
		}
		if state.witnessed.Note != nil {
			if _, err := t.putWitnessed(log, translog.Checkpoint{}); err != nil {
				return nil, err
			}
		}
		return nil, t.tx.Bucket(logdb.CosignedBucket).Delete(log.key())
	})
}

func loadCosigned(tx kv.Tx, log *originLog) (Cosigned, error) {
	v := tx.Bucket(logdb.CosignedBucket).Get(log.key())
	if v == nil {
		return Cosigned{}, nil
	}
	if len(v) < 8 {
		return Cosigned{}, fmt.Errorf("its cosigned checkpoint is invalid")
	}
	return Cosigned{Size: beUint64(v), Note: append([]byte(nil), v[8:]...)}, nil
}
