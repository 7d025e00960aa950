package node

import (
	"context"
	"time"

	"mirnode/internal/coverage"
	"mirnode/internal/wait"
)

// followCoverageEvery is how often a follower reads the coverage that its leader has saved.
const followCoverageEvery = 2 * time.Second

// coverageView returns the coverage for the API. It is nil for a node without a domain.
func (p *parts) coverageView() *coverage.View {
	switch {
	case p.federation != nil:
		return p.federation.Coverage()
	case p.sharing.follows():
		p.readCoverage()
		return &p.leadersCoverage
	}
	return nil
}

// followCoverage keeps a follower's coverage up to date until ctx ends.
func (p *parts) followCoverage(ctx context.Context) {
	for p.sharing.follows() && wait.For(ctx, followCoverageEvery) {
		p.readCoverage()
	}
}

func (p *parts) readCoverage() {
	state, err := p.store.State(coverage.StateSpace)
	if saved := state[coverage.StateKey]; err == nil && saved != nil {
		err = p.leadersCoverage.Follow(saved, p.now())
	}
	if err != nil {
		p.logger.Debug("the leader's coverage cannot be read", "error", err)
	}
}
