package node

import (
	"cmp"
	"slices"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
)

// maxCoverageLines is how many stale or missing logs get a line.
const maxCoverageLines = 8

// whyLacking continues the name of a log of which the node lacks only a part.
var whyLacking = map[string]string{
	client.ReasonFork:     " has a fork that is not resolved",
	client.ReasonBehind:   " has signed for more entries than this node holds",
	client.ReasonHeldBack: " has records of issuers that are missing, in quarantine or postponed",
}

// restoreLostRecords reports whether answers are partial until the operator has reviewed a restore. A
// node whose own log is behind for any other reason accepts no claims.
func (s *screen) restoreLostRecords() bool {
	if !s.Ready || s.Machine.Restore == nil || s.Coverage == nil {
		return false
	}
	return slices.ContainsFunc(s.Coverage.Logs, func(log client.CoveredLog) bool {
		return log.Source == client.SourceOwn && log.Reason == client.ReasonBehind
	})
}

// coverage shows how current the node's answers are, and the logs that make them stale or partial.
func (s *screen) coverage() {
	if s.Coverage == nil || len(s.Peers) == 0 {
		return
	}
	c := s.Coverage.Coverage
	summary := c.State + ", from " + cli.Plural(c.Logs, "log")
	if c.SetAside > 0 {
		summary += "; " + cli.Plural(c.SetAside, "silent or missing log") + " set aside"
	}
	s.Add("coverage", summary)
	shown := 0
	for _, log := range s.Coverage.Logs {
		if !log.Counts || log.State == client.CoverageCurrent || shown == maxCoverageLines {
			continue
		}
		shown++
		if name := cmp.Or(log.Origin, log.Domain); log.State == client.CoverageStale {
			s.Addf("stale", "%s was last known to be current %s ago", name, roughly(s.Coverage.Time.Sub(log.CurrentAsOf)))
		} else {
			s.Addf("lacking", "%s%s", name, whyLacking[log.Reason])
		}
	}
}
