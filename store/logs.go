package store

import (
	"bytes"
	"crypto/rand"
	"encoding/binary"
	"encoding/json"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"mirnode/protocol"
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
