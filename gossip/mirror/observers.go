package mirror

import (
	"errors"

	"mirnode/internal/serving/logs/owner"
	"mirnode/internal/serving/trust/quorum"
	"mirnode/internal/serving/trust/roll"
)

// Package roll decides whose word counts. This file connects it to the peer registry.

func (m *Mirror) openRoll() (err error) {
	o := roll.Options{Quorum: m.quorum, Store: m.store, Peers: admittedOnly{m.registry}}
	if registry, ok := m.registry.(roll.Peers); ok {
		o.Peers = registry
	}
	if m.own.Origin.Domain != owner.Nobody {
		o.Node = m.own.Origin.Domain
	}
	m.roll, err = roll.Open(o)
	if errors.Is(err, roll.ErrUnreadable) {
		m.log.Warn("this node has lost its past observers; name them again to restore their votes", "error", err)
		return nil
	}
	return err
}

// admittedOnly serves a Registry that knows only its admitted peers.
type admittedOnly struct{ Registry }

// NamedDomains implements [roll.Peers].
func (r admittedOnly) NamedDomains() map[string]bool {
	named := make(map[string]bool)
	for _, p := range r.Admitted() {
		if p.Configured {
			named[p.Domain] = true
		}
	}
	return named
}

// Blocked implements [roll.Peers]. Such a registry cannot tell a removal from a block, so it has no past observers.
func (r admittedOnly) Blocked(domain string) bool {
	p, admitted := r.Peer(domain)
	return !admitted || !p.Configured
}

// Roll returns the node's observers. Whoever runs the Mirror should save them every second or so.
func (m *Mirror) Roll() *roll.Roll { return m.roll }

func (m *Mirror) electorate() *quorum.Electorate { return m.roll.Electorate() }

// Observers returns the nodes whose new observations count, each with its registrable domain: this
// node, and the named peers that have neither closed nor forked. It answers from memory.
func (m *Mirror) Observers() map[string]string { return m.electorate().Present().Owners() }

// IsQuorum reports whether the nodes with these domains are a quorum of the peers that the operator
// names. As with observations of keys, nodes below one registrable domain count as one.
func (m *Mirror) IsQuorum(nodes []string) bool { return m.electorate().Present().Reached(nodes) }
