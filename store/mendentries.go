package store

import (
	"bytes"
	"context"
	"encoding/hex"

	"mirnode/protocol"
	"mirnode/store/internal/logdb"
	"mirnode/store/internal/logtree"
	"mirnode/translog"
)

// MendEntries repairs the damaged log entries that the store cannot make again by itself, which
// Stats.DamagedSpans counts. For each span of at most 256 entries, it calls fetch with the indexes from
// start to end, exclusive. fetch passes each peer's entries to offer, until offer returns true. Only
// entries that the log's signed tree proves are kept. The errors are those of reading and writing.
func (s *Store) MendEntries(
	ctx context.Context, fetch func(log protocol.Origin, start, end uint64, offer func([]protocol.Entry) bool),
) (err error) {
	for _, span := range s.logs.rebuilt.Lost() {
		log := s.logs.numbered(span.Log)
		end := min(span.Start+translog.TileWidth, s.logs.snapshot(log).size)
		fetch(log.origin, span.Start, end, func(entries []protocol.Entry) (whole bool) {
			whole, err = s.offerEntries(ctx, log, span, entries)
			return whole || err != nil
		})
		if err != nil {
			return err
		}
	}
	return nil
}

func (s *Store) offerEntries(
	ctx context.Context, log *originLog, span logtree.Span, entries []protocol.Entry,
) (whole bool, _ error) {
	var mended []logtree.Mended
	err := s.readTree(log, func(tree *logtree.Tree) (err error) {
		whole, err = tree.Offer(span.Start, entries)
		mended = tree.Mended()
		return err
	})
	if err != nil || !whole {
		return false, err
	}
	err = s.mirrorWork(ctx, 0, func(t *transaction) (refused, failed error) { return nil, t.putMended(log, mended) })
	s.logs.rebuilt.SetLost(span, err != nil)
	return err == nil, err
}

// writeMended has the committer write what was mended. It does not wait: what cannot be written now is
// found again.
func (s *Store) writeMended(log *originLog, found []logtree.Mended) {
	if len(found) == 0 {
		return
	}
	r := &request{ctx: noContext, answer: make(chan answer, 1), mirror: true, weight: 1}
	r.work = func(t *transaction) (refused, failed error) { return nil, t.putMended(log, found) }
	select {
	case s.mirrored <- r:
	default:
	}
}

// putMended writes the corrections that the file does not have yet, and logs the first of them.
func (t *transaction) putMended(log *originLog, found []logtree.Mended) error {
	logged := false
	for _, m := range found {
		written, err := t.putCorrection(log, m)
		if err != nil {
			return err
		}
		if written && !logged {
			t.changed = true
			logged = true
			t.store.logger.Warn("damage in the tree of a log was repaired; check the disk",
				"log", log.name, "in", string(m.Bucket), "key", hex.EncodeToString(m.Key))
		}
	}
	return nil
}

func (t *transaction) putCorrection(log *originLog, m logtree.Mended) (written bool, _ error) {
	if m.Aside {
		if bytes.Equal(logdb.SpareEntry(t.tx, log.number, beUint64(m.Key)), m.Value) {
			return false, nil
		}
		return true, logdb.PutSpareEntry(t.tx, log.number, beUint64(m.Key), m.Value)
	}
	bucket := t.tx.Bucket(m.Bucket).Bucket(log.key())
	if stored := bucket.Get(m.Key); len(stored) != len(m.Value) || bytes.Equal(stored, m.Value) {
		return false, nil
	}
	return true, bucket.Put(m.Key, m.Value)
}

// keepSpare keeps a second copy of an entry that has no record from which it could be made again.
func (t *transaction) keepSpare(log *originLog, index uint64, entry protocol.Entry) error {
	if t.store.options.Shared != nil || entry.Kind != protocol.KindAuditRoot && entry.Kind != protocol.KindIndexRoot {
		return nil
	}
	return logdb.PutSpareEntry(t.tx, log.number, index, logdb.EncodeEntry(entry))
}
