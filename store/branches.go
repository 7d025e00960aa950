package store

import (
	"context"
	"fmt"
	"slices"

	"mirnode/internal/format/vindex"
	"mirnode/protocol"
)

// A frozen log keeps the entries of one branch. This file adds the records of its other branches.
// Such a record has its position in that branch, but neither an entry nor a receipt.

// Adopt stores the Held records among the outcomes, which belong to entries in another branch of a
// frozen log. It ignores all other outcomes, so the caller has to try those entries again. The call can
// be repeated. Errors: ErrInvalid if the log is not a frozen mirror, and those of Process.
func (s *Store) Adopt(ctx context.Context, origin string, entries []protocol.Entry, outcomes []Outcome) error {
	log, err := s.frozenMirror(origin)
	if err != nil {
		return err
	}
	if len(outcomes) != len(entries) || len(outcomes) > MaxOutcomes {
		return fmt.Errorf("%w: %d outcomes for %d entries", ErrInvalid, len(outcomes), len(entries))
	}
	prepared, r := make([]*processing, 0, len(outcomes)), &request{mirror: true}
	for i, o := range outcomes {
		// A record that both branches have stays at the position for which it has a receipt.
		if o.State != Held || slices.Contains(o.Replaces, entries[i].Record) {
			continue
		}
		st := new(processing)
		if err := s.prepareOutcome(st, o, log, entries[i], r); err != nil {
			return err
		}
		prepared = append(prepared, st)
	}
	if len(prepared) == 0 {
		return nil
	}
	r.work = func(t *transaction) (refused, failed error) {
		c := t.change(log)
		for _, st := range prepared {
			if st.item != nil && vindex.Covers(st.entry.Kind) {
				c.state.Unindexed, t.changed = true, true
			}
			if err := t.storeBody(c, st); err != nil {
				return nil, err
			}
		}
		return nil, nil
	}
	return s.submit(ctx, r).err
}

// SetMerged sets [LogStatus.Merged]. Errors: ErrInvalid if the log is not a frozen mirror, and those
// of writing.
func (s *Store) SetMerged(ctx context.Context, origin string, merged bool) error {
	log, err := s.frozenMirror(origin)
	if err != nil {
		return err
	}
	return s.mirrorWork(ctx, 0, func(t *transaction) (refused, failed error) {
		t.change(log).state.Merged, t.changed = merged, true
		return nil, nil
	})
}

func (s *Store) frozenMirror(origin string) (*originLog, error) {
	log, held := s.logs.find(origin)
	if !held || log == s.logs.local.Load() || !s.logs.snapshot(log).Frozen {
		return nil, fmt.Errorf("%w: %s is not a frozen mirror", ErrInvalid, origin)
	}
	return log, nil
}

// inOtherBranch reports whether a record's position lies in a branch of its log that is not held.
func (s *Store) inOtherBranch(log *originLog, index uint64, record [32]byte) bool {
	state := s.logs.snapshot(log)
	if !state.Frozen {
		return false
	}
	if index >= state.size {
		return true
	}
	entries, err := s.entries(log, index, index+1)
	return err == nil && len(entries) == 1 && entries[0].Record != record
}
