package node

import (
	"context"
	"log/slog"
	"slices"
	"sync/atomic"
	"time"

	"mirnode/gossip/mirror"
	"mirnode/internal/serving/trust/quorum"
	"mirnode/internal/serving/view"
	"mirnode/store"
)

// Package roll decides who the observers are. This file passes them on to the parts that count votes.

// observersEvery is how often the list of observers is brought up to date.
const observersEvery = time.Second

// observerList has the nodes whose word about keys and logs counts. It is a copy, so that the
// store's hooks and readers need no lock of the federation.
type observerList struct {
	current *quorum.Current
	mirror  *mirror.Mirror                    // nil at a follower, which takes the list from the leader's bulletin
	applied atomic.Pointer[quorum.Electorate] // the one that the parts were last told of
}

// excludes is the store's hook for what a past or inherited observer has logged beyond its part.
func (l *observerList) excludes(observer string, p store.LogPosition) bool {
	return l.current.Get().Excludes(observer, p.Origin, p.Index)
}

// updateObservers brings the leader's list of observers up to date.
func (p *parts) updateObservers() { p.applyObservers(p.observers.mirror.Roll().Electorate()) }

// applyObservers tells the parts if the observers have changed.
func (p *parts) applyObservers(e *quorum.Electorate) {
	if p.observers.applied.Swap(e) != e {
		p.keyFacts.Times.ObserversChanged()
		p.reconsider()
	}
}

// reconsider has all that rests on the observers' word derived again.
func (p *parts) reconsider() {
	p.keyFacts.History.Reconsider()
	p.seniority.ReconsiderAll()
	if p.issuing.anchors != nil { // otherwise that part opens later
		p.issuing.anchors.Reconsider()
	}
}

// keepObservers returns the job that updates and saves the roll.
func (p *parts) keepObservers() view.Job {
	step := func(ctx context.Context) error {
		p.updateObservers()
		return p.observers.mirror.Roll().Save(ctx)
	}
	return view.Job{
		Failure: "cannot save the observers", Level: slog.LevelDebug,
		Step: view.Every(observersEvery, step), Delay: observersEvery, Retry: observersEvery,
	}
}

// namedPeers returns the domains of the named peers whose word about the present counts.
func (p *parts) namedPeers() []string {
	named := slices.Clone(p.observers.current.Get().Present().Observers())
	return slices.DeleteFunc(named, func(domain string) bool { return domain == p.config.Self().Domain })
}
