package node

import (
	"context"
	"crypto/ed25519"

	"mirnode/gossip/mirror"
	"mirnode/gossip/peers"
	"mirnode/internal/trust/declaration"
	"mirnode/internal/view"
	"mirnode/protocol"
	"mirnode/verifier"
)

func (p *parts) openDiscovery(context.Context) (_ view.Part, err error) {
	if p.discoverer, err = p.config.NewDiscoverer(p.logger, p.keysSeen); err != nil {
		return view.Part{}, err
	}
	return view.Part{Close: p.discoverer.Close}, nil
}

// openVerifier makes what checks records, and what the store needs for its own log: the node's key and
// its clock. Later parts register the rules of their kinds of declarations.
func (p *parts) openVerifier(context.Context) (_ view.Part, err error) {
	c := p.config
	p.clocks = peers.NewClocks(c.Domain, mirror.DefaultAhead, p.now, nil)
	if c.Domain != "" {
		if p.key, err = c.OpenNodeKey(p.logger); err != nil {
			return view.Part{}, err
		}
	}
	p.makeKeyFacts()
	p.verifier = verifier.New(p.discoverer, verifier.Options{
		Now: p.now, Clock: p.clockWrong, Accepted: p.keyUsed, Revoked: p.keyFacts.Status.Revoked,
	})
	p.declarations = &declaration.Service{
		Verifier: p.verifier, Node: c.Domain, Network: protocol.Network(c.Network), Now: p.now,
	}
	p.keyFacts.Register(p.declarations)
	return view.Part{Learned: p.declarations.Learned}, nil
}

// ownKeyRevoked reports whether the node's own key is revoked.
func (p *parts) ownKeyRevoked() bool {
	if p.key == nil {
		return false
	}
	return p.keyFacts.Status.Revoked(p.config.Domain, protocol.Fingerprint(p.key.Public().(ed25519.PublicKey)))
}
