package store

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"mirnode/protocol"
	"mirnode/store/internal/logdb"
	"mirnode/store/kv"
	"mirnode/translog"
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
	return t.setCounted(bucket, []byte(key), value, MaxStateKeys, fmt.Sprintf("keys in the state %q", space))
}

// State returns all keys and values of a space.
func (s *Store) State(space string) (map[string][]byte, error) {
	values := make(map[string][]byte)
	err := s.db.Read(func(tx kv.Tx) error {
		bucket := tx.Bucket(logdb.StateBucket).Bucket([]byte(space))
		if bucket == nil {
			return nil
		}
		return kv.Each(bucket, func(k, v []byte) error {
			values[string(k)] = bytes.Clone(v)
			return nil
		})
	})
	return values, err
}

const (
	// MaxNoteBytes bounds a note.
	MaxNoteBytes = 2_048
	// MaxNotes bounds the notes that are kept.
	MaxNotes = 1_000_000
)

// PutNote sets the note on the assertion whose ID has this hash, and returns when it is safe on
// disk; an empty one removes it. A note is this node's own: no record and no log has it, and no
// peer gets it. The assertion need not be held yet. Errors: ErrInvalid past MaxNoteBytes, ErrFull
// at MaxNotes, and those of writing.
func (s *Store) PutNote(ctx context.Context, id [32]byte, note string) error {
	if len(note) > MaxNoteBytes {
		return fmt.Errorf("%w: a note of %d bytes, at most %d", ErrInvalid, len(note), MaxNoteBytes)
	}
	return s.submit(ctx, &request{weight: 1, bytes: int64(len(note)),
		work: func(t *transaction) (refused, failed error) {
			return t.setCounted(t.tx.Bucket(logdb.NotesBucket), id[:], []byte(note), MaxNotes, "notes")
		}}).err
}

// Note returns the note on the assertion whose ID has this hash, "" if there is none.
func (s *Store) Note(ctx context.Context, id [32]byte) (note string, err error) {
	err = s.view(ctx, func(tx kv.Tx) error {
		note = string(tx.Bucket(logdb.NotesBucket).Get(id[:]))
		return nil
	})
	return note, err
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
	values := make(map[string][]byte)
	err = db.View(func(tx kv.Tx) error {
		spaces := tx.Bucket(logdb.StateBucket)
		if spaces == nil || spaces.Bucket([]byte(space)) == nil {
			return nil
		}
		return kv.Each(spaces.Bucket([]byte(space)), func(k, v []byte) error {
			values[string(k)] = bytes.Clone(v)
			return nil
		})
	})
	return values, errors.Join(err, db.Close())
}

// Where the state has the last AuditRoot.
const auditRootSpace, auditRootKey = "audit", "root"

// AuditRoot is a root of the node's access log, and its entry in the local log.
type AuditRoot struct {
	Root translog.Hash
	LogPosition
}

// AppendAuditRoot appends an entry of protocol.KindAuditRoot to the local log, and returns when it is
// safe on disk. The entry has the root in place of a record's hash, and no body. After an error of
// the context nothing is written. Errors: ErrInvalid without a local log, and those of AppendClaim.
func (s *Store) AppendAuditRoot(ctx context.Context, root translog.Hash) (logged AuditRoot, err error) {
	if s.logs.local.Load() == nil {
		return logged, fmt.Errorf("%w: the node has no log", ErrInvalid)
	}
	err = s.submit(ctx, &request{weight: 1, waitForResult: true, work: func(t *transaction) (refused, failed error) {
		if err := s.localReady(); err != nil {
			return err, nil
		}
		p, err := t.appendEntry(protocol.KindAuditRoot, root)
		if err != nil {
			return nil, err
		}
		logged = AuditRoot{root, s.logs.exportedPosition(p)}
		value, err := json.Marshal(logged)
		if err != nil {
			return nil, err
		}
		return t.putState(auditRootSpace, auditRootKey, value)
	}}).err
	return logged, err
}

// LastAuditRoot returns what AppendAuditRoot wrote last, or the zero value. With it a caller that
// crashed finds out whether its root was logged.
func (s *Store) LastAuditRoot() (last AuditRoot, err error) {
	values, err := s.State(auditRootSpace)
	if value := values[auditRootKey]; err == nil && value != nil {
		err = json.Unmarshal(value, &last)
	}
	return last, err
}
