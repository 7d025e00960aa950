package store

import (
	"context"
	"fmt"

	"mirnode/protocol"
	"mirnode/store/internal/logdb"
	"mirnode/translog"
)

const (
	// MaxMirrors bounds the logs that are held.
	MaxMirrors = 1_024
	// MaxMirrorsPerDomain is how many logs of one domain (its epochs) may use any free place. Its
	// further logs leave the last reservedMirrors places to other domains.
	MaxMirrorsPerDomain = 8
	reservedMirrors     = MaxMirrors / 4
	// MaxAppendEntries is the most entries that one AppendEntries takes.
	MaxAppendEntries = 16_384

	// entriesPerClaim is how many entries cost a transaction as much as a claim.
	entriesPerClaim = 8
)

// OpenMirror creates an empty mirror of another node's log, if it is not held already. A log with a
// known fork is frozen from the start. Errors: ErrFull at MaxMirrors, and earlier for a
// domain that has MaxMirrorsPerDomain logs.
func (s *Store) OpenMirror(ctx context.Context, origin protocol.Origin) error {
	if _, err := protocol.ParseOrigin(origin.String()); err != nil {
		return fmt.Errorf("%w: %w", ErrInvalid, err)
	}
	if _, held := s.logs.find(origin.String()); held {
		return nil
	}
	return s.mirrorWork(ctx, 0, func(t *transaction) (refused, failed error) {
		if _, held := s.logs.find(origin.String()); held {
			return nil, nil
		}
		of := len(s.logs.of(origin.Domain))
		for _, log := range t.opened {
			if log.name == origin.String() {
				return nil, nil
			}
			if log.origin.Domain == origin.Domain {
				of++
			}
		}
		if of >= MaxMirrorsPerDomain && len(s.logs.all)+len(t.opened) >= MaxMirrors-reservedMirrors {
			return fmt.Errorf("%w: %d logs of %s are held", ErrFull, of, origin.Domain), nil
		}
		if len(s.logs.all)+len(t.opened) >= MaxMirrors {
			return fmt.Errorf("%w: %d logs are held", ErrFull, MaxMirrors), nil
		}
		log, err := s.createLog(t.tx, origin, len(t.opened))
		if err != nil {
			return nil, err
		}
		t.opened, t.changed = append(t.opened, log), true
		return nil, nil
	})
}

// AppendEntries appends entries to the mirror of a log, whose size must be start, and returns when
// they are safe on disk. The tree is computed, and must have the given root, for which the caller
// has a proof: it is that of a checkpoint, or AuthenticatedRoot returned it. If the checkpoint has
// just the new size, it becomes the mirror's; the caller has verified it. Another one is ignored.
//
// Errors: *RootError; ErrNotNext; ErrFrozen; ErrNotFound without a mirror; ErrInvalid for entries
// that no log can have, and for the local log; and those of AppendClaim.
func (s *Store) AppendEntries(
	ctx context.Context, origin string, start uint64, entries []protocol.Entry, root translog.Hash,
	checkpoint *translog.Checkpoint,
) error {
	log, held := s.logs.find(origin)
	switch {
	case !held:
		return fmt.Errorf("%w: no mirror of %s", ErrNotFound, origin)
	case log == s.logs.local.Load():
		return fmt.Errorf("%w: %s is the local log", ErrInvalid, origin)
	}
	return s.extend(ctx, log, start, entries, root, checkpoint)
}

// RelearnEntries is AppendEntries for the local log, when the peers hold more of it than this
// store, which was restored from an older backup. It works only before StartWriting, or while the
// log is Unheld; else it returns ErrInvalid. The bodies follow by Process.
func (s *Store) RelearnEntries(
	ctx context.Context, start uint64, entries []protocol.Entry, root translog.Hash, checkpoint *translog.Checkpoint,
) error {
	local := s.logs.local.Load()
	if local == nil || s.logs.writing.Load() && s.logs.unheld.Load() == nil {
		return fmt.Errorf("%w: the local log is being written, or there is none", ErrInvalid)
	}
	if s.options.Relearning != nil && len(entries) > 0 {
		if err := s.options.Relearning(ctx); err != nil {
			return err
		}
	}
	return s.extend(ctx, local, start, entries, root, checkpoint)
}

