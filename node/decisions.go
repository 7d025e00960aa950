package node

import (
	"context"

	"mirnode/internal/moderation/block"
	"mirnode/internal/moderation/decision"
	"mirnode/protocol"
)

// openDecisions reads what the operator has decided. It needs the journal of revocations.
func (p *parts) openDecisions(ctx context.Context) (err error) {
	options := decision.Options{
		Store: p.store, Journal: p.revoking.journal, Node: p.config.LogOrigin().Domain,
		Network: protocol.Network(p.config.Network), Logger: p.logger.With("package", "decision"), Now: p.now,
	}
	if !p.sharing.follows() {
		options.Key = p.key
	}
	if p.decisions, err = decision.Open(ctx, options); err != nil {
		return err
	}
	p.declarations.Register(protocol.KindDecision, p.decisions.Rule())
	p.blocks, err = block.Open(block.Options{
		Store: p.store, Decisions: p.decisions, Node: options.Node, File: p.config.Blocklist,
		Follower: p.sharing.follows(), Logger: p.logger.With("package", "block"),
		BeforePurge: func(ctx context.Context) error { return p.index.Sync(ctx) }, // the index is opened later
	})
	return err
}
