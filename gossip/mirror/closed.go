package mirror

// whyUnaided returns why the local log may open without its peers' answers, or "". The caller holds the lock
// of the local log.
func (m *Mirror) whyUnaided() string {
	if m.lastStop == cleanStop {
		return "the node stopped cleanly within the last hour"
	}
	if m.intact && m.registry.AllClosed() {
		return "all its named peers have closed"
	}
	return ""
}
