package node

import (
	"context"
	"crypto/ed25519"
	"slices"

	"mirnode/discovery"
	"mirnode/internal/serving/peers"
	histories "mirnode/internal/serving/rules/sharing"
	"mirnode/internal/serving/services/history"
	"mirnode/internal/serving/view"
)

// historyConnections bounds the requests of one [parts.historyPeers] that wait for the same peer.
const historyConnections = 16

// sharedHistories has the node's part in the histories that people share.
type sharedHistories struct {
	exchange     *histories.Exchange
	linksChanged view.Signal
}

// openHistories connects the accounts and the access log with those of other nodes.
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
		Public: public, Private: p.privateEvents(), Events: p.events, Blocks: p.blocks, Questions: p.historyPeers(questions),
		Mirrored: mirroredNodes{p.federation.Registry()}, Lost: p.feed.EventsLost,
		Queries: &history.Queries{
			Node: p.config.Domain, Network: p.config.LogOrigin().Network, Key: p.key, Log: p.audit,
			Counter: p.privateEvents().Counter(p.subjectCounter()), Secret: p.keptFromPeers,
			Verifier: p.verifier, KeyStatus: p.keyFacts.Status, Peers: p.historyPeers(calls), Now: p.now,
			Logger: p.logger,
		},
	}
	p.histories.exchange = exchange
	part := view.Part{Close: func() error {
		calls.CloseIdleConnections()
		questions.CloseIdleConnections()
		return nil
	}}
	if p.accounts != nil {
		part.Jobs = []view.Job{
			exchange.Notifier(p.feed, &p.histories.linksChanged), exchange.Follower(), exchange.SilenceChecker(),
		}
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

// mirroredNodes are the peers, and the nodes whose logs they relay. Blocked nodes are in neither list.
type mirroredNodes struct{ *peers.Registry }

func (m mirroredNodes) Nodes() (domains []string) {
	for _, peer := range m.Admitted() {
		domains = append(domains, peer.Domain)
	}
	for _, log := range m.Relayed() {
		domains = append(domains, log.Origin.Domain)
	}
	slices.Sort(domains)
	return slices.Compact(domains)
}

func (m mirroredNodes) LogKey(domain string) ed25519.PublicKey {
	if peer, admitted := m.Peer(domain); admitted {
		return peer.LogKey
	}
	log, _ := m.RelayedOf(domain)
	return log.Key
}
