// Package quorum decides when enough other nodes agree for this node to believe them.
//
// A node relies on others for what it could not see itself: a key that is no longer published, an
// entry that was backdated, the log of a node that is gone. Domains are cheap, so these rules apply
// to all such questions:
//
//   - Only observers count. Package roll chooses them.
//   - A quorum lies within one [Group] of observers.
//   - Observers with the same owner have one vote between them. A [Rule] says who the owner is.
//
// An [Electorate] holds the observers, their owners and the size of a quorum. [Voters] counts the
// answers to a yes-or-no question, and [Agreed] finds the value, such as a time, that a quorum
// supports. How much a node trusts its own eyes is left to the caller.
package quorum

import (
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
	described Description
	observers []string
	members   map[string]Member // by domain
	sizes     []int             // of a quorum in each group
	groupsOf  map[string][]int  // the indexes of each observer's groups
	present   *Electorate
}

// New returns the electorate of named observers with these domains, in which a quorum takes size
// different owners. A size below [MinSize] is raised to it.
func New(size int, rule Rule, observers ...string) *Electorate {
	d := Description{Size: size}
	for _, observer := range observers {
		d.Members = append(d.Members, Member{Domain: observer, Owner: rule.Owner(observer), Role: Named})
	}
	return From(d)
}

// Size returns how many different owners make a quorum.
func (e *Electorate) Size() int { return e.described.Size }

// Has reports whether the node with this domain is an observer.
func (e *Electorate) Has(node string) bool {
	_, has := e.members[node]
	return has
}

// Observers returns the observers' domains, in the order in which [New] got them. The caller must
// not change the result.
func (e *Electorate) Observers() []string { return e.observers }

// Reached reports whether the nodes with these domains include a quorum.
func (e *Electorate) Reached(nodes []string) bool {
	last, _ := e.firstQuorum(nodes)
	return last >= 0
}

// Among returns one observer for each owner among those of the nodes that make a quorum together, or nil.
func (e *Electorate) Among(nodes []string) []string {
	last, group := e.firstQuorum(nodes)
	if last < 0 {
		return nil
	}
	return Voters(e, nodes, identity, func(node string) bool { return slices.Contains(e.groupsOf[node], group) })
}

// firstQuorum returns the index of the first node that completes a quorum with earlier ones, or -1, and their group.
func (e *Electorate) firstQuorum(nodes []string) (last, group int) {
	owners := make([][]string, len(e.sizes))
	for i, node := range nodes {
		m, counts := e.members[node]
		for _, g := range e.groupsOf[node] {
			if counts && !slices.Contains(owners[g], m.Owner) {
				owners[g] = append(owners[g], m.Owner)
			}
			if len(owners[g]) >= e.sizes[g] {
				return i, g
			}
		}
	}
	return -1, 0
}

func identity(node string) string { return node }

// Voters returns the first observer of each owner who has made a statement that agrees, in the
// order of the statements. [Electorate.Reached] says whether they are a quorum. Since
// agrees may cost a request, it is called only for statements that could still add a vote.
func Voters[S any](e *Electorate, statements []S, author func(S) string, agrees func(S) bool) (voters []string) {
	voted := make(map[string]bool)
	for _, s := range statements {
		node := author(s)
		if m, counts := e.members[node]; counts && !voted[m.Owner] && agrees(s) {
			voted[m.Owner] = true
			voters = append(voters, node)
		}
	}
	return voters
}

// Agreed returns the boldest vote that a quorum supports. compare sorts bolder votes first, and a
// vote supports all that sort after it. If too few owners have voted, ok is false.
func Agreed[V any](e *Electorate, votes map[string]V, compare func(a, b V) int) (vote V, ok bool) {
	var cast []string
	for _, observer := range e.observers {
		if _, voted := votes[observer]; voted {
			cast = append(cast, observer)
		}
	}
	slices.SortStableFunc(cast, func(a, b string) int { return compare(votes[a], votes[b]) })
	last, _ := e.firstQuorum(cast)
	if last < 0 {
		return vote, false
	}
	return votes[cast[last]], true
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
