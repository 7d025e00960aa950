package node

import (
	"context"
	"crypto/ed25519"
	"fmt"
	"path/filepath"
	"strings"

	"mirnode/internal/serving/logs/owner"
	"mirnode/internal/serving/view"
	"mirnode/node/internal/settings"
	"mirnode/protocol"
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
		Learned:       p.runtime.Learned, Erased: p.recordErasure, Relearning: p.relearning,
		CheckLogs: p.checkOwner, UserErased: p.userErased,
		MayEnd: p.issuing.mayEnd, Left: p.issuing.left, LoggedAt: p.keyFacts.Times.LoggedAt,
		Unheard:    p.observers.excludes,
		BelievedAt: p.keyFacts.Times.AtHome, Direct: &p.issuing,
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
	part := view.Part{Retire: p.store.Retire, Close: p.closeStore}
	if !p.sharing.onDatabase() {
		p.rememberMasterKey()
		part.Jobs = []view.Job{p.pathJob()}
	}
	return part, nil
}

// checkOwner refuses the data of another domain or network, and warns of data that an earlier release has mixed.
func (p *parts) checkOwner(logs []store.LogStatus) error {
	self := owner.Node{Domain: p.config.Domain, Network: protocol.Network(p.config.Network)}
	if p.key != nil {
		self.Key = p.key.Public().(ed25519.PublicKey)
	}
	if err := self.Check(logs); err != nil {
		return err
	}
	if p.foreignLogs = self.Foreign(logs); p.foreignLogs != nil {
		p.logger.Warn("the data is mixed with that of another domain or network, whose records the node serves too",
			"logs", strings.Join(p.foreignLogs, ", "), "hint", owner.Repair)
	}
	return nil
}
