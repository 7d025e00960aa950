package restore

import (
	"cmp"
	"context"
	"encoding/hex"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"mirnode/store"
)

// DefaultLimit is how many entries a journal keeps: half of what a space of the store can hold, so
// that two different copies can always be merged.
const DefaultLimit = store.MaxStateKeys / 2

// The spaces of the store's state. Their names are a stored format.
const (
	entrySpace = "revocations"
	// headSpace has the last stamp that a leader wrote, and the last that a follower wrote. It is
	// small, so processes can poll it.
	headSpace = "revocations-head"
)

// batchSize bounds the values of one transaction.
const batchSize = 1_000

// Store is the part of a *store.Store that a Journal uses.
type Store interface {
	State(space string) (map[string][]byte, error)
	PutStates(ctx context.Context, values []store.StateValue) error
}

// Options are the settings of a Journal. Store and Path are required.
type Options struct {
	Store Store
	Path  string // of the file, which is created if it is missing
	// Folder is the data folder of a node on files, and Untouched is what its method of that name
	// reported before the store was opened.
	Folder    Folder
	Untouched bool
	// Restored means that the caller already knows that the data is an older copy.
	Restored bool
	// Replaced is the content of [ReplacedFile], or nil. The caller removes that file after Open.
	Replaced []byte
	// Follower is set in a process that does not lead. It only keeps its file, and returns entries
	// that the store has lost.
	Follower bool
	// Led reports whether a follower has seen a leader at work, which has compared the store with its
	// own file. Until then a follower does not replace a lost file: if it came to lead, it would take
	// a copy of a restored store for a witness. Nil means that it has.
	Led func() bool
	// CheckMark reports whether a database shows that it has not been restored since renew was last called.
	// Only a leader calls it. Nil means that the store cannot show that.
	CheckMark func() (unchanged bool, renew func())
	Limit     int              // of entries; default DefaultLimit, and at least 100
	Logger    *slog.Logger     // default: none
	Now       func() time.Time // default time.Now
}

// Journal is a node's journal. It is safe for concurrent use. Change, Record, State, Ended, All and
// Has also work on a nil Journal, which records nothing.
type Journal struct {
	o     Options
	queue queue

	// writing is held during every change. It guards the fields up to mu.
	writing sync.Mutex
	file    file
	heads   map[string][]byte // as this process last saw them
	stamp   int64             // the highest so far
	synced  time.Time         // when the copies were last compared
	marked  time.Time         // when the last mark was written
	opened  time.Time         // the last mark that the store had at Open
	waiting atomic.Bool       // for Options.Led; Ready reads it without the lock
	settled bool              // RolledBack has nothing to add
	// unchanged means that the database showed at Open that it had not been restored.
	unchanged bool

	version atomic.Uint64 // see Version

	// mu guards the fields below. They change only while writing is held too.
	mu      sync.RWMutex
	entries entries
	counts  map[Kind]int
	fault   error // of the file
}

// Open merges the file with the store's copy, and records a restore if it finds one. A file that
// cannot be used is not an error: see [Journal.Fault]. The errors are those of the store.
func Open(ctx context.Context, o Options) (*Journal, error) {
	o.Limit = max(100, cmp.Or(o.Limit, DefaultLimit))
	o.Logger = cmp.Or(o.Logger, slog.New(slog.DiscardHandler))
	if o.Now == nil {
		o.Now = time.Now
	}
	j := &Journal{o: o, file: file{path: o.Path}, entries: entries{}}
	unchanged, renew := j.checkDatabase()
	j.unchanged = unchanged
	if err := j.sync(ctx, true); err != nil {
		return nil, fmt.Errorf("reading the journal of revocations: %w", err)
	}
	j.mark(ctx)
	renew()
	return j, nil
}

// State returns the latest recorded state of a thing, or "" if there is none.
func (j *Journal) State(key Key) string {
	if j == nil {
		return ""
	}
	j.mu.RLock()
	defer j.mu.RUnlock()
	return j.entries[key].State
}

// Ended reports whether the latest recorded state of a thing is [Ended].
func (j *Journal) Ended(key Key) bool { return j.State(key) == Ended }

// Has reports whether there is an entry of any of the kinds.
func (j *Journal) Has(kinds ...Kind) bool {
	if j == nil {
		return false
	}
	j.mu.RLock()
	defer j.mu.RUnlock()
	return slices.ContainsFunc(kinds, func(kind Kind) bool { return j.counts[kind] > 0 })
}

// All returns the states of all things of one kind.
func (j *Journal) All(kind Kind) States {
	if j == nil {
		return nil
	}
	j.mu.RLock()
	defer j.mu.RUnlock()
	return j.entries.states(kind)
}

func (all entries) states(kind Kind) States {
	states := States{}
	for key, e := range all {
		if key.Kind == kind {
			states[key] = e.State
		}
	}
	return states
}

// Version returns a number that grows whenever the entries change.
func (j *Journal) Version() uint64 { return j.version.Load() }

