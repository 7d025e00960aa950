package quorum

import (
	"maps"
	"slices"
)

// Nodes close, and their signed observations stay. This file says who the observers are, and how much of
// their logs counts. Package roll decides that.

// Role says why a node is an observer.
type Role string

// The roles. An inherited observer counts only within a quorum.
const (
	Named     Role = "named"     // this node, or a peer that it names and that has not closed
	Past      Role = "past"      // a named peer that was removed or has closed
	Inherited Role = "inherited" // an observer of a quorum of the named peers
)

// Member is one observer.
type Member struct {
	Domain string `json:"domain"`
	// Owner is the name under which it votes. A follower takes it from its leader, whose public suffix list
	// may be different.
	Owner string `json:"owner"`
	Role  Role   `json:"role"`
	// Sizes has how many entries of each log count, by origin. All entries of a [Named] observer do.
	Sizes map[string]uint64 `json:"sizes,omitempty"`
}

// Group is observers that vote together.
type Group struct {
	Size  int      `json:"size"`  // how many different owners among them make a quorum
	Nodes []string `json:"nodes"` // their domains
}

// Description is all that defines an [Electorate].
type Description struct {
	Size    int      `json:"size"` // of a quorum among the [Named] members, who always vote together
	Members []Member `json:"members"`
	Groups  []Group  `json:"groups,omitempty"` // the further groups
}

// From returns the electorate of a description, which the caller must not change afterwards. A size below
// [MinSize] is raised to it, and no group has a smaller quorum than the named members.
func From(d Description) *Electorate {
	d.Size = max(d.Size, MinSize)
	e := &Electorate{described: d, members: make(map[string]Member, len(d.Members)), groupsOf: map[string][]int{}}
	named := Description{Size: d.Size}
	var together []string
	for _, m := range d.Members {
		if e.Has(m.Domain) {
			continue
		}
		e.observers = append(e.observers, m.Domain)
		e.members[m.Domain] = m
		if m.Role == Named {
			named.Members = append(named.Members, m)
			together = append(together, m.Domain)
		}
	}
	for i, g := range append([]Group{{Nodes: together}}, d.Groups...) {
		e.sizes = append(e.sizes, max(g.Size, d.Size))
		for _, node := range g.Nodes {
			e.groupsOf[node] = append(e.groupsOf[node], i)
		}
	}
	e.present = e
	if len(named.Members) < len(e.members) {
		e.present = From(named)
	}
	return e
}

// Describe returns the description from which [From] makes an equal electorate. The caller must not change it.
func (e *Electorate) Describe() Description { return e.described }

// By returns the same electorate with the owners that another rule gives.
func (e *Electorate) By(rule Rule) *Electorate {
	d := e.described
	d.Members = slices.Clone(d.Members)
	for i := range d.Members {
		d.Members[i].Owner = rule.Owner(d.Members[i].Domain)
	}
	return From(d)
}

// Present returns the electorate of the [Named] observers, who alone can say what is true now.
func (e *Electorate) Present() *Electorate { return e.present }

// Role returns why the node with this domain is an observer, or "" if it is none.
func (e *Electorate) Role(node string) Role { return e.members[node].Role }

// Chosen reports whether this node names an observer, or once did. Only such an observer's word can have an
// effect without a quorum.
func (e *Electorate) Chosen(node string) bool { return e.Role(node) == Named || e.Role(node) == Past }

// Limited reports whether only a part of a node's logs counts, because it is a past or inherited observer.
func (e *Electorate) Limited(node string) bool { return e.Has(node) && e.Role(node) != Named }

// Excludes reports whether an entry of a node's log lies beyond the part that counts for a limited observer.
func (e *Electorate) Excludes(node, origin string, index uint64) bool {
	return e.Limited(node) && index >= e.members[node].Sizes[origin]
}

// Equal reports whether two electorates count all votes alike.
func (e *Electorate) Equal(other *Electorate) bool {
	if e == other {
		return true
	}
	same := func(a, b Member) bool { return a.Owner == b.Owner && a.Role == b.Role && maps.Equal(a.Sizes, b.Sizes) }
	return slices.Equal(e.sizes, other.sizes) && maps.EqualFunc(e.members, other.members, same) &&
		maps.EqualFunc(e.groupsOf, other.groupsOf, slices.Equal)
}
