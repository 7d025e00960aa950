package node

import (
	"context"

	"mirnode/internal/logs/logindex"
	"mirnode/translog"
)

// openIndex makes the verifiable index of a node with a log. It needs the federation and the issuers.
func (p *parts) openIndex() error {
	if p.key == nil {
		return nil
	}
	origin := p.config.LogOrigin()
	signer, err := translog.NewSigner(origin.String(), p.key)
	if err != nil {
		return err
	}
	options := logindex.Options{
		Store: p.store, Origin: origin, Signer: signer,
		Withheld: p.issuing.withheld.Record, Holders: p.issuing.directory.Holders,
		Shared: p.sharing.onDatabase(), Follower: p.sharing.follows(),
		Now: p.now, Logger: p.logger.With("package", "logindex"),
	}
	if p.federation != nil {
		options.Registry, options.Client = p.federation.Registry(), p.peerClient
	}
	p.index, err = logindex.New(options)
	return err
}

// keepIndex keeps the index up to date until ctx ends.
func (p *parts) keepIndex(ctx context.Context) {
	if p.index != nil {
		p.index.Run(ctx)
	}
}
