package gossip

import (
	"maps"
	"slices"

	"mirnode/client"
	"mirnode/gossip/mirror"
)

// Bugs returns the logs and descriptors that a bug in this program keeps the node from reading.
func (f *Federation) Bugs() (list []client.Bug) {
	if copies, ok := f.mirror.(*mirror.Mirror); ok {
		for _, bug := range copies.Bugs() {
			list = append(list, client.Bug{Log: bug.Origin, Error: bug.Err.Error()})
		}
	}
	ofNodes := f.registry.Bugs()
	for _, node := range slices.Sorted(maps.Keys(ofNodes)) {
		list = append(list, client.Bug{Node: node, Error: ofNodes[node].Error()})
	}
	return list
}
