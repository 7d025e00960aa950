package node

import (
	"context"
	"crypto/ed25519"
	"time"

	"mirnode/gossip/peers"
	"mirnode/internal/trust/declaration"
	"mirnode/internal/trust/keystatus"
	"mirnode/protocol"
	"mirnode/store"
)

// newDeclarations returns the service at which the parts register the rules of their kinds. It gets
// its store once that is open.
func (p *parts) newDeclarations() *declaration.Service {
	return &declaration.Service{
		Verifier: p.verifier, Node: p.config.Domain, Network: protocol.Network(p.config.Network), Now: p.now,
	}
}

// learned is the store's hook for new records.
func (p *parts) learned(r protocol.Record) {
	p.issuing.learned(r)
	p.declarations.Learned(r)
	p.keyHistory.Learned(r)
}

// newKeyStatus returns an empty index of what is declared about keys. The verifier needs it before
// the store is open.
func (p *parts) newKeyStatus() *keystatus.Index {
	return keystatus.New(keystatus.Options{
		Keys: p.discoverer, Observers: p.observers.domains, Owner: peers.RegistrableDomain, Now: p.now,
		LoggedAt: func(at store.LogPosition) time.Time { return p.logTimes.LoggedAt(at) }, // logTimes is made later
	})
}

// loadKeyStatus reads the declarations about keys, and has new ones checked and indexed.
func (p *parts) loadKeyStatus(ctx context.Context) error {
	for _, kind := range keystatus.Kinds() {
		p.declarations.Register(kind, p.keyStatus.Rule())
	}
	return p.keyStatus.Load(ctx, p.store)
}

// ownKeyRevoked reports whether the node's own key is revoked.
func (p *parts) ownKeyRevoked() bool {
	if p.key == nil {
		return false
	}
	return p.keyStatus.Revoked(p.config.Domain, protocol.Fingerprint(p.key.Public().(ed25519.PublicKey)))
}
