package discovery

import (
	"context"
	"errors"

	"mirnode/protocol"
)

// Memory is what a node knows about a domain's keys apart from its look-ups. Of each key, only Key and
// FetchedAt are used. Its methods are called concurrently, and must not look anything up. After an
// error, there is no verdict.
type Memory interface {
	// Seen returns the keys that the domain published when they were last looked for.
	Seen(ctx context.Context, domain string) ([]protocol.FoundKey, error)
	// SeenByOthers returns the keys that are to be taken on the word of other nodes, and the fingerprints
	// of those that may exist although too few nodes say so.
	SeenByOthers(ctx context.Context, domain string) (keys []protocol.FoundKey, undecided []string, _ error)
}

var errHidden = errors.New("the resolver may be hiding the domain, whose keys were seen recently")

// looksHidden reports whether a report shows nothing of a domain, in the way of a filtering resolver.
// A domain that has merely removed its keys still exists, and its zone's SOA says so.
func (r *Report) looksHidden() bool {
	if len(r.Keys) > 0 || len(r.Undecided) > 0 || r.DNS.DNSSEC { // no filter can forge a validated answer
		return false
	}
	hasNoWebsite := r.WellKnown.noAddress || r.WellKnown.Status == StatusUnreachable ||
		r.WellKnown.Status == StatusRefused
	return r.Missing || r.WellKnown.filtered || (r.DNS.filtered && hasNoWebsite)
}

// recallHidden completes a new report with what other nodes see, if the resolver may hide the domain.
func (d *Discoverer) recallHidden(ctx context.Context, r *Report) {
	r.Hidden = r.looksHidden()
	if !r.Hidden || d.cfg.Memory == nil {
		return
	}
	keys, undecided, err := d.cfg.Memory.SeenByOthers(ctx, r.Domain)
	if err != nil {
		r.DNS.Status, r.WellKnown.Status = StatusUnreachable, StatusUnreachable
		return
	}
	r.Undecided = undecided
	for _, k := range keys {
		r.Keys = append(r.Keys, k.Key)
		if k.FetchedAt.Before(r.DNS.FetchedAt) { // nothing here has seen the keys since then
			r.DNS.FetchedAt, r.WellKnown.FetchedAt = k.FetchedAt, k.FetchedAt
		}
	}
}
