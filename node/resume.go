package node

import (
	"context"
	"time"

	"mirnode/internal/serving/rules/resume"
	"mirnode/internal/serving/view"
)

const (
	// logOpensWithin is how long a starting node usually needs to open its log.
	logOpensWithin = 5 * time.Second
	// roundAfterStart is how long the first round of confirmations waits for the look-ups that are overdue.
	// A key that misses the round has to wait for another day.
	roundAfterStart = time.Second
)

// openResuming takes up the observations and the checks of domains that a stop has cut short.
func (p *parts) openResuming(context.Context) (view.Part, error) {
	return resume.Open(resume.Options{
		Store: p.store, Node: p.config.LogOrigin().Domain, Keys: p.discoverer, Observer: p.observer,
		Issuers: p.issuing.directory, Save: p.runtime.Share,
	})
}

// awaitLog gives the log of a starting node a moment to open. Work that is left from before the start
// would otherwise find it closed, and sit out the pause that follows a failure.
func (p *parts) awaitLog(ctx context.Context) {
	select {
	case <-p.federation.Confirmed():
	case <-time.After(logOpensWithin):
	case <-ctx.Done():
	}
}

func (p *parts) runObserver(ctx context.Context) error {
	p.awaitLog(ctx)
	return p.observer.Run(ctx)
}

func (p *parts) confirming() view.Job {
	job := p.confirmed.Job()
	job.After = p.federation.Confirmed()
	job.Delay = roundAfterStart
	return job
}
