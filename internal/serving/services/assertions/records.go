package assertions

import (
	"context"

	"mirnode/client"
	"mirnode/internal/base/strictjson"
	"mirnode/protocol"
	"mirnode/store"
)

// AppendRecords appends an object that has, by their IDs, the proofs of some assertions without their
// receipts. It ends with the proof that fills the room, which is in bytes. It also leaves out the
// assertions that are unknown, withheld or damaged, for which [Service.AppendGet] gives the reason.
func (s *Service) AppendRecords(ctx context.Context, b []byte, ids []string, room int) ([]byte, error) {
	b = append(b, '{')
	start := len(b)
	written := make(map[string]bool)
	for _, id := range ids {
		if written[id] || len(b)-start >= room {
			continue
		}
		proof, err := s.recordsOf(ctx, id)
		if store.RecordDamaged(err) {
			continue
		}
		if err != nil {
			return b, err
		}
		if proof.Record == "" {
			continue
		}
		if len(b) > start {
			b = append(b, ',')
		}
		b = appendProof(append(strictjson.AppendString(b, id), ':'), &proof)
		written[id] = true
	}
	return append(b, '}'), nil
}

// recordsOf returns an assertion's proof without receipts. It is empty if the node cannot hand it out.
func (s *Service) recordsOf(ctx context.Context, id string) (client.Proof, error) {
	hash, err := protocol.ParseAssertionID(id)
	if err != nil {
		return client.Proof{}, err
	}
	state, err := s.held(ctx, hash)
	if err != nil || state == nil || s.withheld.Assertion(state.IDHash, state.Issuer) != nil {
		return client.Proof{}, err
	}
	return s.proofOf(ctx, state, withoutReceipt)
}

// withoutReceipt is the prover that needs no log.
func withoutReceipt(_ context.Context, raw []byte, _ [32]byte) (*client.ProvenRecord, error) {
	return &client.ProvenRecord{Record: string(raw)}, nil
}
