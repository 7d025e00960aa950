package mirror

import "mirnode/gossip/peers"

// IsQuorum reports whether the nodes with these domains are a quorum of the peers that the operator
// has named. As with observations of keys, nodes below one registrable domain count as one.
func (m *Mirror) IsQuorum(nodes []string) bool {
	owners := make(map[string]bool)
	for _, node := range nodes {
		if m.isObserver(node) {
			owners[peers.RegistrableDomain(node)] = true
		}
	}
	return len(owners) >= m.quorum
}
