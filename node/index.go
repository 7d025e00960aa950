package node

import (
	"context"
	"path/filepath"

	"mirnode/internal/serving/logs/logindex"
	"mirnode/internal/serving/view"
	"mirnode/node/internal/settings"
	"mirnode/translog"
)

// openIndex makes the verifiable index.
func (p *parts) openIndex(context.Context) (_ view.Part, err error) {
	options := logindex.Options{
		Store: p.store, Origin: p.config.Self(), RootEvery: p.config.Store.IndexRootEvery,
		Folder:   filepath.Join(p.config.DataDir, settings.StoreFolder),
		Withheld: p.issuing.withheld.Record, Holders: p.issuing.directory.Holders, Blocks: p.blocks.OfIssuer,
		Shared: p.sharing.onDatabase(), Follower: p.sharing.follows(),
		Now: p.now, Logger: p.logger.With("package", "logindex"),
	}
	if p.key != nil {
		if options.Signer, err = translog.NewSigner(options.Origin.String(), p.key); err != nil {
			return view.Part{}, err
		}
	}
	if p.federation != nil {
		options.Registry, options.Client = p.federation.Registry(), p.peerClient
	}
	if p.index, err = logindex.New(options); err != nil {
		return view.Part{}, err
	}
	return p.index.Part(), nil
}
