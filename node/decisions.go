package node

import (
	"context"

	"mirnode/internal/serving/moderation/block"
	"mirnode/internal/serving/moderation/decision"
	"mirnode/internal/serving/view"
	"mirnode/protocol"
)

// openDecisions reads what the operator has decided. It needs the journal of revocations.
func (p *parts) openDecisions(ctx context.Context) (_ view.Part, err error) {
	options := decision.Options{
		Store: p.store, Journal: p.revoking.journal, Node: p.config.LogOrigin().Domain,
		Network: protocol.Network(p.config.Network), Logger: p.logger.With("package", "decision"), Now: p.now,
	}
	if !p.sharing.follows() {
		options.Key = p.key
	}
	if p.decisions, err = decision.Open(ctx, options); err != nil {
		return view.Part{}, err
	}
	p.declarations.Register(protocol.KindDecision, p.decisions.Rule())
	return p.decisions.Part(), nil
}

func (p *parts) openBlocks(context.Context) (_ view.Part, err error) {
	p.blocks, err = block.Open(block.Options{
		Store: p.store, Decisions: p.decisions, Node: p.config.LogOrigin().Domain, File: p.config.Blocklist,
		Logger: p.logger.With("package", "block"),
		Issuers: func() block.Issuers {
			if p.issuing.directory == nil { // it is opened later, and a node without a domain has none
				return nil
			}
			return p.issuing.directory
		},
		BeforePurge: func(ctx context.Context) error { return p.index.Sync(ctx) },
	})
	if err != nil {
		return view.Part{}, err
	}
	return p.blocks.Part(), nil
}
