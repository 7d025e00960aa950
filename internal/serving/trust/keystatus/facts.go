package keystatus

import (
	"context"
	"maps"
	"slices"
	"time"

	"mirnode/client"
	"mirnode/internal/serving/trust/timeline"
	"mirnode/protocol"
	"mirnode/store"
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
	declared := x.Declared(domain)
	facts := x.declaredFacts(domain, declared, published)
	var listed []string
	for _, f := range facts {
		listed = append(listed, f.Fingerprint)
	}
	seen, err := x.firstSights(ctx, domain, declared.WithLineages(listed))
	if err != nil {
		return nil, err
	}
	linkedSince := declared.LinkedSince(seen)
	for i := range facts {
		f := &facts[i]
		f.FirstSeen = seen[f.Fingerprint]
		f.LinkedSince = linkedSince[f.Fingerprint]
		// Anybody can make up an earlier key, so only those count that the domain was seen to publish.
		f.Continues = slices.DeleteFunc(f.Continues, func(earlier string) bool { return seen[earlier].IsZero() })
	}
	return facts, nil
}

// declaredFacts returns the facts that need no observations.
func (x *Index) declaredFacts(domain string, declared *Dated, published []protocol.DomainKey) (facts []client.KeyFacts) {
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
	}
	return facts
}

// firstSights returns when an observer first saw each of some keys, or the zero time. It reads the domain's
// observations once, unless there are too many for that.
func (x *Index) firstSights(ctx context.Context, domain string, keys []string) (map[string]time.Time, error) {
	seen, err := x.readFirstSights(ctx, domain, "")
	first := make(map[string]time.Time, len(keys))
	for i := 0; err == nil && i < len(keys); i++ {
		if seen != nil {
			first[keys[i]] = seen[keys[i]]
		} else {
			first[keys[i]], err = x.firstSeen(ctx, domain, keys[i])
		}
	}
	return first, err
}

// firstSeen returns when an observer first saw the domain publish a key, or the zero time.
func (x *Index) firstSeen(ctx context.Context, domain, fingerprint string) (time.Time, error) {
	seen, err := x.readFirstSights(ctx, domain, fingerprint)
	return seen[fingerprint], err
}

// readFirstSights asks the timeline about one key, or about all with the fingerprint "". The result is nil if
// the store may have left out the oldest observations.
func (x *Index) readFirstSights(ctx context.Context, domain, fingerprint string) (map[string]time.Time, error) {
	observers := x.options.Observers.Get()
	sightings := make(map[string][]timeline.Sighting)
	read := make(map[string]int)
	tooMany := false
	err := x.store.Observed(ctx, domain, fingerprint, observers.Observers(), func(o *protocol.Observation) bool {
		key := o.Key.Fingerprint
		sightings[key] = append(sightings[key], timeline.Sighting{Observer: o.Observer, First: o.FirstSeen})
		read[o.Observer]++
		tooMany = tooMany || read[o.Observer] >= store.MaxObservedKeys
		return !tooMany
	})
	if err != nil || tooMany {
		return nil, err
	}
	first := make(map[string]time.Time, len(sightings))
	for key, seen := range sightings {
		first[key] = timeline.FirstSeen(timeline.Evidence{Node: x.options.Node, Observers: observers, Sightings: seen})
	}
	return first, nil
}
