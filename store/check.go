package store

import (
	"context"
	"fmt"

	"mirnode/protocol"
	"mirnode/store/internal/dbfile"
	"mirnode/store/internal/envelope"
	"mirnode/store/internal/logdb"
	"mirnode/store/kv"
	"mirnode/translog"
)

// DB returns log.db, for backups. It must only be read.
func (s *Store) DB() kv.DB { return s.db.DB }

// Check reads everything: each record must have the hash that its log entry names, and the entries of each log must
// make the root of its checkpoint. It verifies no signatures, and returns the first fault.
func (s *Store) Check(ctx context.Context) error {
	logs, _ := s.LogStatuses(0, s.Stats().Logs)
	return s.view(ctx, func(tx kv.Tx) error {
		for i := range logs {
			if err := s.checkRoot(ctx, tx, &logs[i].Checkpoint, logs[i].Origin); err != nil {
				return fmt.Errorf("the log %s: %w", logs[i].Origin, err)
			}
		}
		if err := checkPrivate(tx); err != nil {
			return err
		}
		return s.db.EachRecord(tx, 1, s.counts.lastSeq.Load(), func(r *envelope.Decoded) error {
			if r.Damaged || !r.Erased && !s.isLogged(tx, r) {
				return fmt.Errorf("record %d is damaged", r.Seq)
			}
			return ctx.Err()
		})
	})
}

func (s *Store) checkRoot(ctx context.Context, tx kv.Tx, signed *translog.Checkpoint, origin string) error {
	log, _ := s.logs.find(origin)
	var tree translog.Frontier
	err := logdb.ReadEntries(log.entries(tx), 0, signed.Size, func(e protocol.Entry) error {
		tree.Append(translog.LeafHash(e.Canonical()))
		return ctx.Err()
	})
	if err == nil && signed.Size > 0 && tree.Root() != signed.Root {
		return fmt.Errorf("its %d entries do not produce the root that was signed", signed.Size)
	}
	return err
}

func (s *Store) isLogged(tx kv.Tx, r *envelope.Decoded) bool {
	entry := protocol.Entry{Record: r.RecordHash} // of a node without a log
	// A record from another branch of a frozen log has no entry either.
	if log := s.logs.numbered(r.First.Log); log != nil && !s.logs.snapshot(log).Frozen {
		entry, _ = logdb.DecodeEntry(log.entries(tx).Get(dbfile.Number(r.First.Index)))
	}
	parsed, err := protocol.ParseRecord(r.Kind, r.Raw)
	return err == nil && parsed.RecordHash() == entry.Record
}
