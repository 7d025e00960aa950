package node

import (
	"crypto/ed25519"

	"mirnode/internal/trust/declaration"
	"mirnode/protocol"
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

// ownKeyRevoked reports whether the node's own key is revoked.
func (p *parts) ownKeyRevoked() bool {
	if p.key == nil {
		return false
	}
	return p.keyStatus.Revoked(p.config.Domain, protocol.Fingerprint(p.key.Public().(ed25519.PublicKey)))
}
