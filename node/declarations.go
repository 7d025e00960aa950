package node

import (
	"mirnode/internal/declaration"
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
}
