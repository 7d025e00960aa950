package store

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"mirnode/protocol"
	"mirnode/store/internal/envelope"
	"mirnode/store/kv"
)

// dropBatch is how many records DropClaims reads in one view, and so drops in one transaction.
const dropBatch = 2_048

// DropClaims removes the claims of other nodes' logs for which unwanted returns true, and returns
// their number. It never drops a claim that one of this node's own logs has. Unlike an erased claim, a
// dropped one is simply not found, and it can be stored again. Entries and proofs stay as they are.
//
// unwanted gets the claim's domain in lower case, and must neither wait nor call the store. After an
// error, which is one of reading or writing, the call can be repeated.
func (s *Store) DropClaims(
	ctx context.Context, unwanted func(domain string, positions []LogPosition) bool,
) (dropped int, err error) {
	for from, last := uint64(1), s.counts.lastSeq.Load(); from <= last; from += dropBatch {
		var seqs []uint64
		err := s.view(ctx, func(tx kv.Tx) error {
			return s.db.EachRecord(tx, from, min(from+dropBatch-1, last), func(r *envelope.Decoded) error {
				if s.droppable(tx, r, unwanted) {
					seqs = append(seqs, r.Seq)
				}
				return nil
			})
		})
		if err == nil && len(seqs) > 0 {
			err = s.drop(ctx, seqs, unwanted)
		}
		if err != nil {
			return dropped, err
		}
		dropped += len(seqs)
	}
	return dropped, nil
}

func (s *Store) droppable(tx kv.Tx, r *envelope.Decoded, unwanted func(string, []LogPosition) bool) (yes bool) {
	local := s.logs.local.Load()
	if r.Kind != protocol.KindClaim || r.Damaged || r.Erased || local == nil || r.First.Log == 0 ||
		s.complete(r, tx) != nil {
		return false
	}
	own := local.origin.Domain + "/" // the names of all its epochs begin like this
	if !slices.ContainsFunc(r.Positions, func(p LogPosition) bool { return strings.HasPrefix(p.Origin, own) }) {
		kv.Call(func() { yes = unwanted(strings.ToLower(string(r.Domain)), r.Positions) })
	}
	return yes
}

// drop replaces claims by stubs without a reason. It asks about each again, because a client may have
// submitted it meanwhile.
func (s *Store) drop(ctx context.Context, seqs []uint64, unwanted func(string, []LogPosition) bool) error {
	return s.submit(ctx, &request{mirror: true, weight: len(seqs), work: func(t *transaction) (refused, failed error) {
		for _, seq := range seqs {
			r, err := t.read(seq)
			if err != nil || !s.droppable(t.tx, &r, unwanted) {
				continue
			}
			if err := t.replaceByStub(&r, false, ""); err != nil {
				return nil, err
			}
			if err := s.db.Shrunk(t.records, seq); err != nil {
				return nil, err
			}
			t.statements++ // it no longer counts as a claim
		}
		return nil, nil
	}}).err
}

// Refill is Process for entries that were processed before, whose claims were left out or dropped. The
// outcomes may have any indexes. Those of entries whose bodies are already missing or in quarantine
// change nothing, so the call can be repeated. Errors: those of Process. It returns ErrFull while the
// log has so many missing bodies that more could hold up its mirror.
func (s *Store) Refill(ctx context.Context, origin string, outcomes []Outcome) error {
	log, held := s.logs.find(origin)
	if !held {
		return fmt.Errorf("%w: the log %s", ErrNotFound, origin)
	}
	if len(outcomes) == 0 {
		return nil
	}
	first, last := outcomes[0].Index, outcomes[0].Index
	for i := range outcomes {
		first, last = min(first, outcomes[i].Index), max(last, outcomes[i].Index)
	}
	if len(outcomes) > MaxOutcomes || last-first >= MaxEntries || last >= s.logs.snapshot(log).Processed {
		return fmt.Errorf("%w: outcomes for the entries %d to %d of %s", ErrInvalid, first, last, origin)
	}
	entries, err := s.entries(log, first, last+1)
	if err != nil {
		return err
	}
	prepared, r := make([]processing, len(outcomes)), &request{mirror: true}
	for i, o := range outcomes {
		if err := s.prepareOutcome(&prepared[i], o, log, entries[o.Index-first], r); err != nil {
			return err
		}
	}
	r.work = func(t *transaction) (refused, failed error) { return t.refill(log, prepared) }
	return s.submit(ctx, r).err
}

func (t *transaction) refill(log *originLog, prepared []processing) (refused, failed error) {
	if t.peek(log).Missing >= MaxMissing/2 {
		return fmt.Errorf("%w: %d missing bodies of %s", ErrFull, t.peek(log).Missing, log.name), nil
	}
	for i := range prepared {
		st := &prepared[i]
		// A refusal may have been counted before.
		if st.State == Refused || t.backlog().Misses(log.number, st.Index) ||
			st.State != Held && t.backlog().Holds(&st.entry.Record) {
			continue
		}
		if err := t.process(t.change(log), st); err != nil {
			return nil, err
		}
	}
	return nil, nil
}
