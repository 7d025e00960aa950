package roll

import (
	"maps"
	"slices"

	"mirnode/internal/format/loglist"
	"mirnode/internal/serving/trust/quorum"
	"mirnode/store"
)

// This file derives the electorate from the record. The caller of each method holds mu.

// excluded returns the observers that are blocked, or whose latest log that counts has shown two histories.
func (r *Roll) excluded(named map[string]bool, held heldLogs) map[string]bool {
	excluded := map[string]bool{}
	check := func(domain string) {
		if r.o.Peers.Blocked(domain) || r.hasForked(held[domain], named[domain]) {
			excluded[domain] = true
		}
	}
	for domain := range named {
		check(domain)
	}
	for domain, sizes := range r.record.Chosen {
		if sizes != nil {
			check(domain)
		}
	}
	for origin := range r.record.Inherited {
		check(domainOf(origin))
	}
	return excluded
}

// hasForked leaves out the logs that have no vote, so that a domain's next owner cannot silence the last one.
func (r *Roll) hasForked(logs []store.LogStatus, allCount bool) bool {
	var latest store.LogStatus
	for _, log := range logs {
		_, isPast := r.record.Chosen[domainOf(log.Origin)][log.Origin]
		_, isInherited := r.record.Inherited[log.Origin]
		isLater := latest.Origin == "" || epochOf(log.Origin) > epochOf(latest.Origin)
		if isLater && (allCount || isPast || isInherited) {
			latest = log
		}
	}
	return latest.Frozen
}

func member(domain string, role quorum.Role, sizes map[string]uint64) quorum.Member {
	return quorum.Member{Domain: domain, Owner: quorum.ByRegistrableDomain.Owner(domain), Role: role, Sizes: sizes}
}

// chosen describes the named and the past observers.
func (r *Roll) chosen() quorum.Description {
	d := quorum.Description{Size: r.o.Quorum, Groups: slices.Clone(r.record.Together)}
	if r.o.Node != "" {
		d.Members = append(d.Members, member(r.o.Node, quorum.Named, nil))
	}
	for _, domain := range slices.Sorted(maps.Keys(r.facts.named)) {
		if r.facts.named[domain] && !r.facts.excluded[domain] {
			d.Members = append(d.Members, member(domain, quorum.Named, nil))
		}
	}
	for _, domain := range slices.Sorted(maps.Keys(r.record.Chosen)) {
		if sizes := r.record.Chosen[domain]; sizes != nil && !r.facts.excluded[domain] {
			d.Members = append(d.Members, member(domain, quorum.Past, sizes))
		}
	}
	return d
}

// inheritedSizes returns the parts of logs whose marks are still a quorum, by origin.
func (r *Roll) inheritedSizes(chosen *quorum.Electorate) map[string]uint64 {
	sizes := map[string]uint64{}
	for origin, log := range r.record.Inherited {
		domain := domainOf(origin)
		if size := supported(chosen, log.By); size > 0 && !chosen.Has(domain) && !r.facts.excluded[domain] {
			sizes[origin] = size
		}
	}
	return sizes
}

func (r *Roll) derive(held heldLogs) *quorum.Electorate {
	d := r.chosen()
	chosen := quorum.From(d)
	inherited := r.inheritedSizes(chosen)
	for _, domain := range slices.Sorted(maps.Keys(held)) {
		sizes := map[string]uint64{}
		for _, log := range held[domain] {
			if inherited[log.Origin] > 0 && r.hasMarkedKey(log) {
				sizes[log.Origin] = inherited[log.Origin]
			}
		}
		switch _, named := r.facts.named[domain]; {
		case len(sizes) > 0:
			d.Members = append(d.Members, member(domain, quorum.Inherited, sizes))
		case named && !chosen.Has(domain) && !r.facts.excluded[domain]: // it had closed before any of its logs arrived
			d.Members = append(d.Members, member(domain, quorum.Past, nil))
		}
	}
	for _, g := range r.record.Groups {
		if chosen.Reached(g.By) {
			d.Groups = withGroup(d.Groups, g.Group)
		}
	}
	present := chosen.Present()
	d.Groups = slices.DeleteFunc(d.Groups, func(g quorum.Group) bool { // the named observers need no group
		return !slices.ContainsFunc(g.Nodes, func(node string) bool { return !present.Has(node) })
	})
	return quorum.From(d)
}

// hasMarkedKey reports whether this node holds an inherited log under the key that its peers have marked.
func (r *Roll) hasMarkedKey(log store.LogStatus) bool {
	if !r.sameKey[log.Origin] && log.Checkpoint.Size > 0 {
		_, err := loglist.NewLog(r.record.Inherited[log.Origin].Key, log.Checkpoint.Note)
		r.sameKey[log.Origin] = err == nil
	}
	return r.sameKey[log.Origin]
}
