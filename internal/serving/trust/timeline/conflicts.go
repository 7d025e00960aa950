package timeline

import (
	"cmp"
	"slices"

	"mirnode/client"
)

// A theft ends a key too, so one notice can void another by declaring its signer stolen. This file decides
// the notices in the order in which they depend on each other, and breaks the cycles.

// state says whether a notice counts.
type state int

const (
	undecided state = iota
	counts
	void
)

// rank is higher for the basis that wins if notices would void each other's signers.
func (n *notice) rank() int {
	return slices.Index([]string{client.BasisOlder, client.BasisVouching, client.BasisLinked}, n.basis)
}

// covers reports whether a notice about a key applies to another notice, which that key has signed.
func (n *notice) covers(signed *notice) bool {
	shared := func(issuer string) bool { return slices.Contains(signed.scope.issuers, issuer) }
	return n.scope.notices || slices.ContainsFunc(n.scope.issuers, shared)
}

// decide leaves no notice undecided.
func (all notices) decide() {
	var open []*notice
	for _, about := range all {
		open = append(open, about...)
	}
	slices.SortFunc(open, func(a, b *notice) int { return cmp.Or(cmp.Compare(b.rank(), a.rank()), inLogOrder(b, a)) })
	isDecided := func(n *notice) bool { return n.state != undecided }
	for open = slices.DeleteFunc(open, isDecided); len(open) > 0; open = slices.DeleteFunc(open, isDecided) {
		for _, n := range open {
			n.state = all.stateOf(n)
		}
		if !slices.ContainsFunc(open, isDecided) {
			all.firstInCycle(open).state = counts
		}
	}
}

// candidates returns the notices that may give the date of the signer's theft for a notice, the latest first.
// Only the last of them can be known to count.
func (all notices) candidates(n *notice) (found []*notice) {
	for _, theft := range slices.Backward(all[n.Other]) {
		if theft.state == void || !theft.covers(n) {
			continue
		}
		found = append(found, theft)
		if theft.state == counts {
			break
		}
	}
	return found
}

// stateOf returns whether a notice was logged before its signer's theft, as far as that is decided.
func (all notices) stateOf(n *notice) state {
	voids := func(theft *notice) bool { return !n.Logged.Before(theft.from) }
	spares := func(theft *notice) bool { return !voids(theft) }
	switch thefts := all.candidates(n); {
	case !slices.ContainsFunc(thefts, voids):
		return counts
	case thefts[len(thefts)-1].state == counts && !slices.ContainsFunc(thefts, spares):
		return void
	}
	return undecided
}

// firstInCycle takes notices that all wait for others among them, and returns the first of a cycle that waits
// for nothing else. A notice that merely depends on a cycle must not win by its rank.
func (all notices) firstInCycle(open []*notice) *notice {
	waiting := map[*notice][]*notice{}
	for _, n := range open {
		for _, theft := range all.candidates(n) {
			if theft.state == undecided {
				waiting[theft] = append(waiting[theft], n)
			}
		}
	}
	// Each search marks all that wait for its start. The last start therefore waits only for its own cycle.
	var start *notice
	visited := map[*notice]bool{}
	for _, n := range open {
		if !visited[n] {
			start = n
			mark(visited, waiting, n)
		}
	}
	return start
}

// mark adds a notice, and all those to which it leads, to a set.
func mark(visited map[*notice]bool, next map[*notice][]*notice, n *notice) {
	if !visited[n] {
		visited[n] = true
		for _, other := range next[n] {
			mark(visited, next, other)
		}
	}
}
