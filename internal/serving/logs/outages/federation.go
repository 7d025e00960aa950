package outages

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"mirnode/client"
	"mirnode/internal/serving/logs/coverage"
	"mirnode/protocol"
)

const pollsPerStep = 3

var errDown = errors.New("the node is down")

type node struct {
	index     int
	origin    protocol.Origin
	peers     []*node
	tracker   *coverage.Tracker
	logs      map[protocol.Origin]coverage.Log
	held      []uint64    // how many entries it has of each node's log
	logged    []time.Time // when it logged each of its own entries
	turn      int
	down      bool
	upSince   time.Time
	changesAt time.Duration // when it next comes or goes
}

type federation struct {
	nodes    []*node
	byOrigin map[protocol.Origin]*node
	random   *rand.Rand
	now      time.Time // of the trackers
	tally
}

func newFederation(size int, random *rand.Rand) *federation {
	f := &federation{
		byOrigin: make(map[protocol.Origin]*node), random: random, now: time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC),
	}
	for i := range size {
		n := &node{
			index: i, held: make([]uint64, size), changesAt: f.draw(meanUptime),
			origin:  protocol.Origin{Domain: fmt.Sprintf("n%d.example", i), Network: protocol.Production, Epoch: 1},
			tracker: coverage.NewTracker(coverage.Options{Seed: random.Uint64()}),
			logs:    make(map[protocol.Origin]coverage.Log),
		}
		for _, earlier := range random.Perm(i)[:min(i, 1+random.IntN(2))] {
			peer := f.nodes[earlier]
			n.peers, peer.peers = append(n.peers, peer), append(peer.peers, n)
		}
		f.nodes = append(f.nodes, n)
		f.byOrigin[n.origin] = n
	}
	return f
}

func (f *federation) draw(mean time.Duration) time.Duration {
	return time.Duration(f.random.ExpFloat64() * float64(mean))
}

// toggle begins or ends an outage.
func (f *federation) toggle(n *node, elapsed time.Duration) {
	n.down = !n.down
	if n.down {
		f.outages++
		n.changesAt = elapsed + f.draw(meanOutage)
		return
	}
	n.upSince = f.now
	n.changesAt = elapsed + f.draw(meanUptime)
}

// advance runs one step, in which the nodes take turns.
func (f *federation) advance() {
	for _, n := range f.nodes {
		f.now = f.now.Add(step / time.Duration(len(f.nodes)))
		if n.down {
			continue
		}
		n.logged = append(n.logged, f.now)
		n.receive(n.index, uint64(len(n.logged)))
		f.noteDelays(n)
		f.askPeers(n)
		f.judge(n)
		f.askOverdue(n)
		f.countStep(n)
	}
}

// receive gives a node the entries of a log, and the node passes them on.
func (n *node) receive(log int, size uint64) {
	if n.down || n.held[log] >= size {
		return
	}
	n.held[log] = size
	for _, peer := range n.peers {
		peer.receive(log, size)
	}
}

func (f *federation) askPeers(n *node) {
	n.turn++
	for i := range min(pollsPerStep, len(n.peers)) {
		peer := n.peers[(n.turn*pollsPerStep+i)%len(n.peers)]
		if peer.down {
			continue
		}
		n.tracker.Saw(peer.origin, peer.held[peer.index], f.now)
		for log, size := range peer.held {
			n.receive(log, size)
		}
	}
	peer := n.peers[n.turn%len(n.peers)]
	if details := peer.tracker.Now().Details(f.now); details != nil && !peer.down {
		n.tracker.Learn(peer.origin, details, f.now)
	}
}

func (f *federation) askOverdue(n *node) {
	before := f.inquiries
	for due := n.tracker.Overdue(f.now); len(due) > 0; due = n.tracker.Overdue(f.now) {
		for _, origin := range due {
			f.inquiries++
			home := f.byOrigin[origin]
			if home.down {
				n.tracker.Asked(origin, errDown, f.now)
				continue
			}
			n.tracker.Saw(origin, home.held[home.index], f.now)
			n.receive(home.index, home.held[home.index])
			n.tracker.Asked(origin, nil, f.now)
		}
	}
	if f.inquiries > before { // a real node judges every second
		f.judge(n)
	}
}

func (f *federation) judge(n *node) {
	for _, other := range f.nodes {
		log := coverage.Log{Source: client.SourceRelayed, Held: true, Processed: n.held[other.index]}
		switch {
		case other == n:
			log.Source = client.SourceOwn
		case slices.Contains(n.peers, other):
			log.Source = client.SourceNamed
			if other.down {
				log.Failure = errDown.Error()
			}
		default:
			log.RelayDown = n.peers[0].down // it has joined through that peer
		}
		n.logs[other.origin] = log
	}
	n.tracker.Saw(n.origin, n.held[n.index], f.now)
	n.tracker.Judge(coverage.Facts{Now: f.now, Logs: n.logs, Blocked: func(string) bool { return false }})
}
