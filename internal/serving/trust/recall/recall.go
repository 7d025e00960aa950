// Package recall tells discovery what is known about a domain's keys when a look-up is in doubt.
//
// There are three such cases. If a domain's mir.json is unusable, any node needs to know which keys were in
// it. After a DNS reply without an SOA, it needs to know which keys it has seen itself. If a mirror's
// resolver hides a whole domain, the mirror takes the keys that a quorum of its named nodes sees now. Other
// nodes never do that, because they would log hearsay as their own observation.
package recall

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"mirnode/internal/reading/keyend"
	"mirnode/internal/serving/trust/keymemory"
	"mirnode/internal/serving/trust/quorum"
	"mirnode/protocol"
)

// recent is the age up to which a sight shows that a key is published now. Nodes confirm theirs daily.
const recent = 2 * protocol.ObservationRefresh

// Observations reads what nodes have seen of keys. A *store.Store is one.
type Observations interface {
	// Observed visits each observer's observations of a domain's keys, newest first.
	Observed(ctx context.Context, domain, fingerprint string, observers []string,
		visit func(*protocol.Observation) (more bool)) error
}

// Sources implements discovery.Memory. Its methods are safe for concurrent use, and their errors are
// those of reading.
type Sources struct {
	Node    string // this node's domain; "" at a mirror
	Network protocol.Network
	// Logs have the observations. If several have one by the same observer of the same key, the first counts.
	Logs      []Observations
	Observers *quorum.Electorate
	Now       time.Time

	// Only a mirror has the next two.
	Memory *keymemory.Memory
	InSync func() []string // the named nodes whose latest entries the mirror has
}

// sights are the newest observations of one key, by observer.
type sights map[string]*protocol.Observation

// read returns the sights of a domain's keys, by fingerprint.
func (s Sources) read(ctx context.Context, domain string) (map[string]sights, error) {
	all := make(map[string]sights)
	for _, log := range s.Logs {
		err := log.Observed(ctx, domain, "", s.Observers.Observers(), func(o *protocol.Observation) bool {
			key := o.Key.Fingerprint
			if all[key] == nil {
				all[key] = make(sights)
			}
			if o.Network() == s.Network && all[key][o.Observer] == nil {
				all[key][o.Observer] = o
			}
			return true
		})
		if err != nil {
			return nil, fmt.Errorf("reading the observations of %s: %w", domain, err)
		}
	}
	return all, nil
}

// Seen returns the last sights of the keys that are not gone. The node's own sight of a key decides.
// Without one, that of any named node counts, so that a new node answers like the others.
func (s Sources) Seen(ctx context.Context, domain string) ([]protocol.FoundKey, error) {
	all, err := s.read(ctx, domain)
	seen, _ := s.Memory.Remembered(domain)
	for _, ofKey := range all {
		for observer, o := range ofKey {
			if !o.Gone && (observer == s.Node || ofKey[s.Node] == nil) {
				seen = append(seen, protocol.FoundKey{Key: o.Key, FetchedAt: o.LastSeen})
			}
		}
	}
	return seen, err
}

// SeenHere returns the fingerprints of the keys that this node last saw in a channel, together with the
// cached ones, which may not be logged yet. A mirror leaves out those that a named node has seen go.
func (s Sources) SeenHere(
	ctx context.Context, domain string, channel protocol.Channel, cached []string,
) ([]string, error) {
	all, err := s.read(ctx, domain)
	if err != nil {
		return nil, err
	}
	own, _ := s.Memory.Remembered(domain)
	for _, ofKey := range all {
		if o := ofKey[s.Node]; o != nil && !o.Gone {
			own = append(own, protocol.FoundKey{Key: o.Key})
		}
	}
	seen := slices.Clone(cached)
	for _, k := range own {
		if slices.Contains(k.Key.Channels, channel) && !slices.Contains(seen, k.Key.Fingerprint) {
			seen = append(seen, k.Key.Fingerprint)
		}
	}
	if s.Memory == nil {
		return seen, nil
	}
	return slices.DeleteFunc(seen, func(fingerprint string) bool {
		_, _, isGone := all[fingerprint].after(s.Now)
		return isGone
	}), nil
}

// SeenByOthers returns the keys that a quorum of a mirror's named nodes sees now, and the fingerprints
// of those that only some of them or the mirror itself have seen recently. A key is in neither list if
// one of them has missed it.
func (s Sources) SeenByOthers(
	ctx context.Context, domain string,
) (keys []protocol.FoundKey, undecided []string, _ error) {
	if s.Memory == nil {
		return nil, nil, nil
	}
	inSync := s.InSync() // before reading, so that no entry of theirs is missed
	all, err := s.read(ctx, domain)
	if err != nil {
		return nil, nil, err
	}
	remembered, visibleAt := s.Memory.Remembered(domain)
	own := make(map[string]time.Time)
	for _, k := range remembered {
		own[k.Key.Fingerprint] = k.FetchedAt
		if all[k.Key.Fingerprint] == nil {
			all[k.Key.Fingerprint] = sights{}
		}
	}
	for _, fingerprint := range slices.Sorted(maps.Keys(all)) {
		since := s.Now.Add(-recent)
		seenHere, isRemembered := own[fingerprint]
		if !isRemembered && visibleAt.After(since) {
			since = visibleAt // the mirror itself missed the key then
		}
		key, votes, isGone := all[fingerprint].after(since)
		mayExist := len(votes) > 0 || seenHere.After(since) || (isRemembered && len(inSync) == 0)
		maps.DeleteFunc(votes, func(observer string, _ time.Time) bool { return !slices.Contains(inSync, observer) })
		switch agreed := s.Observers.Latest(votes); {
		case isGone:
		case !agreed.IsZero():
			keys = append(keys, protocol.FoundKey{Key: key, FetchedAt: agreed})
		case mayExist:
			undecided = append(undecided, fingerprint)
		}
	}
	return keys, undecided, nil
}

// after returns the key with the earliest expiry that anybody has seen, the times of the sights after a
// time, and whether any observer has missed the key.
func (all sights) after(since time.Time) (key protocol.DomainKey, votes map[string]time.Time, isGone bool) {
	votes = make(map[string]time.Time)
	for _, observer := range slices.Sorted(maps.Keys(all)) {
		o := all[observer]
		isGone = isGone || o.Gone
		if o.LastSeen.After(since) {
			votes[observer] = o.LastSeen
			expires := keyend.Earliest(key.Expires, o.Key.Expires)
			key = o.Key
			key.Expires = expires
		}
	}
	return key, votes, isGone
}
