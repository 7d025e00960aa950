package pages

import (
	"cmp"
	"math"
	"time"

	"mirnode/gossip/peers"
	"mirnode/words"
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

	Incomplete bool // the node's answers are stale or partial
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
	X, Y, TextY int
}

// Spokes returns the peers.
func (s Status) Spokes() (spokes []Spoke) {
	for i, p := range s.Peers {
		sin, cos := math.Sincos(2 * math.Pi * float64(i) / float64(len(s.Peers)))
		spoke := Spoke{Status: p, Name: cmp.Or(p.Domain, p.Address), Health: healthOf(&p), X: int(-150 * cos),
			Y: int(-100 * sin)}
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
		if healthOf(&p) == "well" {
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
	case well == 0:
		return Summary{"well", words.Text("status.alone"), cosigners}
	}
	return Summary{"well", words.Text("status.well"), cosigners}
}
