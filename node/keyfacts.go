package node

import (
	"context"
	"time"

	"mirnode/client"
	"mirnode/internal/serving/trust/keyfacts"
	"mirnode/internal/serving/trust/quorum"
	"mirnode/internal/serving/trust/seniority"
	"mirnode/internal/serving/trust/timeline"
	"mirnode/internal/serving/view"
	"mirnode/protocol"
)

// makeKeyFacts makes the parts that know about keys. The observers are at first this node and the
// peers in its settings.
func (p *parts) makeKeyFacts() {
	c := p.config
	var configured []string
	for _, name := range append([]string{c.Domain}, c.Peers.Domains...) {
		if domain, err := protocol.ParseDomain(name); err == nil {
			configured = append(configured, domain)
		}
	}
	p.observers.current = quorum.NewCurrent(quorum.New(c.Peers.Quorum, quorum.ByRegistrableDomain, configured...))
	isNamed := func(domain string) bool { return domain == c.LogOrigin().Domain || p.peerList.Has(domain) }
	lookUp := p.discoverer.Keys // reading a claim calls it
	if c.IsMirror() {
		lookUp = p.mirroring.keys.Keys
	}
	p.keyFacts = keyfacts.New(keyfacts.Options{
		Node: c.LogOrigin().Domain, Key: p.key, Network: protocol.Network(c.Network), Observers: p.observers.current,
		Named: isNamed, Keys: p.discoverer, LookUp: lookUp, Clock: p.clocks.Disputed, Now: p.now, Logger: p.logger,
	})
	started := p.now()
	p.seniority = seniority.New(seniority.Options{
		Node: c.LogOrigin().Domain, Observers: p.observers.current, Status: p.keyFacts.Status,
		History: p.keyFacts.History, LookUp: lookUp, Refresh: p.discoverer.Refresh, Now: p.now,
		CaughtUp: func(context.Context) bool { return p.isCurrent() || p.now().Sub(started) > catchUpWithin },
		Issued: func(ctx context.Context, domain string) (timeline.Issued, error) {
			return p.issuing.anchors.Issued(ctx, domain) // that part opens later
		},
		Vouches: func(domain string) []timeline.Vouch { return p.issuing.anchors.Vouches(domain) },
	})
}

// catchUpWithin is how long after a start a silent peer can hold up a decision that needs its log.
const catchUpWithin = 10 * time.Minute

// isCurrent reports whether a federating node has all the logs that count. It also brings the list of
// observers up to date.
func (p *parts) isCurrent() bool {
	details := p.federation.Coverage().Now().Details(p.now())
	p.updateObservers()
	return details != nil && details.Coverage.State == client.CoverageCurrent
}

func (p *parts) openSeniority(context.Context) (view.Part, error) {
	return p.seniority.Part(), nil
}

func (p *parts) openKeyFacts(context.Context) (view.Part, error) {
	part := p.keyFacts.Part(p.store)
	part.Jobs = append(part.Jobs, p.keyFacts.Times.Job(p.reconsider))
	return part, nil
}

// logTimesEvery is how often the node notes how current its copies of the other logs are.
const logTimesEvery = 10 * time.Minute

// coveredEvery is how often the node notes whether it has all the logs that count.
const coveredEvery = 10 * time.Second

// lastPollsPatience is how long a store that accepts no writes can delay a stop.
const lastPollsPatience = time.Second

// openLogTimes keeps the evidence that later entries of other logs are compared with.
func (p *parts) openLogTimes(context.Context) (view.Part, error) {
	times := p.keyFacts.Times
	note := func(ctx context.Context) error {
		if details := p.federation.Coverage().Now().Details(p.now()); details != nil {
			times.Current(details.Logs)
		}
		return times.SavePolls(ctx, false)
	}
	covered := view.Infallible(func(context.Context) {
		if details := p.federation.Coverage().Now().Details(p.now()); details != nil {
			times.Covered(details)
		}
	})
	const failure = "cannot save when the peers last answered"
	return view.Part{
		Jobs: []view.Job{
			{Failure: failure, Step: view.Every(logTimesEvery, note), Delay: logTimesEvery},
			{Step: view.Every(coveredEvery, covered), Delay: coveredEvery},
		},
		Close: func() error {
			ctx, cancel := context.WithTimeout(context.Background(), lastPollsPatience)
			defer cancel()
			if err := times.SavePolls(ctx, true); err != nil {
				p.logger.Debug(failure, "error", err) // as when a leader has lost its lease
			}
			return nil
		},
	}, nil
}
