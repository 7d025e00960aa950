package store

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"time"

	"mirnode/store/internal/logdb"
	"mirnode/store/kv"
	"mirnode/translog"
)

const (
	// MaxForks bounds the fork proofs that are kept. One is enough for each log.
	MaxForks = 1_024
	// maxForksOfOne bounds the proofs of one log.
	maxForksOfOne = 4

	frozenByFork = "it showed two histories"
)

// SavedFork is the proof that a log showed two histories.
type SavedFork struct {
	Proof   translog.Fork `json:"proof"`
	FoundAt time.Time     `json:"foundAt"`
	FoundBy string        `json:"foundBy"` // the domain of the node that found it
}

// SaveFork keeps a fork proof, which the caller has verified, and freezes the log, even if it is
// mirrored only later. It returns when that is safe on disk. Saving a proof again changes nothing.
// Past the bound on the proofs of one log, it freezes the log and drops the proof.
func (s *Store) SaveFork(ctx context.Context, f translog.Fork, foundBy string) error {
	proof, err := json.Marshal(f)
	if err != nil {
		return err
	}
	value, err := json.Marshal(SavedFork{Proof: f, FoundAt: s.options.Now().UTC(), FoundBy: foundBy})
	if err != nil {
		return err
	}
	origin, of := sha256.Sum256([]byte(f.Origin)), sha256.Sum256(proof)
	key := append(origin[:], of[:8]...)
	return s.mirrorWork(ctx, len(value), func(t *transaction) (refused, failed error) {
		bucket := t.tx.Bucket(logdb.ForksBucket)
		same, cursor := 0, bucket.Cursor()
		for k, _ := cursor.Seek(origin[:]); bytes.HasPrefix(k, origin[:]); k, _ = cursor.Next() {
			same++
		}
		if same == 0 && bucket.Sequence() >= MaxForks {
			return fmt.Errorf("%w: %d fork proofs", ErrFull, MaxForks), nil
		}
		if bucket.Get(key) == nil && same < maxForksOfOne {
			if err := t.putCounted(bucket, key, value); err != nil {
				return nil, err
			}
		}
		if log, held := s.logs.find(f.Origin); held {
			t.freeze(log, frozenByFork)
		}
		return nil, nil
	})
}

func (t *transaction) freeze(log *originLog, why string) {
	if t.peek(log).Frozen {
		return
	}
	c := t.change(log)
	c.state.Frozen, c.state.FrozenWhy, t.changed = true, why, true
}

// Freeze lets a log take no more entries, for a reason that users see. What it holds is still
// processed and served. Errors: ErrNotFound.
func (s *Store) Freeze(ctx context.Context, origin, why string) error {
	log, held := s.logs.find(origin)
	if !held {
		return fmt.Errorf("%w: the log %s", ErrNotFound, origin)
	}
	return s.mirrorWork(ctx, 0, func(t *transaction) (refused, failed error) {
		t.freeze(log, clipped(why))
		return nil, nil
	})
}

// Forks returns the fork proofs that are kept, by log.
func (s *Store) Forks(ctx context.Context) (found []SavedFork, err error) {
	err = s.view(ctx, func(tx kv.Tx) error {
		return kv.Each(tx.Bucket(logdb.ForksBucket), func(_, value []byte) error {
			var f SavedFork
			if err := json.Unmarshal(value, &f); err != nil {
				return &CorruptError{File: s.db.Path, Reason: "a fork proof is invalid"}
			}
			found = append(found, f)
			return nil
		})
	})
	return found, err
}

// forked reports whether there is a fork proof of the log whose name has this hash.
func forked(tx kv.Tx, origin [32]byte) bool {
	k, _ := tx.Bucket(logdb.ForksBucket).Cursor().Seek(origin[:])
	return bytes.HasPrefix(k, origin[:])
}
