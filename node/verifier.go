package node

import (
	"context"
	"crypto/ed25519"

	"mirnode/gossip/mirror"
	"mirnode/internal/serving/peers"
	"mirnode/internal/serving/trust/declaration"
	"mirnode/internal/serving/trust/keymemory"
	"mirnode/internal/serving/trust/misses"
	"mirnode/internal/serving/view"
	"mirnode/node/internal/settings"
	"mirnode/protocol"
	"mirnode/verifier"
)

func (p *parts) openDiscovery(context.Context) (_ view.Part, err error) {
	p.misses = misses.New(p.now)
	hooks := settings.DiscoveryHooks{Observed: p.keysSeen, SeenIn: p.keySeenIn, Memory: keyRecall{p, p.misses}}
	if p.discoverer, err = p.config.NewDiscoverer(p.logger, hooks); err != nil {
		return view.Part{}, err
	}
	if p.config.IsMirror() {
		p.mirroring.keys = keymemory.New(p.discoverer, p.now)
	}
	return view.Part{Close: p.discoverer.Close}, nil
}

// keySeenIn is discovery's hook for the channels of a key. If the store fails, the key gets no verdict.
func (p *parts) keySeenIn(ctx context.Context, domain, fingerprint string) []protocol.Channel {
	channels, err := p.keyFacts.History.SeenIn(ctx, domain, fingerprint)
	if err != nil {
		p.logger.Debug("cannot tell whether a key is gone", "domain", domain, "error", err)
	}
	return channels
}

// openVerifier makes what checks records, and what the store needs for its own log: the node's key and
// its clock. Later parts register the rules of their kinds of declarations.
func (p *parts) openVerifier(context.Context) (_ view.Part, err error) {
	c := p.config
	p.clocks = peers.NewClocks(c.Domain, mirror.DefaultAhead, p.now, p.elapsed())
	if c.Domain != "" {
		if p.key, err = c.OpenNodeKey(p.logger); err != nil {
			return view.Part{}, err
		}
		p.fingerprint = protocol.Fingerprint(p.key.Public().(ed25519.PublicKey))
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
	return p.keyFacts.Status.Revoked(p.config.Domain, p.fingerprint)
}
