package store

import (
	"context"
	"encoding/json"
	"errors"

	"mirnode/internal/format/signedfile"
	"mirnode/store/internal/logdb"
	"mirnode/store/kv"
	"mirnode/translog"
)

// InheritSigned makes the closed store in a folder require the last checkpoint that another log.db has of the node's
// log, as [Store.RequireCheckpoint] does. It reports whether old has one that can be read, and is no shorter than the
// store's own. The errors are those of opening and writing the store.
func InheritSigned(ctx context.Context, dir string, old kv.DB, origin string) (found bool, _ error) {
	last, readable := lastSigned(old, origin)
	if !readable || len(last.Root) != translog.HashSize {
		return false, nil
	}
	s, err := Open(dir, Options{})
	if err != nil {
		return false, err
	}
	if known, _ := lastSigned(s.DB(), origin); known.Size > last.Size { // old has lost the end, or has begun anew
		return false, s.Close()
	}
	return true, errors.Join(s.keepRequired(ctx, last.Of(origin)), s.Close())
}

// lastSigned returns the longest checkpoint of a log that a log.db has or requires. It is zero if there is none.
func lastSigned(db kv.DB, origin string) (last signedfile.Checkpoint, readable bool) {
	err := db.View(func(tx kv.Tx) error {
		_ = json.Unmarshal(logdb.StateValue(tx, signedSpace, origin), &last) // most logs require none
		return kv.Each(tx.Bucket(logdb.LogsBucket), func(_, value []byte) error {
			var h logdb.Header
			if json.Unmarshal(value, &h) == nil && h.Origin == origin && h.CheckpointSize >= last.Size {
				last = signedfile.Checkpoint{Size: h.CheckpointSize, Root: h.CheckpointRoot, Note: string(h.Checkpoint)}
			}
			return nil
		})
	})
	return last, err == nil
}
