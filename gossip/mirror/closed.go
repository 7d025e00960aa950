package mirror

import "mirnode/internal/serving/peers"

// closures is a Registry that also knows which nodes have closed.
type closures interface {
	Closed(domain string) bool
	AllClosed() bool
}

var _ closures = (*peers.Registry)(nil)

// hasClosed reports whether a node has closed. Whoever answers in its name may be the domain's next owner.
func (m *Mirror) hasClosed(domain string) bool {
	registry, ok := m.registry.(closures)
	return ok && registry.Closed(domain)
}

// whyUnaided returns why the local log may open without its peers' answers, or "". The caller holds the lock
// of the local log.
func (m *Mirror) whyUnaided() string {
	if m.lastStop == cleanStop {
		return "the node stopped cleanly within the last hour"
	}
	if registry, ok := m.registry.(closures); ok && m.intact && registry.AllClosed() {
		return "all its named peers have closed"
	}
	return ""
}
