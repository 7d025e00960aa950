package keyhistory

import (
	"slices"
	"time"

	"mirnode/discovery"
	"mirnode/internal/base/dormant"
	"mirnode/internal/serving/trust/timeline"
	"mirnode/protocol"
)

// This file turns the node's own look-ups, which no log may have yet, into evidence for package timeline.

// look is the result of this node's own look-up of a domain.
type look struct {
	at, expires time.Time
	report      *discovery.Report // only its keys and statuses; nil before the first look-up
}

func lookOf(r *discovery.Report) look {
	brief := &discovery.Report{Keys: r.Keys, Undecided: r.Undecided}
	if r.Hidden { // its keys are the observers' word, which the evidence has already
		brief.Keys = nil
		for _, k := range r.Keys {
			brief.Undecided = append(slices.Clip(brief.Undecided), k.Fingerprint)
		}
	}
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

// compare notes whether a look-up found the key, or found that it is gone. It reports whether that may
// change what answers say about the key.
func (k *knownKey) compare(l look, fingerprint string) (matters bool) {
	var seenIn []protocol.Channel
	if k.loaded { // otherwise the key may have moved to another channel
		seenIn = k.channels
	}
	_, found := l.key(fingerprint)
	if found {
		k.missedAt = time.Time{}
	} else if l.report != nil && l.report.Gone(fingerprint, seenIn) && !k.missedAt.After(k.past.LastSeen) {
		k.missedAt = l.at.UTC().Truncate(time.Millisecond)
	}
	return !found || k.hasEnd() || dormant.Is(k.past.LastSeen, l.at)
}

// hasEnd reports whether somebody has missed the key or seen an expiry, which a later sighting can undo.
func (k *knownKey) hasEnd() bool { return !k.past.Missed.IsZero() || !k.past.Lapses.IsZero() }

// sighting returns what a node's look-ups say about the key, given the latest of them.
func (k *knownKey) sighting(node string, l look, fingerprint string) timeline.Sighting {
	key, found := l.key(fingerprint)
	if !found {
		return timeline.Sighting{Observer: node, Unlogged: true, Gone: k.missedAt}
	}
	return timeline.Sighting{
		Observer: node, Unlogged: true, Last: l.at, CachedUntil: l.expires, Expires: key.Expires,
		ExpiryUnknown: l.report.WellKnown.Status == discovery.StatusUnreachable,
	}
}
