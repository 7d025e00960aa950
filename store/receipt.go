package store

import (
	"context"
	"errors"
	"fmt"

	"mirnode/protocol"
	"mirnode/translog"
)

// Receipt proves that the local log has the record with this hash, by its witnessed checkpoint if
// that covers the record, and otherwise by its current one. An erased record still has a receipt.
// Errors: ErrNotFound; ErrNotConfirmed while the local log is fetched from peers and no checkpoint
// covers the record yet.
func (s *Store) Receipt(ctx context.Context, recordHash [32]byte) (translog.Receipt, error) {
	return s.receiptFrom(ctx, recordHash, false)
}

// LogReceipt proves that a log has the record with this hash, by that log's own checkpoint: the
// local log if it has the record, else the first mirror that has it and holds a checkpoint which
// covers it. An erased record still has a receipt. Errors: ErrNotFound.
func (s *Store) LogReceipt(ctx context.Context, recordHash [32]byte) (translog.Receipt, error) {
	return s.receiptFrom(ctx, recordHash, true)
}

func (s *Store) receiptFrom(ctx context.Context, recordHash [32]byte, mirrors bool) (translog.Receipt, error) {
	record, err := s.Record(ctx, recordHash)
	if _, erased := errors.AsType[*ErasedError](err); err != nil && !erased {
		return translog.Receipt{}, err
	}
	local := s.logs.local.Load()
	var from *originLog
	var at LogPosition
	for _, p := range record.Positions {
		log, held := s.logs.find(p.Origin)
		if !held || log != local && (!mirrors || s.inOtherBranch(log, p.Index, recordHash)) {
			continue
		}
		if s.logs.snapshot(log).checkpoint.Size <= p.Index {
			if !mirrors {
				return translog.Receipt{}, fmt.Errorf("%w: no checkpoint covers the record yet", ErrNotConfirmed)
			}
			continue
		}
		if from == nil || log == local {
			from, at = log, p
		}
	}
	if from == nil {
		return translog.Receipt{}, fmt.Errorf("%w under a checkpoint of a log", ErrNotFound)
	}
	return s.receipt(ctx, from, at.Index, protocol.Entry{
		IngestedAt: at.IngestedAt, Kind: record.Kind, Record: recordHash,
	})
}

// receipt proves an entry by its log's witnessed checkpoint, or else by the newest one whose entries
// are all held.
func (s *Store) receipt(
	ctx context.Context, log *originLog, index uint64, entry protocol.Entry,
) (translog.Receipt, error) {
	state := s.logs.snapshot(log)
	if index < state.witnessed.Size {
		if receipt, err := s.receiptUnder(ctx, log, state.witnessed, index, entry); err == nil {
			return receipt, nil
		}
	}
	return s.receiptUnder(ctx, log, state.checkpoint, index, entry)
}

// ProveEntry returns an entry of a checkpoint's log, and its receipt under that checkpoint, which must
// be of the history that the store holds. Errors: ErrNotFound unless the store has all the checkpoint's
// entries and the index is among them, and those of reading.
func (s *Store) ProveEntry(
	ctx context.Context, checkpoint translog.Checkpoint, index uint64,
) (protocol.Entry, translog.Receipt, error) {
	log, held := s.logs.find(checkpoint.Origin)
	if !held || index >= checkpoint.Size || checkpoint.Size > s.logs.snapshot(log).size {
		return protocol.Entry{}, translog.Receipt{}, fmt.Errorf("%w: entry %d of %s", ErrNotFound, index, checkpoint.Origin)
	}
	entries, err := s.entries(log, index, index+1)
	if err != nil {
		return protocol.Entry{}, translog.Receipt{}, err
	}
	receipt, err := s.receiptUnder(ctx, log, checkpoint, index, entries[0])
	return entries[0], receipt, err
}

func (s *Store) receiptUnder(
	ctx context.Context, log *originLog, checkpoint translog.Checkpoint, index uint64, entry protocol.Entry,
) (translog.Receipt, error) {
	receipt := translog.Receipt{Index: index, Entry: entry.Canonical(), Checkpoint: checkpoint.Note}
	leaf := translog.LeafHash(receipt.Entry)
	var err error
	for _, unchecked := range []bool{true, false} { // a proof that is valid needs no verified tiles
		receipt.Proof, err = translog.InclusionProof(ctx, tiles{store: s, log: log, unchecked: unchecked}, index,
			checkpoint.Size)
		if err != nil {
			return translog.Receipt{}, err
		}
		if err = translog.CheckInclusion(leaf, index, checkpoint.Size, checkpoint.Root, receipt.Proof); err == nil {
			return receipt, nil
		}
	}
	return translog.Receipt{}, &CorruptError{File: s.db.Path, Reason: fmt.Sprintf("the log %s: %v", log.name, err)}
}
