package roll

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"mirnode/internal/format/loglist"
	"mirnode/internal/serving/trust/quorum"
)

// This file finds the observers that a quorum of peers each counts as a quorum. The nodes of all groups are sorted.

const (
	// maxInheritedGroups bounds the saved groups, and maxOfSamePeers those that rest on the same peers. One
	// dishonest peer could otherwise use up the room with parts of an honest peer's groups.
	maxInheritedGroups, maxOfSamePeers = 1_024, 64
	// maxCandidates bounds the groups that one search examines at each step. The largest come first.
	maxCandidates = 1_024
)

// inheritedGroup is a group with the peers that count it, sorted.
type inheritedGroup struct {
	quorum.Group
	By []string `json:"by"`
}

// includes reports whether each quorum of the inner group is one of the outer group too.
func includes(outer, inner quorum.Group) bool {
	return outer.Size <= inner.Size && isSubset(inner.Nodes, outer.Nodes)
}

func has(sorted []string, name string) bool {
	_, found := slices.BinarySearch(sorted, name)
	return found
}

func isSubset(inner, outer []string) bool {
	return !slices.ContainsFunc(inner, func(name string) bool { return !has(outer, name) })
}

func anyIncludes(groups []quorum.Group, inner quorum.Group) bool {
	return slices.ContainsFunc(groups, func(outer quorum.Group) bool { return includes(outer, inner) })
}

// withGroup adds a group unless another one includes it, and removes those that it includes.
func withGroup(groups []quorum.Group, added quorum.Group) []quorum.Group {
	if anyIncludes(groups, added) {
		return groups
	}
	return append(slices.DeleteFunc(groups, func(g quorum.Group) bool { return includes(added, g) }), added)
}

// narrowed returns a group with only some of its nodes, and with a quorum of at least a size.
func narrowed(g quorum.Group, size int, keep func(node string) bool) quorum.Group {
	nodes := slices.DeleteFunc(slices.Clone(g.Nodes), func(node string) bool { return !keep(node) })
	return quorum.Group{Size: max(g.Size, size), Nodes: nodes}
}

// counted has the groups that each peer counts.
type counted map[string][]quorum.Group

// supporters returns the peers that count a group, sorted.
func (c counted) supporters(g quorum.Group) (peers []string) {
	for peer, groups := range c {
		if anyIncludes(groups, g) {
			peers = append(peers, peer)
		}
	}
	slices.Sort(peers)
	return peers
}

// inheritGroups saves the groups that a quorum of the lists has in common. The caller holds mu.
func (r *Roll) inheritGroups(lists map[string]loglist.List, peers *quorum.Electorate) {
	byPeer, all := r.groupsIn(lists)
	for i, g := range r.record.Groups {
		by := slices.Compact(slices.Sorted(slices.Values(slices.Concat(g.By, byPeer.supporters(g.Group)))))
		if len(by) > len(g.By) {
			r.record.Groups[i].By = by
			r.changed()
		}
	}
	// Each step narrows the groups without a quorum to what they share with one more peer.
	candidates := all
	for step := 1; step <= peers.Size(); step++ {
		var next []quorum.Group
		for _, g := range candidates {
			if by := byPeer.supporters(g); peers.Reached(by) {
				r.addGroup(inheritedGroup{g, by})
			} else if step < peers.Size() {
				next = append(next, shared(g, all)...)
			}
		}
		candidates = r.worthTrying(next)
	}
}

// shared returns what a group has in common with each of some others, where that can make a quorum.
func shared(g quorum.Group, others []quorum.Group) (parts []quorum.Group) {
	for _, other := range others {
		part := narrowed(g, other.Size, func(node string) bool { return has(other.Nodes, node) })
		if len(part.Nodes) >= part.Size && !includes(part, g) {
			parts = append(parts, part)
		}
	}
	return parts
}

// groupsIn returns the groups in some lists, without the nodes that are no observers here.
func (r *Roll) groupsIn(lists map[string]loglist.List) (byPeer counted, all []quorum.Group) {
	inherited := r.newestEpochs()
	isObserver := func(node string) bool {
		_, chosen := r.record.Chosen[node]
		return chosen || inherited[node] > 0 || node == r.o.Node
	}
	byPeer = counted{}
	for peer, list := range lists {
		for _, listed := range list.Groups {
			g := narrowed(quorum.Group(listed), r.o.Quorum, isObserver)
			slices.Sort(g.Nodes)
			g.Nodes = slices.Compact(g.Nodes)
			byPeer[peer] = append(byPeer[peer], g)
		}
		all = append(all, byPeer[peer]...)
	}
	return byPeer, r.worthTrying(all)
}

// worthTrying returns the different groups that would add a quorum to the node's own, the largest first.
func (r *Roll) worthTrying(groups []quorum.Group) (worth []quorum.Group) {
	distinct := map[string]quorum.Group{}
	for _, g := range groups {
		if len(g.Nodes) >= g.Size && !anyIncludes(r.record.Together, g) {
			distinct[fmt.Sprint(g)] = g
		}
	}
	worth = slices.SortedFunc(maps.Values(distinct), func(a, b quorum.Group) int {
		return cmp.Or(cmp.Compare(len(b.Nodes), len(a.Nodes)), cmp.Compare(a.Size, b.Size), slices.Compare(a.Nodes, b.Nodes))
	})
	return worth[:min(len(worth), maxCandidates)]
}

// addGroup saves a group, unless the same peers count a wider one or there is no room.
func (r *Roll) addGroup(added inheritedGroup) {
	replaces := func(a, b inheritedGroup) bool { return includes(a.Group, b.Group) && isSubset(b.By, a.By) }
	var kept []inheritedGroup
	ofSamePeers := 0
	for _, g := range r.record.Groups {
		if replaces(g, added) {
			return
		}
		if replaces(added, g) {
			continue
		}
		kept = append(kept, g)
		if slices.Equal(g.By, added.By) {
			ofSamePeers++
		}
	}
	if len(kept) < maxInheritedGroups && ofSamePeers < maxOfSamePeers {
		kept = append(kept, added)
		r.record.Groups = kept
		r.changed()
	}
}
