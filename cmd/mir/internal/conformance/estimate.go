package conformance

import (
	"math"
	"slices"
	"time"

	"mirnode/conformance"
	"mirnode/conformance/cases"
	"mirnode/internal/base/amount"
)

// The rough costs of cases. Only their ratios matter, because a run measures its own pace.
const (
	claimCost    = 1
	scenarioCost = 5
	peerCost     = 12 // such a scenario waits for polls
)

// estimateAfter is the share of the work after which the pace of a run is known well enough.
const estimateAfter = 0.05

// estimate predicts how long a run will go on. Counting cases would not do, because a verdict takes
// milliseconds and a scenario can take a minute.
type estimate struct {
	offers      []cases.Need
	parallel    int
	done, total float64 // costs
}

func newEstimate(chosen []cases.Case, offers []cases.Need, parallel int) *estimate {
	e := &estimate{offers: offers, parallel: parallel}
	for i := range chosen {
		e.total += e.costOf(&chosen[i])
	}
	return e
}

func (e *estimate) costOf(c *cases.Case) float64 {
	switch {
	case len(conformance.Unmet(c, e.offers)) > 0:
		return 0
	case c.Kind != cases.KindScenario:
		return claimCost
	case c.Alone:
		return float64(peerCost * e.parallel) // it keeps all workers waiting
	case slices.Contains(c.Needs, cases.NeedPeer):
		return peerCost
	}
	return scenarioCost
}

// finish notes that a case has ended.
func (e *estimate) finish(c *cases.Case) { e.done += e.costOf(c) }

// left says how much time is left after the time that has elapsed. It is "" while it is too early to tell.
func (e *estimate) left(elapsed time.Duration) string {
	if e.done <= estimateAfter*e.total {
		return ""
	}
	minutes := elapsed.Minutes() * (e.total - e.done) / e.done
	if minutes < 1 {
		return "under a minute left"
	}
	return "about " + amount.Count(int(math.Round(minutes)), "minute") + " left"
}
