package store

import (
	"context"
	"errors"
	"fmt"

	"mirnode/protocol"
	"mirnode/store/internal/envelope"
	"mirnode/store/internal/privatedb"
	"mirnode/translog"
)

// PrivateProof proves, together with a private claim's salt, that a log commits to the claim.
type PrivateProof struct {
	Receipt *translog.Receipt   // claims of one list may share it, so it must not be changed
	List    *translog.ListProof // nil if the claim has an entry of its own
	Err     error               // concerns only this claim
}

func (c *HeldClaim) commitment() [32]byte { return protocol.Commitment(c.Salt, c.RecordHash) }

// entry returns the entry of a private claim. list is nil if the claim has an entry of its own.
func (c *HeldClaim) entry(list *privatedb.List) protocol.Entry {
	entry := protocol.Entry{IngestedAt: c.IngestedAt, Kind: protocol.KindPrivateClaim, Record: c.commitment()}
	if list != nil {
		entry.Record = list.Root()
	}
	return entry
}

// proof completes the receipt of a private claim's entry.
func (c *HeldClaim) proof(receipt *translog.Receipt, list *privatedb.List) PrivateProof {
	if list == nil {
		return PrivateProof{Receipt: receipt}
	}
	path, err := list.Prove(c.Seq, c.commitment())
	if err != nil {
		return PrivateProof{Err: err}
	}
	return PrivateProof{Receipt: receipt, List: path}
}

// proveAppended adds the proofs to the results of one request. Those of the new claims need no file.
func (s *Store) proveAppended(ctx context.Context, results []PrivateResult, list *privatedb.List, added *treeAppend) {
	var receipt *translog.Receipt
	var known []HeldClaim
	var knownResults []*PrivateResult
	for i := range results {
		switch r := &results[i]; {
		case r.Salt == nil:
		case r.Duplicate:
			known = append(known, r.HeldClaim)
			knownResults = append(knownResults, r)
		default:
			if receipt == nil {
				index := r.Positions[0].Index
				receipt = &translog.Receipt{
					Index: index, Entry: r.entry(list).Canonical(), Proof: added.Proof(int(index - added.first)),
					Checkpoint: added.checkpoint.Note,
				}
			}
			r.PrivateProof = r.proof(receipt, list)
		}
	}
	for i, proof := range s.ProvePrivate(ctx, known...) {
		knownResults[i].PrivateProof = proof
	}
}

// ProvePrivate returns a proof for each of some private claims that this store has returned, by the newest
// checkpoint of the log that has it. It builds the tree of a list once, so pass all claims in one call. A
// proof's error is ErrNotConfirmed if another try may succeed, or else one of reading.
func (s *Store) ProvePrivate(ctx context.Context, claims ...HeldClaim) []PrivateProof {
	byEntry := make(map[LogPosition][]int)
	for i := range claims {
		at := claims[i].Positions[0]
		byEntry[at] = append(byEntry[at], i)
	}
	proofs := make([]PrivateProof, len(claims))
	for _, sharing := range byEntry {
		receipt, list, err := s.privateReceipt(ctx, &claims[sharing[0]])
		for _, i := range sharing {
			if proofs[i].Err = err; err == nil {
				proofs[i] = claims[i].proof(&receipt, list)
			}
		}
	}
	return proofs
}

// privateReceipt returns the receipt of a private claim's entry, and the entry's list if it has one.
func (s *Store) privateReceipt(
	ctx context.Context, claim *HeldClaim,
) (receipt translog.Receipt, list *privatedb.List, err error) {
	at := claim.Positions[0]
	log, held := s.logs.find(at.Origin)
	if !held || s.logs.snapshot(log).checkpoint.Size <= at.Index {
		return receipt, nil, fmt.Errorf("%w: no checkpoint covers the claim yet", ErrNotConfirmed)
	}
	err = s.viewPrivate(ctx, func(db privatedb.DB) (err error) {
		list, err = db.List(envelope.Position{Log: log.number, Index: at.Index})
		return err
	})
	if err != nil {
		return receipt, nil, err
	}
	receipt, err = s.receipt(ctx, log, at.Index, claim.entry(list))
	if _, mismatch := errors.AsType[*CorruptError](err); mismatch && list == nil && s.isRemoved(ctx, claim) {
		err = fmt.Errorf("%w: the claim has just been removed with the rest of its list", ErrNotConfirmed)
	}
	return receipt, list, err
}

// isRemoved reports whether a private claim has been erased or undone since it was read.
func (s *Store) isRemoved(ctx context.Context, claim *HeldClaim) (removed bool) {
	_ = s.viewPrivate(ctx, func(db privatedb.DB) error { // the caller has an error to report already
		state := db.StateByID(claim.IDHash)
		removed = !state.Held() || state.Key.At.Seq() != claim.Seq
		return nil
	})
	return removed
}
