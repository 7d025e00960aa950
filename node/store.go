package node

import (
	"context"
	"fmt"
	"path/filepath"

	"mirnode/internal/view"
	"mirnode/node/internal/settings"
	"mirnode/store"
)

// openStore opens the store, with the runtime's hooks.
func (p *parts) openStore(context.Context) (view.Part, error) {
	log, err := p.logOptions()
	if err != nil {
		return view.Part{}, err
	}
	setting, options := "data_dir", store.Options{
		Log: log, Logger: p.logger.With("package", "store"), Now: p.now, FlushClaims: p.config.Store.MergeClaims,
		QueueRequests: p.config.Store.QueueRequests,
		Learned:       p.runtime.Learned, Erased: p.recordErasure, Relearning: p.rolledBack,
		MayEnd: p.issuing.mayEnd, Left: p.issuing.left, LoggedAt: p.keyFacts.Times.LoggedAt,
	}
	if p.sharing.onDatabase() {
		setting = "store.url"
		p.shareStore(&options)
	}
	p.revoking.untouched = p.dataFolder().Untouched()
	if p.store, err = store.Open(filepath.Join(p.config.DataDir, settings.StoreFolder), options); err != nil {
		return view.Part{}, fmt.Errorf("%s: %w", setting, err)
	}
	p.store.PreloadCodes()
	p.declarations.Store = p.store
	return view.Part{Retire: p.store.Retire, Close: p.closeStore}, nil
}
