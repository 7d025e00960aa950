package node

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"mirnode/internal/serving/peers"
)

// lostTogether is how close the last contacts with two nodes are if the mirror itself went offline.
const lostTogether = time.Hour

// publicNode returns the URL of the node to which a mirror sends people: lookup_url, or the first of
// its named nodes that answers. Offline, it is the first of those that answered until the end.
func (p *parts) publicNode() string {
	if p.config.LookupURL != "" {
		return p.config.LookupBase()
	}
	named := p.namedNodes()
	first := slices.IndexFunc(named, func(s peers.Status) bool { return s.Admitted && s.Failures == 0 })
	if first < 0 {
		last := slices.MaxFunc(named, func(a, b peers.Status) int { return a.LastContact.Compare(b.LastContact) })
		first = slices.IndexFunc(named, func(s peers.Status) bool {
			return last.LastContact.Sub(s.LastContact) < lostTogether
		})
	}
	return named[first].URL
}

// namedNodes describes a mirror's named nodes in the user's order. Each has a URL, found or not.
func (p *parts) namedNodes() (named []peers.Status) {
	registry := p.mirroring.registry
	byDomain := make(map[string]peers.Status)
	for _, status := range registry.Status() {
		byDomain[status.Domain] = status
	}
	for _, name := range p.config.NamedPeers() {
		status := byDomain[name]
		if strings.HasPrefix(name, "https://") {
			status = byDomain[registry.DomainAt(name)]
			status.URL = name
		}
		status.URL = cmp.Or(status.URL, "https://"+name)
		named = append(named, status)
	}
	return named
}
