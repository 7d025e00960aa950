package logtime

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"mirnode/internal/reading/keyend"
	"mirnode/internal/serving/trust/quorum"
	"mirnode/protocol"
	"mirnode/store"
)

// This file dates the records of issuers, and those that take something back.

// AtHome returns when an issuer's home logged an assertion, a revocation or a successor.
//
// No other log has such a record, so a wrong finding could never be outweighed. Two kinds are therefore
// left out: one that differing clocks can explain, and a logged one about a whole log, which may only
// mean that the observer came across that log late.
func (t *Times) AtHome(p store.LogPosition) time.Time {
	believed := later(t.loggedAt(p, 1), t.privateFloor(p))
	if believed.Sub(p.IngestedAt) <= protocol.ClockSkew {
		return p.IngestedAt
	}
	return believed
}

// Dates says when a record that any node may log is believed to have existed.
type Dates struct {
	// Believed is the earliest time in a trusted log, or else when the record reached this node.
	Believed time.Time
	// By is the domain of the other node whose log gives Believed. It is "" if this node had the record first,
	// or if it takes a quorum of inherited observers to give that time.
	By string
	// Otherwise is what Believed would be without the logs of By.
	Otherwise time.Time
	// Claimed is the earliest time in any log that no evidence contradicts.
	Claimed time.Time
}

// Dates dates a record from its positions, and from when it reached this node. A thief can run a log of
// their own, so the trusted logs are those of this node, of its named peers, and of the issuer's home.
// atHome reports whether a position is in the last of these, and may be nil. The logs of inherited
// observers count only within a quorum.
func (t *Times) Dates(positions []store.LogPosition, arrived time.Time, atHome func(store.LogPosition) bool) Dates {
	type date struct {
		node string
		at   time.Time
	}
	trusted := []date{{"", arrived}}
	claimed := arrived
	if at := t.inheritedDate(positions); !at.IsZero() {
		trusted = append(trusted, date{"", at})
	}
	for _, p := range positions {
		at := t.uncontradicted(p)
		switch node := NodeOf(p); {
		case node == t.options.Node:
			trusted = append(trusted, date{"", at})
		case t.Named(node) && !t.options.Observers.Get().Excludes(node, p.Origin, p.Index):
			trusted = append(trusted, date{node, at})
		case atHome != nil && atHome(p):
			at = t.AtHome(p)
			trusted = append(trusted, date{node, at})
		}
		if at.Before(claimed) {
			claimed = at
		}
	}
	slices.SortFunc(trusted, func(a, b date) int { return cmp.Or(a.at.Compare(b.at), strings.Compare(a.node, b.node)) })
	first := trusted[0]
	next := slices.IndexFunc(trusted, func(d date) bool { return d.node == "" || d.node != first.node })
	return Dates{Believed: first.at, By: first.node, Otherwise: trusted[next].at, Claimed: claimed}
}

// uncontradicted returns the earliest time for an entry that all findings allow.
func (t *Times) uncontradicted(p store.LogPosition) time.Time {
	return later(t.LoggedAt(p), t.privateFloor(p))
}

// inheritedDate returns when a quorum of observers had logged a record. It is zero without a quorum, and if no
// inherited observer has logged the record, because the logs of the others need no quorum.
func (t *Times) inheritedDate(positions []store.LogPosition) time.Time {
	observers := t.options.Observers.Get()
	isInherited := func(p store.LogPosition) bool { return observers.Role(NodeOf(p)) == quorum.Inherited }
	if !slices.ContainsFunc(positions, isInherited) {
		return time.Time{}
	}
	votes := make(map[string]time.Time)
	for _, p := range positions {
		if node := NodeOf(p); !observers.Excludes(node, p.Origin, p.Index) {
			votes[node] = keyend.Earliest(votes[node], t.uncontradicted(p))
		}
	}
	return observers.Earliest(votes)
}

// Named reports whether a node is this one, or a peer that its operator names or once named.
func (t *Times) Named(node string) bool {
	return t.options.Observers.Get().Chosen(node) || (t.options.Named != nil && t.options.Named(node))
}

// Observes reports whether a node's word may count, alone or within a quorum.
func (t *Times) Observes(node string) bool {
	return t.Named(node) || t.options.Observers.Get().Has(node)
}

// NodeOf returns the domain of the node whose log has a position.
func NodeOf(p store.LogPosition) string {
	origin, _ := protocol.ParseOrigin(p.Origin) // the store holds only logs with valid names
	return origin.Domain
}
