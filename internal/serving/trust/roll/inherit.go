package roll

import (
	"cmp"
	"crypto/ed25519"
	"maps"
	"slices"

	"mirnode/internal/format/loglist"
	"mirnode/internal/serving/trust/quorum"
	"mirnode/protocol"
)

// This file inherits observers. Nothing is saved on the word of less than a quorum.

// inheritedLog is the part of a log that a quorum has marked.
type inheritedLog struct {
	Key  ed25519.PublicKey `json:"key"`
	Size uint64            `json:"size"`
	Past bool              `json:"past,omitempty"` // a quorum has marked its node as past
	By   map[string]uint64 `json:"by"`             // how much of Size each peer has marked
}

// markedLog is a log under one key.
type markedLog struct {
	origin protocol.Origin
	key    string
}

// support has the sizes that peers mark, by peer.
type support struct{ all, past map[string]uint64 }

// Hear takes the latest lists of the peers, by their domains. Only those of named peers count.
func (r *Roll) Hear(lists map[string]loglist.List) {
	r.mu.Lock()
	defer r.mu.Unlock()
	peers := r.refresh().Present()
	lists = maps.Clone(lists)
	maps.DeleteFunc(lists, func(peer string, _ loglist.List) bool { return !peers.Has(peer) })
	marked := r.supportIn(lists)
	newest := r.newestEpochs()
	inOrder := func(a, b markedLog) int {
		return cmp.Or(cmp.Compare(a.origin.String(), b.origin.String()), cmp.Compare(a.key, b.key))
	}
	for _, log := range slices.SortedFunc(maps.Keys(marked), inOrder) {
		epoch, known := newest[log.origin.Domain]
		r.inherit(log, marked[log], peers, known && log.origin.Epoch > epoch)
	}
	r.inheritGroups(lists, peers)
}

// supportIn collects the marks of the nodes that this node has never named. For the others, its own record decides.
func (r *Roll) supportIn(lists map[string]loglist.List) map[markedLog]support {
	marked := map[markedLog]support{}
	for peer, list := range lists {
		for _, l := range list.Logs {
			_, chosen := r.record.Chosen[l.Origin.Domain]
			if l.Observer.Size == 0 || chosen || r.facts.named[l.Origin.Domain] || l.Origin.Domain == r.o.Node {
				continue
			}
			log := markedLog{l.Origin, string(l.Key)}
			if marked[log].all == nil {
				marked[log] = support{all: map[string]uint64{}, past: map[string]uint64{}}
			}
			marked[log].all[peer] = l.Observer.Size
			if l.Observer.Past {
				marked[log].past[peer] = l.Observer.Size
			}
		}
	}
	return marked
}

// newestEpochs returns the number of each inherited observer's latest log.
func (r *Roll) newestEpochs() map[string]int {
	newest := map[string]int{}
	for name := range r.record.Inherited {
		newest[domainOf(name)] = max(newest[domainOf(name)], epochOf(name))
	}
	return newest
}

func epochOf(name string) int {
	origin, _ := protocol.ParseOrigin(name) // the store and the lists have only valid names
	return origin.Epoch
}

// inherit applies the marks of one log. An observer's part grows only once a quorum marks it as past, so that
// a running node which nobody here has named gets no lasting voice. isLater says that the log would be such growth.
func (r *Roll) inherit(log markedLog, marks support, peers *quorum.Electorate, isLater bool) {
	name := log.origin.String()
	before, known := r.record.Inherited[name]
	if (known && string(before.Key) != log.key) || (!known && len(r.record.Inherited) >= loglist.MaxLogs) {
		return
	}
	final := supported(peers, marks.past)
	after := inheritedLog{
		Key: ed25519.PublicKey(log.key), Size: max(before.Size, final), Past: before.Past || final > 0,
		By: map[string]uint64{},
	}
	if !known && !isLater {
		after.Size = supported(peers, marks.all)
	}
	if after.Size == 0 {
		return
	}
	maps.Copy(after.By, before.By)
	for peer, size := range marks.all {
		after.By[peer] = max(after.By[peer], min(size, after.Size))
	}
	if after.Size != before.Size || after.Past != before.Past || !maps.Equal(after.By, before.By) {
		r.record.Inherited[name] = after
		r.changed()
	}
}

// supported returns the largest size that a quorum has marked, or 0.
func supported(by *quorum.Electorate, sizes map[string]uint64) uint64 {
	size, _ := quorum.Agreed(by, sizes, func(a, b uint64) int { return cmp.Compare(b, a) })
	return size
}

// Wanted returns how many entries of each log this node has inherited, by origin, whether or not it holds them.
func (r *Roll) Wanted() map[string]uint64 {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.refresh()
	return r.inheritedSizes(quorum.From(r.chosen()))
}
