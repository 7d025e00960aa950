package store

import (
	"bytes"
	"context"
	"fmt"
	"slices"

	"mirnode/store/internal/dbfile"
	"mirnode/store/internal/logdb"
	"mirnode/store/kv"
	"mirnode/translog"
)

// Cosigned is a checkpoint with the cosignatures that were collected for it.
type Cosigned struct {
	Size uint64
	Note []byte // the whole signed note; not to be changed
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

// witnessedSpace is the state that has each log's witnessed checkpoint, by the log's name. A value
// is the size (8 bytes), the root (32) and the signed note.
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
	v := logdb.StateValue(tx, witnessedSpace, log.name)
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
