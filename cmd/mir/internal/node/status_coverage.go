package node

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"mirnode/client"
	"mirnode/internal/base/amount"
	"mirnode/internal/reading/words"
)

// maxCoverageLines is how many logs beyond those of the peers get a line.
const maxCoverageLines = 8

// inSync describes a peer about which there is nothing more to say.
const inSync = "in sync"

// coverage shows how current the node's answers are, and the other logs that are not simply in sync.
func (s *screen) coverage() {
	if s.Coverage == nil || len(s.Peers) == 0 {
		return
	}
	s.Add("coverage", describeCoverage(&s.Coverage.Coverage))
	var counting, setAside []client.CoveredLog
	for _, log := range s.Coverage.Logs {
		switch {
		case isOfPeer(&log):
		case log.Counts && (log.Cause != "" || log.Waiting > 0 || log.State != client.CoverageCurrent):
			counting = append(counting, log)
		case log.Cause != "" && log.Source == client.SourceRelayed:
			setAside = append(setAside, log)
		}
	}
	logs := slices.Concat(counting, setAside)
	for _, log := range logs[:min(len(logs), maxCoverageLines)] {
		line := log.Origin + ": " + describeHealth(&log)
		if log.Error != "" {
			line += " The last error was: " + log.Error
		}
		s.Add("log", line)
	}
	if more := len(logs) - maxCoverageLines; more > 0 {
		s.Addf("log", "GET /coverage lists %d more", more)
	}
}

func describeCoverage(c *client.Coverage) string {
	state := c.State
	switch {
	case c.CutOff:
		state = "cut off"
	case c.Silent != nil && !c.OutOfDate():
		state = "connected"
	}
	summary := state + ", from " + amount.Count(c.Logs, "log")
	if c.Silent != nil {
		summary += fmt.Sprintf("; %d of %d nodes silent: %s", c.Silent.Nodes, c.Silent.Of,
			strings.Join(c.Silent.Domains, ", "))
		if c.Silent.Nodes > len(c.Silent.Domains) {
			summary += " and others"
		}
	}
	if c.SetAside > 0 {
		summary += "; " + amount.Count(c.SetAside, "silent or missing log") + " set aside"
	}
	return summary
}

// peerHealth describes a peer by the health of its log.
func (s *screen) peerHealth(p *client.Peer) string {
	for _, log := range cmp.Or(s.Coverage, &client.CoverageDetails{}).Logs {
		if isOfPeer(&log) && log.Domain == cmp.Or(p.Domain, p.Address) && log.Health != "" {
			return describeHealth(&log)
		}
	}
	return p.State
}

func isOfPeer(log *client.CoveredLog) bool {
	return log.Source == client.SourceNamed || log.Source == client.SourceOpen
}

func describeHealth(log *client.CoveredLog) string {
	health, cause := words.LogHealth(log)
	if log.Waiting > 0 {
		health = cmp.Or(health, log.State) + ", with " + amount.Count(int(log.Waiting), "record") + " still missing"
	}
	if cause == "" {
		return cmp.Or(health, log.State)
	}
	return health + ". " + cause
}