func (s *Store) extend(
	ctx context.Context, log *originLog, start uint64, entries []protocol.Entry, root translog.Hash,
	checkpoint *translog.Checkpoint,
) error {
	if len(entries) > MaxAppendEntries {
		return fmt.Errorf("%w: %d entries, at most %d", ErrInvalid, len(entries), MaxAppendEntries)
	}
	size := start + uint64(len(entries))
	if size > translog.MaxSize {
		return fmt.Errorf("%w: no log has %d entries", ErrInvalid, size)
	}
	if checkpoint != nil && (checkpoint.Size != size || checkpoint.Origin != log.name) {
		checkpoint = nil
	}
	if checkpoint != nil && checkpoint.Root != root {
		return &RootError{Origin: log.name, Size: size, Got: root, Want: checkpoint.Root}
	}
	if len(entries) == 0 && checkpoint == nil {
		return nil
	}
	// All expensive work is done here, since all callers wait for the committer.
	state := s.logs.snapshot(log)
	if err := state.takes(log, start); err != nil {
		return err
	}
	if len(entries) == 0 && state.checkpoint.Note != nil && state.checkpoint.Size == size {
		return nil // it has a checkpoint of this size, and needs no other
	}
	encoded, leaves, err := encodeEntries(entries)
	if err != nil {
		return err
	}
	treeAppend := translog.Grow(state.frontier, state.partialTiles, leaves)
	if got := treeAppend.Root(); got != root {
		return &RootError{Origin: log.name, Size: size, Got: got, Want: root}
	}
	removals := s.removalsIn(log, start, entries)
	return s.submit(ctx, &request{
		mirror: true, weight: 1 + len(entries)/entriesPerClaim, bytes: int64(len(entries)) * logdb.EntryBytes,
		work: func(t *transaction) (refused, failed error) {
			if err := t.peek(log).takes(log, start); err != nil {
				return err, nil
			}
			c := t.change(log)
			bucket := c.entries(t)
			for i, e := range encoded {
				if err := t.keepSpare(log, start+uint64(i), entries[i]); err != nil {
					return nil, err
				}
				if err := bucket.Put(t.numberKey(start+uint64(i)), e); err != nil {
					return nil, err
				}
			}
			if err := t.queueRecovered(removals); err != nil {
				return nil, err
			}
			if checkpoint != nil {
				c.state.setCheckpoint(*checkpoint)
				t.changed = true
			}
			if n := len(entries); n > 0 && log == s.logs.local.Load() { // its time goes on from there
				t.ingested, t.relearned = max(t.ingested, entries[n-1].IngestedAt.UnixMilli()), true
			}
			return nil, c.appendToTree(t, treeAppend)
		},
	}).err
}

// takes returns nil if the log takes entries from that index on.
func (s *logState) takes(log *originLog, start uint64) error {
	switch {
	case s.Frozen:
		return fmt.Errorf("%w: %s, %s", ErrFrozen, log.name, s.FrozenWhy)
	case s.size != start:
		return fmt.Errorf("%w: %s has %d entries here, these start at %d", ErrNotNext, log.name, s.size, start)
	}
	return nil
}

// lastMilli is the last time that an entry can have.
const lastMilli = 253_402_300_799_999

// encodeEntries encodes entries, and computes their leaf hashes. Errors: ErrInvalid for what has no
// canonical form.
func encodeEntries(entries []protocol.Entry) (encoded [][]byte, leaves []translog.Hash, err error) {
	encoded, leaves = make([][]byte, len(entries)), make([]translog.Hash, len(entries))
	var buffer [protocol.MaxEntryBytes]byte
	for i, e := range entries {
		milli := e.IngestedAt.UnixMilli()
		if _, err := protocol.ParseKind(string(e.Kind)); err != nil {
			return nil, nil, fmt.Errorf("%w: %w", ErrInvalid, err)
		}
		if milli < 0 || milli > lastMilli || e.IngestedAt.Nanosecond()%1_000_000 != 0 {
			return nil, nil, fmt.Errorf("%w: an entry of the time %s", ErrInvalid, e.IngestedAt)
		}
		encoded[i], leaves[i] = logdb.EncodeEntry(e), translog.LeafHash(e.AppendCanonical(buffer[:0]))
	}
	return encoded, leaves, nil
}
