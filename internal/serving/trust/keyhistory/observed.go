package keyhistory

import (
	"context"
	"fmt"
	"slices"
	"time"

	"mirnode/discovery"
	"mirnode/internal/serving/trust/timeline"
	"mirnode/protocol"
)

// This file turns the logged observations of a key into evidence for package timeline.

// Timeline returns the past of a domain's key according to the logs. seenHere is when this node last
// found the key without logging that, and may be zero. It keeps nothing in memory, and asks no domain.
// The error is the store's.
func (h *History) Timeline(ctx context.Context, domain, fingerprint string, seenHere time.Time) (timeline.Key, error) {
	evidence, _, err := h.readObserved(ctx, domain, fingerprint)
	if err != nil {
		return timeline.Key{}, err
	}
	if !seenHere.IsZero() {
		own := timeline.Sighting{Observer: evidence.Node, Last: seenHere, Unlogged: true}
		evidence.Sightings = append(evidence.Sightings, own)
	}
	declared := h.options.Status.Declared(domain)
	evidence.Declared, evidence.Verdict = declared.Declarations, declared.Verdicts()[fingerprint]
	return timeline.Of(evidence), nil
}

// Sightings returns the observers' logged sightings of a domain's key, and what one of this node's look-ups
// says about it. The look-up may be nil. The error is the store's.
func (h *History) Sightings(
	ctx context.Context, domain, fingerprint string, report *discovery.Report,
) ([]timeline.Sighting, error) {
	evidence, channels, err := h.readObserved(ctx, domain, fingerprint)
	if err != nil || report == nil {
		return evidence.Sightings, err
	}
	own := lookOf(report)
	k := knownKey{channels: channels, loaded: true}
	k.compare(own, fingerprint)
	return append(evidence.Sightings, k.sighting(evidence.Node, own, fingerprint)), nil
}

// readObserved returns the observers' sightings of a key, and the channels in which it was last seen.
func (h *History) readObserved(
	ctx context.Context, domain, fingerprint string,
) (timeline.Evidence, []protocol.Channel, error) {
	evidence := timeline.Evidence{Key: fingerprint, Node: h.options.Node, Observers: h.options.Observers.Get()}
	var all []*protocol.Observation
	err := h.Store.Observed(ctx, domain, fingerprint, evidence.Observers.Observers(), func(o *protocol.Observation) bool {
		if o.Network() == h.options.Network {
			all = append(all, o)
		}
		return true
	})
	if err != nil {
		return evidence, nil, fmt.Errorf("reading the observations of a key: %w", err)
	}
	newest := make(map[string]*protocol.Observation)
	for _, o := range slices.Backward(all) {
		newest[o.Observer] = o
		gone, err := h.goneAt(ctx, o)
		if err != nil {
			return evidence, nil, err
		}
		evidence.Sightings = append(evidence.Sightings, timeline.Sighting{
			Observer: o.Observer, First: o.FirstSeen, Last: o.LastSeen, Gone: gone, Expires: o.Key.Expires,
		})
	}
	return evidence, h.channelsIn(newest), nil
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

func latest(a, b time.Time) time.Time {
	if b.After(a) {
		return b
	}
	return a
}
