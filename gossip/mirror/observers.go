package mirror

import (
	"errors"

	"mirnode/internal/serving/logs/owner"
	"mirnode/internal/serving/trust/quorum"
	"mirnode/internal/serving/trust/roll"
)

// Package roll decides whose word counts. This file connects it to the peer registry.

func (m *Mirror) openRoll() (err error) {
	o := roll.Options{Quorum: m.quorum, Store: m.store, Peers: m.registry}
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

// Roll returns the node's observers. Whoever runs the Mirror should save them every second or so.
func (m *Mirror) Roll() *roll.Roll { return m.roll }

func (m *Mirror) electorate() *quorum.Electorate { return m.roll.Electorate() }

// IsQuorum reports whether the nodes with these domains are a quorum of the peers that the operator
// names. As with observations of keys, nodes below one registrable domain count as one.
func (m *Mirror) IsQuorum(nodes []string) bool { return m.electorate().Present().Reached(nodes) }
