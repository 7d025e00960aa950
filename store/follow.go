package store

import (
	"context"

	"mirnode/protocol"
	"mirnode/store/internal/envelope"
	"mirnode/store/kv"
)

// Committed returns a channel that gets a value after a commit, or after several. It is for one reader.
func (s *Store) Committed() <-chan struct{} { return s.committed }

// Follow reads up to limit records behind the one with the Seq after, in order of arrival, and returns
// the wanted ones and the Seq of the last that it read. It leaves out erased and damaged records.
// wanted gets the domain of a claim as the claim has it; it must neither wait nor call the store.
func (s *Store) Follow(
	ctx context.Context, after uint64, limit int, wanted func(kind protocol.Kind, domain []byte) bool,
) (records []Record, last uint64, err error) {
	last = min(after+uint64(limit), s.counts.lastSeq.Load())
	err = s.view(ctx, func(tx kv.Tx) error {
		return s.db.EachRecord(tx, after+1, last, func(r *envelope.Decoded) error {
			if r.Erased || r.Damaged || !wanted(r.Kind, r.Domain) {
				return nil
			}
			err := s.complete(r, tx)
			if err == nil {
				records = append(records, keep(&r.Record))
			}
			return err
		})
	})
	return records, last, err
}
