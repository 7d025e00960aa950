package peers

import (
	"cmp"
	"context"
	"slices"
	"time"

	"mirnode/internal/base/closure"
	"mirnode/protocol"
)

// Package closure decides when a node has closed. This file decides when a closed peer is asked, and who may
// take its place. A node that answers with another key is admitted, but is not [Peer.Configured].

// Closed reports whether the named or relayed node with this domain or address has closed. That stays so while
// another key awaits the operator's consent.
func (r *Registry) Closed(name string) bool { return r.silences.Of(name).Closed }

// AllClosed reports whether the operator names peers that are not blocked, and all of them have closed.
func (r *Registry) AllClosed() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	names := r.named()
	return len(names) > 0 && !slices.ContainsFunc(names, func(name string) bool { return !r.Closed(name) })
}

// ReviewSilences closes and reopens nodes, and stores the result. The arguments are those of
// [closure.Book.Review], but the contacts need no key. The error is that of State.
func (r *Registry) ReviewSilences(ctx context.Context, contacts []closure.Contact, online func() bool) error {
	for i := range contacts {
		c := &contacts[i]
		if keys := r.LogKeys(c.Name); c.Named && len(keys) > 0 {
			c.Key = protocol.Fingerprint(keys[0])
		}
		if s := r.silences.Of(c.Name); s.Closed && s.Named {
			r.reviewClosed(*c, s)
		}
	}
	r.silences.Review(r.o.Now(), contacts, online)
	r.mu.Lock()
	r.dropSilences()
	if slices.ContainsFunc(r.admitted, func(p Peer) bool { return p.Configured != r.isChosen(p.Domain) }) {
		r.updateAdmitted()
	}
	r.mu.Unlock()
	return r.silences.Save(ctx)
}

// reviewClosed reopens a closed peer that is back under a key that continues its own, or asks it on news.
func (r *Registry) reviewClosed(c closure.Contact, s closure.Silence) {
	if _, admitted := r.Peer(c.Name); admitted {
		answers := c.Key == s.Key && c.Heard.After(s.Since)
		linked := c.Key != s.Key && r.o.Lineage != nil && slices.Contains(r.o.Lineage(c.Name, c.Key), s.Key)
		accepted := c.Key != s.Key && slices.Contains(r.o.AcceptKeys, c.Key)
		if answers || linked || accepted {
			r.silences.End(c.Name)
		}
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, source := range r.sources {
		if source.domain == c.Name && c.Heard.After(source.asked) {
			source.next = source.asked.Add(missingMax)
			r.signal()
		}
	}
}

// noteDescriptor ends the silence of a node that has signed a new descriptor, unless it has closed under
// another key.
func (r *Registry) noteDescriptor(d *protocol.Descriptor) {
	s := r.silences.Of(d.Domain)
	if d.Issued.After(s.Since) && (!s.Closed || s.Key == protocol.Fingerprint(d.LogKey)) {
		r.silences.End(d.Domain)
	}
}

// dropSilences forgets the nodes that are no longer followed in the same way. The caller holds mu.
func (r *Registry) dropSilences() {
	r.silences.EndFunc(func(name string, s closure.Silence) bool {
		e, source := r.entries[name], r.sources[name]
		if (e != nil && e.seed) || (source != nil && source.domain == "") {
			return !s.Named
		}
		_, relayed := r.relayed[name]
		return s.Named || !relayed
	})
}

// isChosen reports whether a domain's node has the trust of a named peer. The caller holds mu.
func (r *Registry) isChosen(domain string) bool { return r.entries[domain].seed && !r.Closed(domain) }

// otherKey returns the fingerprint of the key that awaits consent at a closed peer's domain, or "". The caller
// holds mu.
func (r *Registry) otherKey(domain string) string {
	e, s := r.entries[domain], r.silences.Of(domain)
	if !s.Closed || !s.Named || e == nil || e.descriptor == nil {
		return ""
	}
	if key := protocol.Fingerprint(e.descriptor.LogKey); key != s.Key {
		return key
	}
	return ""
}

// isDue reports whether it is time to read a source. A node without a living peer may itself be the one that is
// cut off, so it does not wait a day. The caller holds mu.
func (r *Registry) isDue(s *source, now time.Time) bool {
	if !s.next.After(now) {
		return true
	}
	lives := func(p Peer) bool { return p.Configured && r.entries[p.Domain].health.failures < awayAfter }
	resting := s.next.Sub(s.asked) == closure.AskEvery
	if resting && !r.Closed(cmp.Or(s.domain, s.name)) {
		return true // it has reopened since
	}
	return resting && now.Sub(s.asked) >= r.o.RefreshEvery && !slices.ContainsFunc(r.admitted, lives)
}
