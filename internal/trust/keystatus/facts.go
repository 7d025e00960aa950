package keystatus

import (
	"context"
	"maps"
	"slices"
	"time"

	"mirnode/client"
	"mirnode/internal/trust/keyend"
	"mirnode/internal/trust/timeline"
	"mirnode/protocol"
)

// maxFacts bounds the keys in one answer.
const maxFacts = 256

// Facts describes the keys that a domain publishes, and then the keys that declarations name,
// revoked ones first. The error is the store's.
func (x *Index) Facts(ctx context.Context, domain string, published []protocol.DomainKey) ([]client.KeyFacts, error) {
	if x == nil {
		return nil, nil
	}
	if err := x.Settle(ctx); err != nil {
		return nil, err
	}
	if x.Reports != nil {
		if err := x.Reports.Settle(ctx, domain); err != nil {
			return nil, err
		}
	}
	facts, lineages := x.declaredFacts(domain, published)
	seen := make(map[string]time.Time)
	for i := range facts {
		f := &facts[i]
		for _, fingerprint := range slices.Concat([]string{f.Fingerprint}, f.Continues, lineages[i]) {
			if _, known := seen[fingerprint]; known || len(seen) >= maxFacts+timeline.MaxLineage {
				continue
			}
			first, err := x.firstSeen(ctx, domain, fingerprint)
			if err != nil {
				return nil, err
			}
			seen[fingerprint] = first
		}
		f.FirstSeen = seen[f.Fingerprint]
		// Anybody can make up an earlier key, so only those count that the domain was seen to publish.
		f.Continues = slices.DeleteFunc(f.Continues, func(earlier string) bool { return seen[earlier].IsZero() })
		for _, earlier := range lineages[i] {
			f.LinkedSince = keyend.Earliest(f.LinkedSince, seen[earlier])
		}
	}
	return facts, nil
}

// declaredFacts returns the facts that need no observations, and the lineage of each key.
func (x *Index) declaredFacts(
	domain string, published []protocol.DomainKey,
) (facts []client.KeyFacts, lineages [][]string) {
	declared := x.Declared(domain)
	var current, revoked, others []string
	for _, key := range published {
		current = append(current, key.Fingerprint)
	}
	for _, fingerprint := range slices.Sorted(maps.Keys(declared.Declarations)) {
		switch {
		case slices.Contains(current, fingerprint):
		case x.Revoked(domain, fingerprint):
			revoked = append(revoked, fingerprint)
		default:
			others = append(others, fingerprint)
		}
	}
	all := slices.Concat(current, revoked, others)
	for _, fingerprint := range all[:min(len(all), maxFacts)] {
		key := declared.Key(fingerprint)
		facts = append(facts, client.KeyFacts{
			Fingerprint: fingerprint, RevokedAt: key.Revoked, Continues: key.Continues, Compromises: key.Notices,
			Thefts: key.Thefts,
		})
		lineages = append(lineages, declared.Lineage(fingerprint))
	}
	return facts, lineages
}

// firstSeen returns when an observer first saw the domain publish a key, or the zero time.
func (x *Index) firstSeen(ctx context.Context, domain, fingerprint string) (time.Time, error) {
	e := timeline.Evidence{Key: fingerprint, Node: x.options.Node, Observers: x.options.Observers.Get()}
	err := x.store.Observed(ctx, domain, fingerprint, e.Observers.Observers(), func(o *protocol.Observation) bool {
		e.Sightings = append(e.Sightings, timeline.Sighting{Observer: o.Observer, First: o.FirstSeen, Last: o.LastSeen})
		return true
	})
	return timeline.Of(e).FirstSeen, err
}
