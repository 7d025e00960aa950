package node

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync/atomic"
	"time"

	"mirnode/gossip/mirror"
	"mirnode/gossip/peers"
	"mirnode/internal/trust/declaration"
	"mirnode/internal/trust/keyhistory"
	"mirnode/internal/trust/logtime"
	"mirnode/protocol"
	"mirnode/store"
)

// observersEvery is how often the list of observers is brought up to date.
const observersEvery = time.Second

// observerList has the nodes whose word about keys and logs counts, each with its registrable
// domain. It is a copy, so that the store's hooks and readers need no lock of the federation.
type observerList struct {
	current atomic.Pointer[map[string]string]
	mirror  *mirror.Mirror // nil at a follower, which takes the list from the leader's bulletin
}

func (l *observerList) get() map[string]string { return *l.current.Load() }

func (l *observerList) domains() []string { return slices.Sorted(maps.Keys(l.get())) }

// follow keeps the list equal to that of the mirror's quorum, until ctx ends.
func (l *observerList) follow(ctx context.Context) {
	ticker := time.NewTicker(observersEvery)
	defer ticker.Stop()
	for l.mirror != nil {
		select {
		case <-ctx.Done():
			return
		case <-ticker.C:
			observers := l.mirror.Observers()
			l.current.Store(&observers)
		}
	}
}

// prepareKeyHistory makes the parts that the store's hook tells about new records. They get the
// store from openKeyHistory.
func (p *parts) prepareKeyHistory() {
	c := p.config
	configured := make(map[string]string)
	for _, name := range append([]string{c.Domain}, c.Peers.Domains...) {
		if domain, err := protocol.ParseDomain(name); err == nil {
			configured[domain] = peers.RegistrableDomain(domain)
		}
	}
	p.observers.current.Store(&configured)
	node := c.LogOrigin().Domain
	p.logTimes = logtime.New(logtime.Options{
		Node: node, Key: p.key, Observers: p.observers.get, Quorum: c.Peers.Quorum,
		Append: func(ctx context.Context, s protocol.Statement) (store.Appended, error) {
			return p.store.AppendStatement(ctx, s)
		},
		Clock: p.clocks.Ready, Now: p.now, Logger: p.logger.With("package", "logtime"),
	})
	p.declarations.Register(protocol.KindLateEntries,
		declaration.Rule{Learned: func(d protocol.Declaration) { p.logTimes.Learned(d) }})
	p.keyHistory = keyhistory.New(keyhistory.Options{
		Node: node, Network: protocol.Network(c.Network), Observers: p.observers.get, Quorum: c.Peers.Quorum,
		Declared: p.declaredOfKey, LoggedAt: p.logTimes.LoggedAt, LookUp: p.discoverer.Keys, Now: p.now,
	})
}

// openKeyHistory reads the evidence about late entries from the open store.
func (p *parts) openKeyHistory(ctx context.Context) error {
	p.keyHistory.Store = p.store
	err := p.store.EachDeclaration(ctx, protocol.KindLateEntries, func(d store.LoggedDeclaration) error {
		p.logTimes.Learned(d.Declaration)
		return nil
	})
	if err != nil {
		return fmt.Errorf("reading the statements about late entries: %w", err)
	}
	return nil
}

// declaredOfKey returns what has been declared about a domain's key.
func (p *parts) declaredOfKey(domain, fingerprint string) keyhistory.Declared {
	s := p.keyStatus.Status(domain, fingerprint)
	return keyhistory.Declared{RevokedAt: s.RevokedAt, CompromisedSince: s.CompromisedSince, Continues: s.Continues}
}
