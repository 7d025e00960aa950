package pages

import (
	"cmp"
	"math"
	"time"

	"mirnode/client"
	"mirnode/internal/reading/words"
	"mirnode/internal/serving/peers"
)

// Status is the page of a node's state.
type Status struct {
	Site
	Version         string
	Started         time.Time
	Origin, LogKey  string // "" for a node without a log
	Entries, Claims uint64
	Stopped         string // why it takes no records; "" while it does
	Peers           []peers.Status
	Forks           []string // the logs that are frozen

	Incomplete bool                // the node is cut off or lacks records
	Logs       []client.CoveredLog // with the health of each

	Unpublished []string // why no peer has the newest records, in sentences; nil if nothing is wrong
}

func (Status) template() string { return "status.html" }

const (
	usualLag = 2 // seconds; under load a mirror is always a little behind
	maxNamed = 8 // peers whose names fit into the picture
)

// Spoke is a peer with its place in the picture, whose middle is 0, 0.
type Spoke struct {
	peers.Status
	Name, Label string
	Health      string // well, new, behind, down or forked
	Says, Cause string // the health of its log in words
	X, Y, TextY int
}

// Spokes returns the peers.
func (s Status) Spokes() (spokes []Spoke) {
	for i, p := range s.Peers {
		sin, cos := math.Sincos(2 * math.Pi * float64(i) / float64(len(s.Peers)))
		spoke := s.spokeOf(&p)
		spoke.X, spoke.Y = int(-150*cos), int(-100*sin)
		if spoke.TextY = 34; spoke.Y < 0 {
			spoke.TextY = -38
		}
		if len(s.Peers) <= maxNamed {
			if spoke.Label = spoke.Name; len(spoke.Name) > 18 {
				spoke.Label = spoke.Name[:16] + "…"
			}
		}
		spokes = append(spokes, spoke)
	}
	return spokes
}

// spokeOf describes a peer by the health of its log.
func (s Status) spokeOf(p *peers.Status) Spoke {
	name := cmp.Or(p.Domain, p.Address)
	for i := range s.Logs {
		if log := &s.Logs[i]; isOfPeer(log) && log.Domain == name && log.Health != "" {
			spoke := describeLog(log)
			spoke.Status, spoke.Name = *p, name
			return spoke
		}
	}
	health := healthOf(p)
	return Spoke{Status: *p, Name: name, Health: health, Says: words.Text("status.peer." + health)}
}

// OtherLogs returns the logs beyond the peers' current ones about which there is something to say. They
// have no place in the picture.
func (s Status) OtherLogs() (others []Spoke) {
	for i := range s.Logs {
		if log := &s.Logs[i]; !isOfPeer(log) && log.Cause != "" {
			others = append(others, describeLog(log))
		}
	}
	return others
}

func isOfPeer(log *client.CoveredLog) bool {
	return log.Source == client.SourceNamed || log.Source == client.SourceOpen
}

func describeLog(log *client.CoveredLog) Spoke {
	spoke := Spoke{Name: log.Origin, Health: "behind"}
	spoke.Says, spoke.Cause = words.LogHealth(log)
	switch {
	case log.Cause == client.ReasonFork:
		spoke.Health = "forked"
	case log.Health == client.HealthNoContact:
		spoke.Health = "down"
	case log.Health == client.HealthInSync:
		spoke.Health = "well"
	}
	return spoke
}

// healthOf describes a peer that is not among the logs, such as a blocked one.
func healthOf(p *peers.Status) string {
	switch {
	case p.Frozen != "":
		return "forked"
	case !p.Admitted || p.Failures > 0:
		return "down"
	case p.LastContact.IsZero():
		return "new"
	case p.LagEntries > 0 && p.LagSeconds > usualLag, p.MissingLogs > 0:
		return "behind"
	}
	return "well"
}

// Summary is the state in one line.
type Summary struct {
	Health, Text string
	Cosigners    int
}

// Summary returns the worst that there is to say.
func (s Status) Summary() Summary {
	well, cosigners := 0, 0
	for _, p := range s.Peers {
		if s.spokeOf(&p).Health == "well" {
			well++
		}
		if p.CosignedUpTo > 0 {
			cosigners++
		}
	}
	switch {
	case s.Stopped != "":
		return Summary{"down", words.Text("status.stopped"), cosigners}
	case well < len(s.Peers):
		return Summary{"behind", words.Text("status.trouble", well, len(s.Peers)), cosigners}
	case s.Incomplete:
		return Summary{"behind", words.Text("status.incomplete"), cosigners}
	case s.Unpublished != nil:
		return Summary{"behind", words.Text("status.unpublished"), cosigners}
	case well == 0:
		return Summary{"well", words.Text("status.alone"), cosigners}
	}
	return Summary{"well", words.Text("status.well"), cosigners}
}
