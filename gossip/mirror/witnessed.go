package mirror

import (
	"context"
	"slices"

	"mirnode/internal/base/contain"
	"mirnode/internal/serving/peers"
	"mirnode/translog"
)

// FetchWitnessed asks each peer for the newest checkpoint of its log that independent witnesses
// have cosigned, so that receipts from the mirror carry their cosignatures too. It keeps only the
// cosignatures that it can verify: those of peers, and of the policy's witnesses. A peer without
// such a checkpoint is no error.
func (m *Mirror) FetchWitnessed(ctx context.Context, policy *translog.Policy) {
	for _, p := range m.registry.Admitted() {
		if err := contain.Call(m.log, func() error { return m.fetchWitnessed(ctx, p, policy) }); err != nil {
			m.log.Debug("a peer gave no witnessed checkpoint", "peer", p.Domain, "error", err)
		}
	}
}

func (m *Mirror) fetchWitnessed(ctx context.Context, p peers.Peer, policy *translog.Policy) error {
	held, ok := m.store.LogStatus(p.Origin.String())
	key, known := m.registry.OriginKey(held.Origin)
	complete := held.Witnessed.Size == held.Checkpoint.Size &&
		len(held.Witnessed.Cosigners(policy.Verifiers())) == len(policy.Witnesses)
	if !ok || !known || held.Frozen || held.Checkpoint.Size == 0 || complete {
		return nil
	}
	data, err := m.get(ctx, p, "/log/checkpoint?witnessed=true", translog.MaxNoteBytes)
	if err != nil {
		return err
	}
	c, err := translog.ParseCheckpoint(data, key)
	if err != nil || c.Size == 0 || c.Size > held.Checkpoint.Size || len(c.Cosigners(policy.Verifiers())) == 0 {
		return err
	}
	root, err := m.heldRoot(ctx, held, c.Size)
	if err != nil {
		return err
	}
	if root != c.Root {
		m.proveFork(ctx, p.Origin, c)
		return nil
	}
	verifiers := append(slices.Concat(policy.Verifiers(), c.CosignerVerifiers(m.cosignerKey)), key)
	if c, err = translog.KeepSignatures(c, verifiers); err != nil {
		return err
	}
	return m.store.SetWitnessed(ctx, c, policy)
}
