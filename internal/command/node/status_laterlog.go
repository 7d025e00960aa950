package node

import (
	"fmt"

	"mirnode/internal/command/cli"
	"mirnode/protocol"
)

// laterEpoch returns the epoch of a log if it is in this node's name and follows the node's own log.
// Otherwise it returns 0.
func (s *screen) laterEpoch(name string) int {
	other, err := protocol.ParseOrigin(name)
	if err != nil {
		return 0
	}
	for _, log := range s.Logs {
		own, err := protocol.ParseOrigin(log.Origin)
		if log.Own && err == nil && own.Domain == other.Domain && own.Epoch < other.Epoch {
			return other.Epoch
		}
	}
	return 0
}

// latestEpoch returns the highest laterEpoch of all logs that the node has heard of.
func (s *screen) latestEpoch() (epoch int) {
	for _, log := range s.MissingLogs {
		epoch = max(epoch, s.laterEpoch(log.Origin))
	}
	if s.Coverage != nil {
		for _, log := range s.Coverage.Logs {
			epoch = max(epoch, s.laterEpoch(log.Origin))
		}
	}
	return epoch
}

// laterLog says so if peers follow a later log in this node's name, and so ignore what it accepts.
func (s *screen) laterLog() {
	latest := s.latestEpoch()
	if latest == 0 {
		return
	}
	// Peers list a log with its key only once it has entries.
	problem := fmt.Sprintf("a peer follows log %d in this node's name", latest)
	cause := "Either another key has begun that log, or origin.epoch is out of date."
	for _, log := range s.MissingLogs {
		if s.laterEpoch(log.Origin) > 0 {
			problem = "another key has begun the log " + log.Origin + " in this node's name"
			cause = cli.Printable(log.Reason)
		}
	}
	s.needs(problem, "%s The next free epoch is %d. Follow the steps at "+
		"/manual/guides/take-back-a-domain#if-somebody-ran-a-node-in-your-name", cause, latest+1)
}
