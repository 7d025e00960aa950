package node

import (
	"context"
	"slices"

	"mirnode/discovery"
	"mirnode/internal/serving/trust/misses"
	"mirnode/internal/serving/trust/recall"
	"mirnode/internal/serving/view"
	"mirnode/protocol"
)

// This file gives discovery the node's memory of keys, and reports the slips that it finds with that.

// keyRecall is discovery's memory. Its sources are opened after discovery, so it collects them late.
type keyRecall struct {
	parts *parts
	*misses.Counter
}

func (k keyRecall) sources() recall.Sources {
	p := k.parts
	s := recall.Sources{
		Node: p.config.LogOrigin().Domain, Network: protocol.Network(p.config.Network),
		Logs: []recall.Observations{p.store}, Observers: p.observers.current.Get().Present(), Now: p.now(),
		Memory: p.mirroring.keys, InSync: p.namedInSync,
	}
	if p.confirmed != nil { // it also has the sights that are not logged yet
		s.Logs = []recall.Observations{p.confirmed, p.store}
	}
	return s
}

// Seen implements [discovery.Memory].
func (k keyRecall) Seen(ctx context.Context, domain string) ([]protocol.FoundKey, error) {
	return k.sources().Seen(ctx, domain)
}

// SeenByOthers implements [discovery.Memory].
func (k keyRecall) SeenByOthers(ctx context.Context, domain string) ([]protocol.FoundKey, []string, error) {
	return k.sources().SeenByOthers(ctx, domain)
}

// SeenHere tells discovery which keys a reply without an SOA leaves undecided.
func (k keyRecall) SeenHere(
	ctx context.Context, domain string, channel protocol.Channel, cached []string,
) ([]string, error) {
	return k.sources().SeenHere(ctx, domain, channel, cached)
}

func (p *parts) openMisses(context.Context) (view.Part, error) { return p.misses.Part(p.store), nil }

// openSlipAlerts tells this node's issuers of mistakes in their domains' documents.
func (p *parts) openSlipAlerts(context.Context) (view.Part, error) {
	wake := new(view.Signal)
	slipped := view.NewPending[string](wake)
	p.slipped.Store(slipped)
	tell := func(_ context.Context, domain string) error {
		return p.feed.DocumentUnusable(domain, p.issuing.directory.Holders(domain))
	}
	return view.Part{Jobs: []view.Job{{
		Failure: "cannot tell an issuer about a mistake in its mir.json", Wake: wake,
		Step: view.Once(func(ctx context.Context) error { return slipped.Drain(ctx, tell) }),
	}}}, nil
}

// noteSlip queues an alert if a look-up has found a known key in an unusable document. It does not block.
func (p *parts) noteSlip(report *discovery.Report) {
	hasSlipped := func(key string) bool {
		return !slices.Contains(report.DNS.Excused, key) && !slices.Contains(report.WellKnown.Excused, key)
	}
	if slipped := p.slipped.Load(); slipped != nil && slices.ContainsFunc(report.Undecided, hasSlipped) {
		slipped.Add(report.Domain)
	}
}
