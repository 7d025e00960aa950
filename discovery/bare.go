package discovery

import (
	"context"
	"slices"

	"mirnode/protocol"
)

// This file does for a lame name server what slip.go does for a mistake in mir.json: it leaves the known
// keys undecided for a while. A working resolver passes such a server's "nothing" on as a bare reply, which
// has neither an SOA nor authority. That can hide the TXT records, or the website's address.

// missCounter is implemented by the [Memory] of a node, which counts bare replies across restarts.
type missCounter interface {
	// SeenHere returns the fingerprints of the keys that the node itself has seen in a channel, and that are
	// not gone. The cached ones are those that discovery remembers.
	SeenHere(ctx context.Context, domain string, channel protocol.Channel, cached []string) ([]string, error)
	// Excuse counts a bare reply about a DNS name, and reports whether it is still no answer.
	Excuse(name string) bool
	// Found resets the count of a name.
	Found(name string)
}

// excuseBareReplies marks the keys that a new report lacks only because of a bare reply. The old entry
// may be nil.
func (d *Discoverer) excuseBareReplies(ctx context.Context, r *Report, old *entry) {
	misses, ok := d.cfg.Memory.(missCounter)
	if !ok {
		return
	}
	if old != nil {
		r.DNS.lastKeys, r.WellKnown.lastKeys = old.report.DNS.lastKeys, old.report.WellKnown.lastKeys
	}
	r.DNS.excuseBare(ctx, misses, r.Domain, protocol.DNS)
	r.WellKnown.excuseBare(ctx, misses, r.Domain, protocol.WellKnown)
	for _, fingerprint := range slices.Concat(r.DNS.Excused, r.WellKnown.Excused) {
		if !r.has(fingerprint) && !slices.Contains(r.Undecided, fingerprint) {
			r.Undecided = append(r.Undecided, fingerprint)
		}
	}
}

// excuseBare sets Excused, and brings lastKeys and the count of misses up to date.
func (c *ChannelReport) excuseBare(ctx context.Context, misses missCounter, domain string, channel protocol.Channel) {
	name := domain
	if channel == protocol.DNS {
		name = keyLabel + domain
	}
	switch {
	case c.Status == StatusUnreachable:
	case c.bare:
		known, err := misses.SeenHere(ctx, domain, channel, c.lastKeys)
		if err != nil {
			c.Status = StatusUnreachable // any key may be a known one
			return
		}
		if len(known) > 0 && misses.Excuse(name) {
			c.Excused = known
		}
	default:
		c.lastKeys = nil
		for _, k := range c.Keys {
			c.lastKeys = append(c.lastKeys, k.Fingerprint)
		}
		if len(c.Keys) > 0 {
			misses.Found(name)
		}
	}
}
