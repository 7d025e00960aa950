package observer

import (
	"cmp"
	"context"
	"slices"
	"time"

	"mirnode/discovery"
	"mirnode/internal/reading/keyend"
	"mirnode/protocol"
)

// domainKeys is what this node has logged about one domain's keys.
type domainKeys struct {
	keys      map[string]*observation // published keys, by fingerprint
	fetchedAt time.Time               // of the last processed report
	neverSeen bool                    // this node has never observed a key of the domain
	day       budget
}

// observation is a published key.
type observation struct {
	draft    protocol.ObservationDraft // as last logged: Key, DNSSEC, FirstSeen, LastSeen
	lastSeen time.Time                 // may be later than the logged one
}

// reason is why an observation is logged, in order of importance.
type reason string

const (
	isNew   reason = "new"
	isGone  reason = "gone"
	isOther reason = "changed"
	isOld   reason = "old"
)

var importance = map[reason]int{isNew: 0, isGone: 1, isOther: 2, isOld: 3}

// change is an observation to log.
type change struct {
	why         reason
	fingerprint string
	draft       protocol.ObservationDraft
}

// readLogged reads this node's last observations of a domain's keys from the log.
func readLogged(ctx context.Context, log Log, domain string, o Options) (*domainKeys, error) {
	m := &domainKeys{keys: make(map[string]*observation), day: budget{most: o.PerDomain}}
	seen := make(map[string]bool)
	err := log.Observed(ctx, domain, "", []string{o.Node}, func(ob *protocol.Observation) bool {
		if ob.Network() != o.Network || seen[ob.Key.Fingerprint] {
			return true
		}
		seen[ob.Key.Fingerprint] = true
		if !ob.Gone {
			m.keep(change{fingerprint: ob.Key.Fingerprint, draft: protocol.ObservationDraft{
				Key: ob.Key, DNSSEC: ob.DNSSEC, FirstSeen: ob.FirstSeen, LastSeen: ob.LastSeen,
			}})
		}
		return true
	})
	m.neverSeen = len(seen) == 0
	return m, err
}

// keep updates the state after an observation was logged or deferred.
func (m *domainKeys) keep(c change) {
	m.neverSeen = false
	if c.draft.Gone {
		delete(m.keys, c.fingerprint)
		return
	}
	m.keys[c.fingerprint] = &observation{draft: c.draft, lastSeen: c.draft.LastSeen}
}

// compare returns the changes in the report that are not logged yet, the most important first, and
// updates when the keys were last seen.
func (m *domainKeys) compare(r *discovery.Report, refresh time.Duration) []change {
	var changes []change
	for _, key := range r.Keys {
		if c, ok := m.compareKey(r, key, refresh); ok {
			changes = append(changes, c)
		}
	}
	for fingerprint, s := range m.keys {
		if r.Gone(fingerprint, s.draft.Key.Channels) {
			draft := s.draft
			draft.LastSeen, draft.Gone = s.lastSeen, true
			changes = append(changes, change{isGone, fingerprint, draft})
		}
	}
	slices.SortFunc(changes, func(a, b change) int {
		return cmp.Or(importance[a.why]-importance[b.why], cmp.Compare(a.fingerprint, b.fingerprint))
	})
	return changes
}

// compareKey returns the observation to log for a published key, if any.
func (m *domainKeys) compareKey(r *discovery.Report, key protocol.DomainKey, refresh time.Duration) (change, bool) {
	draft := draftOf(r, key)
	before, known := m.keys[key.Fingerprint]
	if !known {
		draft.FirstSeen = draft.LastSeen
		return change{isNew, key.Fingerprint, draft}, true
	}
	before.lastSeen = later(before.lastSeen, draft.LastSeen)
	draft.FirstSeen, draft.LastSeen = before.draft.FirstSeen, before.lastSeen
	keepUnreachable(r, &draft, &before.draft)
	switch {
	case !sameData(&draft, &before.draft):
		return change{isOther, key.Fingerprint, draft}, true
	case draft.LastSeen.Sub(before.draft.LastSeen) >= refresh && !keyend.LongExpired(draft.Key, draft.LastSeen):
		return change{isOld, key.Fingerprint, draft}, true
	}
	return change{}, false
}

// draftOf returns the report's data on a key. LastSeen is when the channels that have the key were
// read.
func draftOf(r *discovery.Report, key protocol.DomainKey) protocol.ObservationDraft {
	key.Channels = slices.Sorted(slices.Values(key.Channels))
	key.Created, key.Expires = key.Created.Truncate(time.Millisecond), key.Expires.Truncate(time.Millisecond)
	draft := protocol.ObservationDraft{Key: key}
	for _, channel := range key.Channels {
		c := &r.WellKnown
		if channel == protocol.DNS {
			c, draft.DNSSEC = &r.DNS, r.DNS.DNSSEC
		}
		draft.LastSeen = later(draft.LastSeen, c.FetchedAt)
	}
	draft.LastSeen = draft.LastSeen.UTC().Truncate(time.Millisecond)
	return draft
}

// keepUnreachable keeps the last known data of channels that do not answer now.
func keepUnreachable(r *discovery.Report, now, before *protocol.ObservationDraft) {
	silent := func(c *discovery.ChannelReport, channel protocol.Channel) bool {
		noAnswer := c.Status == discovery.StatusUnreachable || slices.Contains(c.Excused, now.Key.Fingerprint)
		return noAnswer && slices.Contains(before.Key.Channels, channel) && !slices.Contains(now.Key.Channels, channel)
	}
	if silent(&r.DNS, protocol.DNS) {
		now.Key.Channels = append(now.Key.Channels, protocol.DNS)
		now.DNSSEC = before.DNSSEC
	}
	if silent(&r.WellKnown, protocol.WellKnown) {
		now.Key.Channels = append(now.Key.Channels, protocol.WellKnown)
		now.Key.Created, now.Key.Expires = before.Key.Created, before.Key.Expires
	}
	slices.Sort(now.Key.Channels)
}

// sameData reports whether two observations are equal, except for the times at which the key was
// seen.
func sameData(a, b *protocol.ObservationDraft) bool {
	return a.DNSSEC == b.DNSSEC && slices.Equal(a.Key.Channels, b.Key.Channels) &&
		a.Key.Created.Equal(b.Key.Created) && a.Key.Expires.Equal(b.Key.Expires)
}

func later(a, b time.Time) time.Time {
	if b.After(a) {
		return b
	}
	return a
}
