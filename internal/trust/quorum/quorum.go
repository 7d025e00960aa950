// Package quorum decides when enough other nodes agree for this node to believe them.
//
// A node relies on others for what it could not see itself: a key that is no longer published, an
// entry that was backdated, the log of a node that is gone. Domains are cheap, so two rules apply
// to all such questions:
//
//   - Only observers count. The caller chooses them from this node and the peers that its operator
//     has named.
//   - Observers with the same owner have one vote between them. A [Rule] says who the owner is.
//
// An [Electorate] holds the observers, their owners and the size of a quorum. [Voters] counts the
// answers to a yes-or-no question, and [Agreed] finds the value, such as a time, that a quorum
// supports. How much a node trusts its own eyes is left to the caller.
package quorum

import (
	"maps"
	"slices"
	"time"

	"mirnode/internal/format/lookalike"
)

// MinSize is the smallest quorum, since one dishonest observer must never be enough.
const MinSize = 2

// Rule tells observers apart.
type Rule int

const (
	// ByRegistrableDomain is the usual rule. It counts a.example.org and b.example.org as one
	// observer, but a.github.io and b.github.io as two.
	ByRegistrableDomain Rule = iota
	// ByZone is the stricter rule for sightings of issuers' domains. It also counts a.github.io and
	// b.github.io as one, because such names are free and one company answers for all of them.
	ByZone
)

// Owner returns the name under which a node votes. The node's domain must be in lower case.
func (r Rule) Owner(node string) string {
	if r == ByZone {
		return lookalike.Zone(node)
	}
	return lookalike.Registrable(node)
}

// Electorate is the nodes whose word counts, and how many of them must agree. It never changes, so
// it is safe for concurrent use.
type Electorate struct {
	size      int
	observers []string
	owners    map[string]string // by observer
}

// New returns the electorate of the observers with these domains, in which a quorum takes size
// different owners. A size below [MinSize] is raised to it.
func New(size int, rule Rule, observers ...string) *Electorate {
	e := &Electorate{size: max(size, MinSize), owners: make(map[string]string, len(observers))}
	for _, observer := range observers {
		if !e.Has(observer) {
			e.observers = append(e.observers, observer)
			e.owners[observer] = rule.Owner(observer)
		}
	}
	return e
}

// FromOwners is like [New] for the result of [Electorate.Owners]. It keeps the owners as they are,
// so that a follower counts as its leader does even if its public suffix list is different.
func FromOwners(size int, owners map[string]string) *Electorate {
	observers := slices.Sorted(maps.Keys(owners))
	return &Electorate{size: max(size, MinSize), observers: observers, owners: maps.Clone(owners)}
}

// Size returns how many different owners make a quorum.
func (e *Electorate) Size() int { return e.size }

// Has reports whether the node with this domain is an observer.
func (e *Electorate) Has(node string) bool {
	_, has := e.owners[node]
	return has
}

// Observers returns the observers' domains, in the order in which [New] got them. The caller must
// not change the result.
func (e *Electorate) Observers() []string { return e.observers }

// Owners returns a new map from each observer to its owner.
func (e *Electorate) Owners() map[string]string { return maps.Clone(e.owners) }

// Equal reports whether two electorates have the same observers, owners and size of a quorum.
func (e *Electorate) Equal(other *Electorate) bool {
	return e == other || e.size == other.size && maps.Equal(e.owners, other.owners)
}

// Reached reports whether the nodes with these domains include a quorum.
func (e *Electorate) Reached(nodes []string) bool { return len(e.distinct(nodes)) >= e.size }

// Voters returns the first observer of each owner who has made a statement that agrees, in the
// order of the statements. They are a quorum if there are at least [Electorate.Size] of them. Since
// agrees may cost a request, it is called only for statements that could still add a vote.
func Voters[S any](e *Electorate, statements []S, author func(S) string, agrees func(S) bool) (voters []string) {
	voted := make(map[string]bool)
	for _, s := range statements {
		node := author(s)
		if owner, counts := e.owners[node]; counts && !voted[owner] && agrees(s) {
			voted[owner] = true
			voters = append(voters, node)
		}
	}
	return voters
}

// Ranked takes votes by the domains of their nodes, and returns one vote for each owner, sorted by
// compare. An owner's vote is the one that sorts first among those of its observers. Equal votes
// keep the order of [Electorate.Observers].
func Ranked[V any](e *Electorate, votes map[string]V, compare func(a, b V) int) []V {
	var cast []string
	for _, observer := range e.observers {
		if _, voted := votes[observer]; voted {
			cast = append(cast, observer)
		}
	}
	slices.SortStableFunc(cast, func(a, b string) int { return compare(votes[a], votes[b]) })
	var ranked []V
	for _, voter := range e.distinct(cast) {
		ranked = append(ranked, votes[voter])
	}
	return ranked
}

// distinct returns the first observer of each owner among the nodes.
func (e *Electorate) distinct(nodes []string) []string {
	return Voters(e, nodes, func(node string) string { return node }, func(string) bool { return true })
}

// Agreed returns the boldest vote that a quorum supports. compare sorts bolder votes first, and a
// vote supports all that sort after it. If too few owners have voted, ok is false.
func Agreed[V any](e *Electorate, votes map[string]V, compare func(a, b V) int) (vote V, ok bool) {
	ranked := Ranked(e, votes, compare)
	if len(ranked) < e.size {
		return vote, false
	}
	return ranked[e.size-1], true
}

// Earliest returns the earliest time that a quorum of the votes goes back to, or zero without a
// quorum.
func (e *Electorate) Earliest(votes map[string]time.Time) time.Time {
	at, _ := Agreed(e, votes, time.Time.Compare)
	return at
}

// Latest returns the latest time that a quorum of the votes reaches, or zero without a quorum.
func (e *Electorate) Latest(votes map[string]time.Time) time.Time {
	at, _ := Agreed(e, votes, func(a, b time.Time) int { return b.Compare(a) })
	return at
}
