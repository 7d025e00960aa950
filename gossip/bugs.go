package gossip

import (
	"maps"
	"slices"

	"mirnode/client"
)

// Bugs returns the logs and descriptors that a bug in this program keeps the node from reading.
func (f *Federation) Bugs() (list []client.Bug) {
	for _, bug := range f.mirror.Bugs() {
		list = append(list, client.Bug{Log: bug.Origin, Error: bug.Err.Error()})
	}
	ofNodes := f.registry.Bugs()
	for _, node := range slices.Sorted(maps.Keys(ofNodes)) {
		list = append(list, client.Bug{Node: node, Error: ofNodes[node].Error()})
	}
	return list
}
