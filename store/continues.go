package store

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"

	"mirnode/protocol"
	"mirnode/store/internal/logdb"
	"mirnode/store/kv"
	"mirnode/translog"
)

// Continues returns nil if the store is a later state of another log.db: it has the same identity, and each of the
// node's own logs begins with all the entries that old has of it. Otherwise the error says what differs, or what
// cannot be read.
func (s *Store) Continues(ctx context.Context, old kv.DB) error {
	local := s.logs.local.Load()
	if local == nil {
		return errors.New("the store has no log of its own")
	}
	var own []logdb.Header
	err := old.View(func(tx kv.Tx) error {
		if !s.db.HasIdentityOf(tx) {
			return errors.New("the node's present data has not come from those files")
		}
		return kv.Each(tx.Bucket(logdb.LogsBucket), func(_, value []byte) error {
			var h logdb.Header
			if err := json.Unmarshal(value, &h); err != nil {
				return err
			}
			origin, err := protocol.ParseOrigin(h.Origin)
			if err == nil && sameNode(origin, local.origin) {
				own = append(own, h)
			}
			return err
		})
	})
	if err != nil {
		return err
	}
	for _, h := range own {
		if err := s.beginsWith(ctx, h); err != nil {
			return err
		}
	}
	return nil
}

// beginsWith returns nil if the store has all the entries under the checkpoint in a log's header.
func (s *Store) beginsWith(ctx context.Context, h logdb.Header) error {
	if h.CheckpointSize == 0 {
		return nil
	}
	held, _ := s.LogStatus(h.Origin)
	if held.Checkpoint.Size < h.CheckpointSize {
		return fmt.Errorf("the node's present data has only %d of their %d entries of %s",
			held.Checkpoint.Size, h.CheckpointSize, h.Origin)
	}
	root, err := translog.AuthenticatedRoot(ctx, s.Tiles(h.Origin), held.Checkpoint, h.CheckpointSize)
	if err == nil && string(root[:]) != string(h.CheckpointRoot) {
		return fmt.Errorf("the node's present data has another history of %s", h.Origin)
	}
	return err
}
