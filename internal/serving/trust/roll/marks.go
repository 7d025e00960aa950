package roll

import (
	"slices"

	"mirnode/internal/format/loglist"
	"mirnode/internal/serving/trust/quorum"
)

// Mark sets the marks of the observers among the logs that this node lists, and returns the groups in which
// those observers vote.
func (r *Roll) Mark(logs []loglist.Log) (groups []loglist.Group) {
	r.mu.Lock()
	defer r.mu.Unlock()
	e := r.refresh()
	members := map[string]quorum.Member{}
	for _, m := range e.Describe().Members {
		members[m.Domain] = m
	}
	marked := map[string]bool{r.o.Node: true}
	for i, l := range logs {
		m := members[l.Origin.Domain]
		mark := loglist.Mark{Role: string(m.Role), Size: l.Checkpoint.Size}
		if m.Role != quorum.Named {
			mark.Size = min(mark.Size, m.Sizes[l.Checkpoint.Origin])
			mark.Past = m.Role == quorum.Past || r.record.Inherited[l.Checkpoint.Origin].Past
		}
		if mark.Size > 0 && m.Domain != r.o.Node {
			logs[i].Observer = mark
			marked[m.Domain] = true
		}
	}
	var widest []quorum.Group
	present := quorum.Group{Nodes: slices.Sorted(slices.Values(e.Present().Observers()))}
	for _, g := range append([]quorum.Group{present}, e.Describe().Groups...) {
		if g = narrowed(g, e.Size(), func(node string) bool { return marked[node] }); len(g.Nodes) >= g.Size {
			widest = withGroup(widest, g)
		}
	}
	for _, g := range widest {
		groups = append(groups, loglist.Group(g))
	}
	return groups
}
