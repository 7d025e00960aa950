// Package outages simulates weeks in a federation whose nodes come and go, and counts what readers are
// told. Package gossip/sim covers the other time scale, the seconds in which a record spreads.
//
// Each node has a real [coverage.Tracker] with the default timers, and answers come from
// [position.Weigh]. The rest is modelled:
//
//   - Each node and one or two random earlier nodes name each other, so some nodes depend on one relay.
//   - Each node is up 99 % of the time. Its outages have exponential lengths, of two hours on average.
//     It keeps its memory meanwhile. Any two nodes that are up can reach each other.
//   - In each step of ten seconds, a node that is up logs a denial, polls three peers, reads one peer's
//     coverage, and asks about its overdue logs. Requests take no time.
//   - A record spreads at once between peers that are up, as hints make it do.
//   - Three minutes after a node has come or gone, the answers have settled. They then count for all the
//     time until the next change, and the trackers' clocks skip that time. So the pauses between failed
//     inquiries stay shorter than in a real outage.
//
// The same seed gives the same result.
package outages

import (
	"context"
	"fmt"
	"math/rand/v2"
	"time"
)

const (
	step       = 10 * time.Second
	settle     = 3 * time.Minute
	meanOutage = 2 * time.Hour
	meanUptime = 99 * meanOutage

	maxNodes = 250 // the default of peers.max
	maxDays  = 3650
)

// Config describes a simulation.
type Config struct {
	Nodes int    `json:"nodes"` // from 2 to 250
	Days  int    `json:"days"`  // from 1 to 3,650
	Seed  uint64 `json:"seed"`
}

// Report is the result of a simulation. Its shares run from 0 to 1, and cover the nodes that are up.
type Report struct {
	Config
	Outages          int     `json:"outages"`
	WarnedStatements float64 `json:"warnedStatements"` // the share of answers with a statement that warn
	QualifiedMisses  float64 `json:"qualifiedMisses"`  // the share of misses that do not say "nobody"
	OutOfDate        float64 `json:"outOfDate"`        // the share of answers whose node calls itself out of date
	// NobodySeconds is the age of the oldest denial of a running home of which a node has said "nobody".
	NobodySeconds float64 `json:"nobodySeconds"`
	// MissedSeconds is the longest time for which a node has lacked a denial while it and the home were up.
	MissedSeconds float64 `json:"missedSeconds"`
	// Inquiries is how often a node has asked a log's own node, in an hour of the time that is not skipped.
	Inquiries float64 `json:"inquiries"`
}

// Run simulates a federation. The error is the context's, or says what is wrong with the Config.
func Run(ctx context.Context, c Config) (Report, error) {
	if c.Nodes < 2 || c.Nodes > maxNodes || c.Days < 1 || c.Days > maxDays {
		return Report{}, fmt.Errorf("outages can be simulated for 2 to %d nodes and 1 to %d days", maxNodes, maxDays)
	}
	f := newFederation(c.Nodes, rand.New(rand.NewPCG(c.Seed, 0))) //nolint:gosec // it must be repeatable
	for range 3 * settle / step {                                 // the nodes learn of each other
		f.advance()
	}
	f.tally = tally{}
	end := time.Duration(c.Days) * 24 * time.Hour
	var changed time.Duration
	for elapsed := time.Duration(0); elapsed < end && ctx.Err() == nil; elapsed += step {
		next := end
		for _, n := range f.nodes {
			if n.changesAt <= elapsed {
				f.toggle(n, elapsed)
				changed = elapsed
			}
			next = min(next, n.changesAt)
		}
		f.advance()
		if quiet := next - elapsed - step; elapsed-changed >= settle && quiet > 0 {
			f.countQuiet(quiet)
			elapsed += quiet
		}
	}
	return f.report(c), ctx.Err()
}
