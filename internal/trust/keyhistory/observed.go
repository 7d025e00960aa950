package keyhistory

import (
	"context"
	"fmt"
	"slices"
	"time"

	"mirnode/discovery"
	"mirnode/internal/trust/quorum"
	"mirnode/protocol"
)

// sameSight is how far apart observers may first have seen a key and still confirm each other.
const sameSight = time.Hour

// observed is what the observers have logged about a key.
type observed struct {
	firstSeen time.Time
	channels  []protocol.Channel // in which the key was last seen
	// lastSeen is the latest time at which this node, or a quorum, saw the key.
	lastSeen time.Time
	// goneHere is when this node logged that the key is gone, unless it has seen the key since.
	goneHere time.Time
	// goneElsewhere has the same for the other observers.
	goneElsewhere []time.Time
	expiries      []sight // the result of History.expiries
}

// readObserved reads the observations of a key.
func (h *History) readObserved(
	ctx context.Context, domain, fingerprint string, observers *quorum.Electorate,
) (o observed, err error) {
	newest, first := make(map[string]*protocol.Observation), make(map[string]time.Time)
	sights := make(map[string][]sight)
	err = h.Store.Observed(ctx, domain, fingerprint, observers.Observers(),
		func(one *protocol.Observation) bool {
			if one.Network() != h.options.Network {
				return true
			}
			if last := newest[one.Observer]; last == nil || one.Gone && one.LastSeen.Equal(last.LastSeen) {
				newest[one.Observer] = one
			}
			first[one.Observer] = earliest(first[one.Observer], one.FirstSeen)
			sights[one.Observer] = append(sights[one.Observer], sightOf(one.LastSeen, one.Key))
			return true
		})
	if err != nil {
		return o, fmt.Errorf("reading the observations of a key: %w", err)
	}
	lastSeen := make(map[string]time.Time)
	for observer, one := range newest {
		lastSeen[observer] = one.LastSeen
		gone, err := h.goneAt(ctx, one)
		switch {
		case err != nil:
			return o, err
		case observer == h.options.Node:
			o.goneHere, o.lastSeen = gone, one.LastSeen
		case one.Gone:
			o.goneElsewhere = append(o.goneElsewhere, gone)
		}
	}
	o.lastSeen = latest(o.lastSeen, observers.Latest(lastSeen))
	o.firstSeen = h.firstSeen(first, observers)
	o.channels = h.channelsIn(newest)
	o.expiries = h.expiries(sights, observers)
	return o, nil
}

// goneAt returns when an observer logged that a key is gone, or zero for another observation. The
// observation itself only says when the key was last seen, which may be long before.
func (h *History) goneAt(ctx context.Context, o *protocol.Observation) (time.Time, error) {
	if !o.Gone {
		return time.Time{}, nil
	}
	record, err := h.Store.Record(ctx, o.RecordHash())
	if err != nil {
		return time.Time{}, fmt.Errorf("reading when a key was found to be gone: %w", err)
	}
	return latest(h.loggedAt(&record), o.LastSeen), nil
}

// firstSeen returns the earliest time at which an observer saw a key. If a quorum has seen the key,
// one other observer cannot make it look much older than they say.
func (h *History) firstSeen(first map[string]time.Time, observers *quorum.Electorate) time.Time {
	confirmed := earliest(first[h.options.Node], observers.Earliest(first))
	for _, at := range quorum.Ranked(observers, first, time.Time.Compare) {
		if confirmed.IsZero() || confirmed.Sub(at) <= sameSight {
			return at
		}
	}
	return time.Time{}
}

// look is the result of this node's own look-up of a domain.
type look struct {
	at, expires time.Time
	report      *discovery.Report // only its keys and statuses; nil before the first look-up
}

func lookOf(r *discovery.Report) look {
	brief := &discovery.Report{Keys: r.Keys}
	brief.DNS.Status, brief.WellKnown.Status = r.DNS.Status, r.WellKnown.Status
	return look{at: r.FetchedAt, expires: r.ExpiresAt, report: brief}
}

// key returns a key as the look-up found it.
func (l look) key(fingerprint string) (key protocol.DomainKey, found bool) {
	if l.report == nil {
		return key, false
	}
	at := slices.IndexFunc(l.report.Keys, func(k protocol.DomainKey) bool { return k.Fingerprint == fingerprint })
	if at < 0 {
		return key, false
	}
	return l.report.Keys[at], true
}

// found reports whether the look-up found a key.
func (l look) found(fingerprint string) bool {
	_, found := l.key(fingerprint)
	return found
}

// compare notes whether a look-up found the key, or found that it is gone.
func (k *knownKey) compare(l look, fingerprint string) {
	var seenIn []protocol.Channel
	if k.loaded { // otherwise the key may have moved to another channel
		seenIn = k.observed.channels
	}
	switch {
	case l.report == nil:
	case l.found(fingerprint):
		k.missedAt = time.Time{}
	case l.report.Gone(fingerprint, seenIn) && !k.missedAt.After(k.observed.lastSeen):
		k.missedAt = l.at.UTC().Truncate(time.Millisecond)
	}
}

// publication is the time during which a domain has published a key.
type publication struct {
	firstSeen   time.Time // zero if no observer has logged the key
	withdrawnAt time.Time // zero while it is published
	expiredAt   time.Time // zero until its expiry has taken effect
}

// publication decides whether a key is withdrawn, and since when.
//
// This node believes its own eyes first. Otherwise one observer is enough to show that a key is
// gone, because others may still have it in their caches. A dishonest observer achieves little by
// that: its word is void once this node or a quorum has seen the key at a later time.
func (k *knownKey) publication(l look, fingerprint string, now time.Time) publication {
	p, lastSeen := publication{firstSeen: k.observed.firstSeen}, k.observed.lastSeen
	p.expiredAt = k.expiredAt(l, fingerprint, now, protocol.ClockSkew) // as the protocol allows a claim
	if l.found(fingerprint) {
		if now.Before(l.expires) && l.at.After(k.observed.goneHere) {
			return p
		}
		lastSeen = latest(lastSeen, l.at)
	}
	if k.observed.goneHere.After(l.at) || !l.found(fingerprint) {
		p.withdrawnAt = k.observed.goneHere
	}
	for _, gone := range k.observed.goneElsewhere {
		if !gone.Before(lastSeen) {
			p.withdrawnAt = earliest(p.withdrawnAt, gone)
		}
	}
	if p.withdrawnAt.IsZero() && k.missedAt.After(lastSeen) { // nobody has logged it yet
		p.withdrawnAt = k.missedAt
	}
	return p
}

// earliest returns the earlier of two times, where zero means "never".
func earliest(a, b time.Time) time.Time {
	if a.IsZero() || !b.IsZero() && b.Before(a) {
		return b
	}
	return a
}

func latest(a, b time.Time) time.Time {
	if b.After(a) {
		return b
	}
	return a
}
