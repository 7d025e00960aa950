package anchors

import (
	"context"
	"maps"
	"slices"
	"time"

	"mirnode/protocol"
)

// A node that was away finds a key gone only when it returns, but the logs say when others did. This file
// keeps the end of each key's timeline among the facts, and derives it again whenever the evidence changes.

// ends returns until when the domain has published each key, or 0 for one that it still publishes. The
// caller must not change the result.
func (p *publisher) ends() map[string]int64 {
	if len(p.Ended) == 0 {
		return p.Keys
	}
	ends := maps.Clone(p.Keys)
	for key, ended := range p.Ended {
		if ends[key] == 0 || ended < ends[key] {
			ends[key] = ended
		}
	}
	return ends
}

// found notes that this node has seen the domain publish a key.
func (p *publisher) found(key string, at time.Time) {
	p.Keys[key] = 0
	p.Heard = slices.DeleteFunc(p.Heard, func(heard string) bool { return heard == key })
	if ended, known := p.Ended[key]; known && ended <= at.UnixMilli() {
		delete(p.Ended, key)
		p.Returned = with(p.Returned, key, at)
	}
}

// with sets a key's time in a map, which may be nil.
func with(times map[string]int64, key string, at time.Time) map[string]int64 {
	if times == nil {
		times = map[string]int64{}
	}
	times[key] = at.UnixMilli()
	return times
}

// retime has an issuer's timelines read again, unless all its keys are published. The caller holds mu.
func (r *Registry) retime(issuer string) {
	for _, p := range r.sets[issuer].facts.Domains {
		for _, end := range p.ends() {
			if end != 0 {
				r.untimed.Add(issuer)
				return
			}
		}
	}
}

// Reconsider derives the ends of all keys, and the dates of what they have declared, again. Call it when the
// observers have changed. It does not wait.
func (r *Registry) Reconsider() {
	r.mu.Lock()
	defer r.mu.Unlock()
	for issuer, set := range r.sets {
		r.retime(issuer)
		if f := &set.facts; len(f.Endorsements)+len(f.Predecessors)+len(f.Changes) > 0 {
			r.unread.Add(issuer)
		}
	}
}

// evidenceArrived is the store's hook for new records.
func (r *Registry) evidenceArrived(record protocol.Record) {
	switch evidence := record.(type) {
	case *protocol.Observation:
		if r.o.Times.Observes(evidence.Observer) {
			r.observed(evidence)
		}
	case *protocol.LateEntries: // an observer may have backdated a removal or a declaration
		if r.o.Times.Observes(evidence.Observer) && r.o.Times.Observes(evidence.Log.Domain) {
			r.Reconsider()
		}
	}
}

func (r *Registry) observed(o *protocol.Observation) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, issuer := range r.ofDomain[o.Domain] {
		if o.Gone || !o.Key.Expires.IsZero() {
			r.untimed.Add(issuer)
		} else {
			r.retime(issuer)
		}
	}
}

// readEnds takes the ends of an issuer's keys from their timelines.
func (r *Registry) readEnds(ctx context.Context, issuer string) error {
	if r.o.Timeline == nil {
		return nil
	}
	for i, p := range r.Of(issuer).facts.Domains {
		var ended map[string]int64
		contradicted := false
		for key, gone := range p.Keys {
			var returned time.Time
			if at, known := p.Returned[key]; known {
				returned = time.UnixMilli(at)
			}
			past, err := r.o.Timeline(ctx, p.Domain, key, returned)
			if err != nil {
				return err
			}
			if end := past.Unpublished(r.o.Now()); !end.IsZero() {
				ended = with(ended, key, end)
				contradicted = contradicted || (gone == 0 && p.Ended[key] == 0)
			}
		}
		r.mu.Lock()
		if maps.Equal(p.Returned, r.sets[issuer].facts.Domains[i].Returned) {
			r.change(issuer, func(f *facts) { f.Domains[i].Ended = ended })
		} else { // a key has returned meanwhile
			r.untimed.Add(issuer)
		}
		r.mu.Unlock()
		if contradicted { // this node believes its own eyes first
			r.askSoon(issuer, p.Domain)
		}
	}
	return nil
}
