package logtime_test

import (
	"testing"

	"mirnode/client"
	"mirnode/protocol"
)

// covered has the node note the state of its coverage on some days.
func (n *node) covered(state string, days ...int) {
	for _, on := range days {
		n.now = day(on)
		n.Covered(&client.CoverageDetails{
			Coverage: client.Coverage{State: state, CurrentAsOf: n.now},
			Logs:     []client.CoveredLog{{Origin: logOf("a.test").String(), Source: client.SourceNamed}},
		})
	}
}

// TestOnlyACurrentNodeMissesANotice has a stranger's notice that is dated on day 3 arrive on day 20.
func TestOnlyACurrentNodeMissesANotice(t *testing.T) {
	for name, c := range map[string]struct {
		before func(*node)
		want   int
	}{
		"the node was current":       {func(n *node) { n.covered(client.CoverageCurrent, 1, 10) }, 20},
		"it was current only before": {func(n *node) { n.covered(client.CoverageCurrent, 1, 2) }, 3},
		"it was cut off":             {func(n *node) { n.covered(client.CoverageStale, 1, 10) }, 3},
		"it is still finding logs":   {func(n *node) { n.covered(client.CoverageCurrent, 10) }, 3},
		"it has a new peer": {func(n *node) {
			n.covered(client.CoverageCurrent, 1, 10)
			n.Polled(n.t.Context(), logOf("b.test"), 7, true, 0, n.now)
		}, 3},
	} {
		t.Run(name, func(t *testing.T) {
			n, p := newNode(t), entry("stranger.test", 3)
			c.before(n)
			n.must(n.SavePolls(t.Context(), true))
			n.restart()
			n.now = day(20)
			notice := protocol.Entry{Kind: protocol.KindKeyCompromise, IngestedAt: p.IngestedAt}
			n.Arrived(t.Context(), logOf("stranger.test"), false, p.Index, []protocol.Entry{notice})
			n.restart()
			if !n.LackedAt(p).IsZero() {
				n.DateByArrival(p)
			}
			if got := n.LoggedAt(p); !got.Equal(day(c.want)) {
				t.Errorf("LoggedAt() = %v, want %v", got, day(c.want))
			}
		})
	}
}
