package store

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"mirnode/store/internal/logdb"
	"mirnode/store/kv"
)

// Bounds of the state that other parts of the node keep here.
const (
	MaxStateBytes = 64 << 10 // of a value
	MaxStateKeys  = 100_000  // of a space
	maxStateName  = 512      // bytes of a key or a space; the longest name of a log fits
	maxSpaces     = 64
)

// PutState sets the value of a key in a space, and returns when it is safe on disk; an empty value
// removes the key. It is for small values that seldom change: peers' backoff, or checkpoints that
// were witnessed. Errors: ErrInvalid past a bound, ErrFull, and those of writing.
func (s *Store) PutState(ctx context.Context, space, key string, value []byte) error {
	return s.PutStates(ctx, []StateValue{{space, key, value}})
}

// StateValue is the value of a key in a space. An empty value removes the key.
type StateValue struct {
	Space, Key string
	Value      []byte
}

// PutStates is PutState for several values, which it writes in order and with one sync. After
// ErrFull, the values before the one that had no room are written.
func (s *Store) PutStates(ctx context.Context, values []StateValue) error {
	values, size := slices.Clone(values), 0
	for i, v := range values {
		if v.Space == "" || v.Key == "" || max(len(v.Space), len(v.Key)) > maxStateName ||
			len(v.Value) > MaxStateBytes {
			return fmt.Errorf("%w: state %q, %q of %d bytes", ErrInvalid, v.Space, v.Key, len(v.Value))
		}
		values[i].Value = bytes.Clone(v.Value)
		size += len(v.Value)
	}
	return s.mirrorWork(ctx, size, func(t *transaction) (refused, failed error) {
		for _, v := range values {
			if refused, failed = t.putState(v.Space, v.Key, v.Value); refused != nil || failed != nil {
				break
			}
		}
		return refused, failed
	})
}

func (t *transaction) putState(space, key string, value []byte) (refused, failed error) {
	spaces := t.tx.Bucket(logdb.StateBucket)
	bucket := spaces.Bucket([]byte(space))
	if bucket == nil {
		if n := spaces.Sequence(); n >= maxSpaces {
			return fmt.Errorf("%w: %d spaces of state", ErrFull, n), nil
		} else if err := spaces.SetSequence(n + 1); err != nil {
			return nil, err
		}
		var err error
		if bucket, err = t.tx.CreateBucket(logdb.StateBucket, []byte(space)); err != nil {
			return nil, err
		}
		t.changed = true
	}
	t.noteState(space, key)
	sealed := logdb.Seal([]byte(space), []byte(key), value)
	return t.setCounted(bucket, []byte(key), sealed, MaxStateKeys, fmt.Sprintf("keys in the state %q", space))
}

// State returns all keys and values of a space. It fails if one of them is damaged, unless the node can
// find that value out again.
func (s *Store) State(space string) (map[string][]byte, error) { return StateIn(s.db, space) }

// StateIn is [Store.State] for a log.db whose store need not be open.
func StateIn(db kv.DB, name string) (map[string][]byte, error) {
	var space logdb.Space
	err := db.View(func(tx kv.Tx) error {
		space = logdb.ReadSpace(tx, name)
		return space.Err()
	})
	return space.Values, err
}

// ReadState is [Store.State] for the folder of a store that is not open. It changes nothing and
// reads nothing else, so it may succeed where Open fails. Errors: fs.ErrNotExist if the folder has
// no store, and those of kv.OpenBolt.
func ReadState(dir, space string) (map[string][]byte, error) {
	path := filepath.Join(dir, logdb.Name)
	if _, err := os.Stat(path); err != nil {
		return nil, err
	}
	db, err := kv.OpenBolt(path, time.Second)
	if err != nil {
		return nil, err
	}
	values, err := StateIn(db, space)
	return values, errors.Join(err, db.Close())
}
