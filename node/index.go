package node

import (
	"context"

	"mirnode/internal/logindex"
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
	p.index, err = logindex.New(logindex.Options{
		Store: p.store, Origin: origin, Signer: signer, Registry: p.federation.Registry(), Client: p.peerClient,
		Withheld: p.issuing.withheld.Record, Holders: p.issuing.directory.Holders,
		Now: p.now, Logger: p.logger.With("package", "logindex"),
	})
	return err
}

// keepIndex keeps the index up to date until ctx ends.
func (p *parts) keepIndex(ctx context.Context) {
	if p.index != nil {
		p.index.Run(ctx)
	}
}