// Fault returns why the file cannot be read or written, or nil. While there is a fault, entries
// reach only the store, and a restore would lose them.
func (j *Journal) Fault() error {
	j.mu.RLock()
	defer j.mu.RUnlock()
	return j.fault
}

// Change records the difference that a write is about to make to the things in a document. A thing
// that disappears has ended. A new thing is recorded only if the journal knows it from before, as
// when a removed member joins again. The errors are those of Record.
func (j *Journal) Change(ctx context.Context, before, after States) error {
	changed := States{}
	for key, state := range before {
		if next := cmp.Or(after[key], Ended); next != state {
			changed[key] = next
		}
	}
	for key, state := range after {
		if before[key] == "" && j.State(key) != "" {
			changed[key] = state
		}
	}
	return j.Record(ctx, changed)
}

// Record stores states, and returns when they are safe on disk. If the caller's own write then
// fails or is cut off by a crash, the next start completes it. The errors are those of the store,
// and the caller must then give up its write. A fault of the file never holds up a revocation.
func (j *Journal) Record(ctx context.Context, states States) error {
	if j == nil || len(states) == 0 {
		return nil
	}
	group := j.queue.join(states)
	j.writing.Lock()
	defer j.writing.Unlock()
	if j.queue.take(group) {
		group.err = j.record(context.WithoutCancel(ctx), group.states)
	}
	if group.err != nil {
		return fmt.Errorf("writing the journal of revocations: %w", group.err)
	}
	return nil
}

// record is Record for a caller that holds writing.
func (j *Journal) record(ctx context.Context, states States) error {
	fresh := j.stamped(states, j.entries)
	if len(fresh) == 0 {
		return nil
	}
	if err := j.save(ctx, fresh, nil); err != nil {
		return err
	}
	// After a crash here, the next start copies the entries from the store to the file.
	j.mu.Lock()
	for key, e := range fresh {
		if j.entries[key].State == "" {
			j.counts[key.Kind]++
		}
		j.entries[key] = e
	}
	j.version.Add(1)
	j.mu.Unlock()
	j.writeFile(fresh)
	if len(j.entries) > j.o.Limit {
		return j.trim(ctx)
	}
	return nil
}

// trim forgets old entries. A later restore of a copy that is older than they are is incomplete.
func (j *Journal) trim(ctx context.Context) error {
	kept := maps.Clone(j.entries)
	horizon := j.stamped(kept.nextHorizon(), kept)
	kept.merge(horizon)
	if err := j.save(ctx, horizon, kept.forget()); err != nil {
		return err
	}
	j.replace(kept)
	j.writeFile(horizon)
	return nil
}

// stamped makes entries of the states that differ from the known ones.
func (j *Journal) stamped(states States, known entries) entries {
	fresh := entries{}
	for key, state := range states {
		if known[key].State != state {
			j.stamp = max(j.stamp+1, j.o.Now().UnixMicro())
			fresh[key] = entry{Key: key, State: state, Stamp: j.stamp}
		}
	}
	return fresh
}

func (j *Journal) replace(all entries) {
	counts := all.counts()
	j.mu.Lock()
	defer j.mu.Unlock()
	j.entries, j.counts = all, counts
	j.version.Add(1)
}

// save writes entries to the store and deletes others. The newest entries go first, so that the
// record of a restore is there before the evidence for it disappears.
func (j *Journal) save(ctx context.Context, fresh entries, deleted []Key) error {
	var values []store.StateValue
	for _, e := range slices.Backward(fresh.sorted()) {
		values = append(values, store.StateValue{Space: entrySpace, Key: e.storeKey(), Value: e.encode()})
	}
	for _, key := range deleted {
		values = append(values, store.StateValue{Space: entrySpace, Key: key.storeKey()})
	}
	if len(values) == 0 {
		return nil
	}
	head := store.StateValue{Space: headSpace, Key: "leader", Value: strconv.AppendInt(nil, j.stamp, 10)}
	if j.o.Follower {
		head.Key = "follower"
	}
	for batch := range slices.Chunk(append(values, head), batchSize) {
		if err := j.o.Store.PutStates(ctx, batch); err != nil {
			return err
		}
	}
	j.heads[head.Key] = head.Value
	return nil
}

func (k Key) storeKey() string { return string(k.Kind) + " " + hex.EncodeToString(k.Hash[:]) }

// writeFile adds entries to the file, and logs when that begins or ceases to fail.
func (j *Journal) writeFile(fresh entries) {
	err := j.file.write(fresh, j.entries)
	switch {
	case err != nil && j.fault == nil:
		j.o.Logger.Warn("revocations cannot be kept outside the data folder, so a restore could undo them: set "+
			"origin.signed_file to a file in a folder that the node can write, and copy this file along with it",
			"file", j.o.Path, "error", err)
	case err == nil && j.fault != nil:
		j.o.Logger.Info("revocations are kept outside the data folder again", "file", j.o.Path)
	}
	j.mu.Lock()
	defer j.mu.Unlock()
	j.fault = err
}
