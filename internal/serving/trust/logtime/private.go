package logtime

import (
	"context"
	"time"

	"mirnode/client"
	"mirnode/protocol"
	"mirnode/store"
)

// This file makes the findings that a node does not log. They are about entries and not about their
// records, and each needs a moment at which the node had all of the log. So neither an outage nor a
// block makes a record look late.

// seenLate is how much earlier an entry of a relayed log may be dated than the last time at which this
// node was current with that log. It is long, because that time is the word of a peer.
const seenLate = 24 * time.Hour

// private is the evidence that no log has.
type private struct {
	polls  polls              // also from before the start, and about relayed logs
	floors map[string][]floor // owned by Times.mu; by log, sorted by index
	saved  time.Time          // owned by polls.mu; when the polls were last saved
}

// Current notes until when the relayed logs are known to have had no further entries.
func (t *Times) Current(logs []client.CoveredLog) {
	if t.options.Clock != nil && t.options.Clock() != nil {
		return
	}
	for _, covered := range logs {
		log, err := protocol.ParseOrigin(covered.Origin)
		if err == nil && covered.Source == client.SourceRelayed && !covered.CurrentAsOf.IsZero() {
			t.private.polls.hear(sight{log, floor{covered.Size, covered.CurrentAsOf.Add(-seenLate)}})
		}
	}
}

// hear adds a sight from a third node. Unlike a poll, it says nothing about the next log of the same node.
func (p *polls) hear(s sight) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.nodes[s.log.Domain] == nil && len(p.nodes) < store.MaxMirrors {
		p.nodes[s.log.Domain] = &followed{log: s.log}
	}
	if n := p.nodes[s.log.Domain]; n != nil && s.notBefore.After(n.at) {
		n.add(s)
	}
}

// findPrivately compares new entries of a log, from the index start on, with the private evidence.
func (t *Times) findPrivately(ctx context.Context, log protocol.Origin, start uint64, entries []protocol.Entry) {
	now := t.options.Now()
	for _, f := range t.private.polls.reached(log, true, start, start+uint64(len(entries)), now) {
		p := store.LogPosition{Origin: log.String(), Index: f.from, IngestedAt: entries[f.from-start].IngestedAt}
		believed := later(t.loggedAt(p, 1), t.privateFloor(p))
		clockWasAhead := f.notBefore.After(now)
		if clockWasAhead || f.notBefore.Sub(believed) <= t.tolerance(log) {
			continue
		}
		t.mu.Lock()
		t.private.floors[p.Origin] = raise(t.private.floors[p.Origin], f)
		t.mu.Unlock()
		if err := t.saveFloors(ctx, p.Origin); err != nil {
			t.options.Logger.Warn("cannot save that a log has backdated entries", "log", p.Origin, "error", err)
		}
	}
}

// privateFloor returns the time before which an entry was not logged, or zero.
func (t *Times) privateFloor(p store.LogPosition) time.Time {
	t.mu.RLock()
	defer t.mu.RUnlock()
	return notBefore(t.private.floors[p.Origin], 0, p.Index)
}
