package node

import (
	"context"

	"mirnode/discovery"
	"mirnode/gossip/peers"
	"mirnode/history"
	histories "mirnode/internal/rules/sharing"
	"mirnode/internal/view"
)

// historyConnections bounds the requests of one [parts.historyPeers] that wait for the same peer.
const historyConnections = 16

// sharedHistories has the node's part in the histories that people share.
type sharedHistories struct {
	exchange     *histories.Exchange
	linksChanged view.Signal
}

// openHistories connects the accounts and the access log with those of the named peers.
func (p *parts) openHistories(context.Context) (view.Part, error) {
	lookups, err := p.config.DiscoveryConfig(p.logger)
	if err != nil {
		return view.Part{}, err
	}
	options := discovery.PeerOptions{Connections: historyConnections}
	if options.Source, err = p.config.PeerSource(); err != nil {
		return view.Part{}, err
	}
	calls, err := discovery.NewPeerClient(lookups, options)
	if err != nil {
		return view.Part{}, err
	}
	questions, err := discovery.NewPeerClient(lookups, options)
	if err != nil {
		return view.Part{}, err
	}
	var public history.Counter = p.keyFacts.History
	if p.selecting.claims != nil {
		public = p.selecting.claims
	}
	exchange := &histories.Exchange{
		Accounts: p.accounts, Counter: p.privateEvents().Counter(public), Issuers: p.issuing.directory,
		Blocks: p.blocks, Questions: p.historyPeers(questions),
		Queries: &history.Queries{
			Node: p.config.Domain, Network: p.config.LogOrigin().Network, Key: p.key, Log: p.audit,
			Counter: p.privateEvents().Counter(p.subjectCounter()), Secret: p.keptFromPeers,
			Verifier: p.verifier, Peers: p.historyPeers(calls), Now: p.now,
		},
	}
	p.histories.exchange = exchange
	part := view.Part{Close: func() error {
		calls.CloseIdleConnections()
		questions.CloseIdleConnections()
		return nil
	}}
	if p.accounts != nil {
		part.Jobs = []view.Job{exchange.Notifier(p.feed, &p.histories.linksChanged)}
	}
	return part, nil
}

// historyPeers reaches the peers apart from the mirror, so that a busy shop cannot hold the mirror up.
func (p *parts) historyPeers(outside peers.HTTP) history.Peers {
	return struct {
		*peers.Registry
		*peers.Client
	}{p.federation.Registry(), peers.NewClient(outside, unreported{}, p.config.Domain)}
}
