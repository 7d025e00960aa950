package problems

import (
	"cmp"

	"mirnode/client"
	"mirnode/internal/base/amount"
)

const aboutBounds = "The manual has more: /manual/reference/performance#bounds"

// room finds the troubles of a node that holds too much.
func (f *finder) room() {
	m := &f.Machine
	if isShortOfMemory(m) {
		f.add(MemoryLow, "the node should have "+amount.Bytes(m.MemoryNeeded)+" of memory for its data, and the "+
			"machine or its control group offers "+amount.Bytes(m.MemoryLimit),
			"Add memory, or raise the limit of the container or service. A node that runs out of memory is killed "+
				"again at every start. The manual has the formula: /manual/reference/performance#memory")
	}
	for _, bound := range m.FullBounds {
		if isOnlyAShare(bound) {
			continue
		}
		f.addAbout(bound.Name+" "+bound.Home, NoRoom, describeBound(bound),
			"No setting raises this bound. Send readers to those issuers' homes, and tell mirnode's maintainers. "+
				"If one home floods the node with issuers, block it. "+aboutBounds)
	}
}

// fullShares names the homes that have used up their shares, which any stranger can do.
func (n *noter) fullShares() {
	told := 0
	for _, bound := range n.Machine.FullBounds {
		if isOnlyAShare(bound) && told < maxOfAKind {
			told++
			n.tell(describeBound(bound),
				"That home has used up its share. If you trust it, run: mir admin peer add "+bound.Home)
		}
	}
}

// isShortOfMemory reports whether the node needs over nine tenths of what there is, which leaves time to act.
func isShortOfMemory(m *client.Machine) bool {
	return m.MemoryLimit > 0 && m.MemoryNeeded > m.MemoryLimit/10*9
}

func isOnlyAShare(bound client.FullBound) bool { return !bound.Named && !bound.Total }

func describeBound(bound client.FullBound) string {
	whose := "further issuers"
	if bound.Issuers > 0 {
		whose = amount.Count(bound.Issuers, "issuer")
	}
	if bound.Home != "" {
		whose += " at " + bound.Home
	}
	tasks := map[string]string{
		client.BoundDomains:        "check the domains",
		client.BoundAnchors:        "remember the published keys",
		client.BoundEarlierDomains: "remember the earlier domains",
	}
	return "there is no room to " + cmp.Or(tasks[bound.Name], "keep the "+bound.Name) + " of " + whose
}

// AboutRoom returns what `mir mirror` tells its user about memory and bounds, because a mirror logs no problems.
func AboutRoom(m client.Machine) (sentences []string) {
	if isShortOfMemory(&m) {
		sentences = append(sentences, "The mirror may soon need more than the "+amount.Bytes(m.MemoryLimit)+
			" of memory that it can have. Give it more, or it may be killed at every start.")
	}
	for _, bound := range m.FullBounds[:min(len(m.FullBounds), maxOfAKind)] {
		advice := "Ask their home instead."
		if isOnlyAShare(bound) {
			advice = "If you trust that home, add it to the nodes that you mirror."
		}
		bound.Issuers = 0 // a mirror repeats a note whenever its text changes
		sentences = append(sentences, "At this mirror, "+describeBound(bound)+". "+advice)
	}
	return sentences
}
