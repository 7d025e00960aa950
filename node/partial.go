package node

import (
	"context"

	"mirnode/gossip/mirror"
	"mirnode/internal/serving/logs/partial"
	"mirnode/internal/serving/peers"
	"mirnode/internal/serving/services/history"
	"mirnode/internal/serving/view"
)

// selecting has the parts of a partial node. They are nil at a node that holds all claims.
type selecting struct {
	keeper *partial.Keeper
	claims *partial.Claims
}

// openSelection records which claims the node keeps, before the mirror leaves any out.
func (p *parts) openSelection(ctx context.Context) (_ view.Part, err error) {
	p.selecting.keeper, err = partial.Open(ctx, partial.Options{
		Selection: p.config.Selection(), Store: p.store, Domain: p.config.LogOrigin().Domain,
		Follower: p.sharing.follows(), Clock: p.clockWrong, Now: p.now, Logger: p.logger.With("package", "partial"),
	})
	p.connectSelection(partial.Peers{}) // a node with a domain replaces them
	return view.Part{}, err
}

// mirrorSelection returns the selection for the mirror, or nil for all claims.
func (p *parts) mirrorSelection() mirror.Selection {
	if p.selecting.keeper == nil {
		return nil
	}
	return p.selecting.keeper
}

// fetchFromPeers lets readers of a partial node have claims that it does not hold.
func (p *parts) fetchFromPeers(outside peers.HTTP) {
	p.connectSelection(partial.Peers{
		Admitted: p.federation.Registry().Admitted, Verify: p.observers.mirror.VerifyClaims,
		Get:     peers.NewClient(outside, unreported{}, p.config.Domain).Get,
		Blocked: func(domain string) bool { return p.blocks.Blocked("", domain) != "" },
	})
}

func (p *parts) connectSelection(others partial.Peers) {
	if k := p.selecting.keeper; k != nil {
		p.selecting.claims = partial.NewClaims(k, p.keyFacts.History, others, p.config.Keep.CacheMB*1_000_000)
	}
}

// subjectCounter returns what knows all claims about a subject.
func (p *parts) subjectCounter() history.Counter {
	if p.selecting.claims == nil {
		return p.store
	}
	return p.selecting.claims
}

// unreported keeps readers' look-ups out of the peers' health. Otherwise a reader who used up this
// node's rate limit at a peer would interrupt the mirroring of that peer.
type unreported struct{}

func (unreported) Report(string, error, int64) {}
func (unreported) Sent(string, int64)          {}

// openRefilling has a partial node drop and fetch claims, which takes the mirror.
func (p *parts) openRefilling(context.Context) (view.Part, error) {
	if p.selecting.keeper == nil {
		return view.Part{}, nil
	}
	return p.selecting.keeper.Part(p.observers.mirror), nil
}
