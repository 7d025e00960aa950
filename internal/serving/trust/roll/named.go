package roll

import (
	"slices"

	"mirnode/internal/serving/trust/quorum"
)

// This file remembers whom the operator has named. The caller of each method holds mu.

// noteNamed adds the named peers whose logs are held, and fixes the sizes of those that were removed or have
// closed. That includes a removal from the settings, which shows at the next start before any log has grown.
func (r *Roll) noteNamed(named map[string]bool, held heldLogs) {
	for domain, running := range named {
		sizes, known := r.record.Chosen[domain]
		isNew := !known && len(held[domain]) > 0
		if running && (isNew || sizes != nil) {
			r.record.Chosen[domain] = nil
			r.changed()
		}
	}
	for domain, sizes := range r.record.Chosen {
		if named[domain] || sizes != nil {
			continue
		}
		sizes = map[string]uint64{}
		for _, log := range held[domain] {
			sizes[log.Origin] = log.Size
		}
		r.record.Chosen[domain] = sizes
		r.changed()
	}
}

// noteTogether remembers that the node and its named peers vote together. A peer that the operator blocks
// joins no new group.
func (r *Roll) noteTogether() {
	var together quorum.Group
	if r.o.Node != "" {
		together.Nodes = append(together.Nodes, r.o.Node)
	}
	for domain := range r.facts.named {
		if _, chosen := r.record.Chosen[domain]; chosen && !r.o.Peers.Blocked(domain) {
			together.Nodes = append(together.Nodes, domain)
		}
	}
	slices.Sort(together.Nodes)
	if len(together.Nodes) >= quorum.MinSize && !anyIncludes(r.record.Together, together) {
		r.record.Together = withGroup(r.record.Together, together)
		r.changed()
	}
}
