// Package sim simulates gossip in a network of a thousand nodes. It is a discrete-event simulation
// in which the real decision code runs over a modelled network. Every node has all the others as
// peers, and sends hints on both channels: HTTP and memberlist.
//
// What is real: every node has a planner.Planner, the code of a running node that decides on hints,
// polls and pulls, and memberlist's TransmitLimitedQueue, which decides which hints go into which
// datagram and how often.
//
// What is modelled, and how:
//
//   - Links: each pair of nodes has one latency for both ways, drawn evenly from Config's range.
//     Geography is left out; a real network has more structure. Each node has an uplink that sends
//     one message after the other. Downlinks are never the bottleneck.
//   - memberlist's gossip tick: every GossipInterval a node sends GossipNodes random nodes a
//     datagram each, filled from its queue. Membership (suspicion, push-pull) is left out: all
//     nodes are members throughout. Probes only measure round trips, and at the start each node
//     knows those of Config.Probed peers.
//   - UDP: a datagram is lost with probability Loss.
//   - HTTP: a request and its answer, with TLS and TCP/IP (httpBytes together). The first request
//     to a node, or one after 90 s without, opens a connection first: two round trips and
//     handshakeBytes. A lost segment costs a retransmission time-out (a round trip and 200 ms,
//     doubling; 1 s for a connection's first packets), and in long messages one and a half round
//     trips. What exceeds the first congestion window costs a round trip for each doubling.
//     Connections do not delay one another.
//   - A pull: the checkpoint, the entries and the bodies, as package mirror requests them: at once up
//     to tailEntries, else one after the other. Then commitTime for verification and disk. A node
//     takes serveTime to answer.
//   - A node that is away keeps running, but sends and receives nothing. Requests that this
//     interrupts fail after requestTimeout.
//   - Records are a Poisson process. Each goes to a random node that is not away. Its time begins
//     when it is durable there.
//   - All data is valid, and processors are never busy.
//
// All random numbers come from one seed, and events of the same instant run in the order in which
// they were made. So a run can be repeated exactly; Report.Digest, a hash over all events, shows
// it.
package sim

import (
	"cmp"
	"context"
	"errors"
	"math"
	"math/rand/v2"
	"time"

	"mirnode/gossip/planner"
)

// Config describes a network and its load. Zero fields take the values of DefaultConfig.
type Config struct {
	Seed       uint64
	Nodes      int           // 2 to MaxNodes
	Rate       float64       // records a second, over the whole network
	WarmUp     time.Duration // records of this time do not count
	Measured   time.Duration // the time after it in which records are measured
	Drain      time.Duration // bound on the wait for the last of them to arrive
	LatencyMin time.Duration // one way
	LatencyMax time.Duration
	Loss       float64 // of each packet; negative: none
	Uplink     int64   // bits a second
	Away       int     // nodes that are away once, spread over the measured time; negative: none
	AwayFor    time.Duration
	Probed     int // peers whose round trip a node knows at the start; negative: none

	GossipInterval time.Duration // memberlist's settings, as package gossip sets them
	GossipNodes    int
	RetransmitMult int
	UDPBuffer      int // bytes of a datagram's payload

	Planner planner.Options
}

// MaxNodes bounds a simulated network.
const MaxNodes = 4096

// DefaultConfig is the network of the figures in docs/design/measurements.md, at 5 records/s.
func DefaultConfig() Config {
	return Config{
		Seed: 1, Nodes: 1000, Rate: 5,
		WarmUp: 10 * time.Second, Measured: 30 * time.Second, Drain: 30 * time.Second,
		LatencyMin: 5 * time.Millisecond, LatencyMax: 150 * time.Millisecond, Loss: 0.02, Uplink: 100_000_000,
		Away: 20, AwayFor: 15 * time.Second, Probed: 300,
		GossipInterval: 50 * time.Millisecond, GossipNodes: 4, RetransmitMult: 4, UDPBuffer: 1400,
	}
}

func (c Config) withDefaults() Config {
	d := DefaultConfig()
	c.Nodes = cmp.Or(c.Nodes, d.Nodes)
	c.Rate = cmp.Or(c.Rate, d.Rate)
	c.WarmUp = cmp.Or(c.WarmUp, d.WarmUp)
	c.Measured = cmp.Or(c.Measured, d.Measured)
	c.Drain = cmp.Or(c.Drain, d.Drain)
	c.LatencyMin = cmp.Or(c.LatencyMin, d.LatencyMin)
	c.LatencyMax = cmp.Or(c.LatencyMax, d.LatencyMax)
	c.Loss = max(0, cmp.Or(c.Loss, d.Loss))
	c.Uplink = cmp.Or(c.Uplink, d.Uplink)
	c.Away = cmp.Or(c.Away, d.Away)
	c.AwayFor = cmp.Or(c.AwayFor, d.AwayFor)
	c.Probed = cmp.Or(c.Probed, d.Probed)
	c.GossipInterval = cmp.Or(c.GossipInterval, d.GossipInterval)
	c.GossipNodes = cmp.Or(c.GossipNodes, d.GossipNodes)
	c.RetransmitMult = cmp.Or(c.RetransmitMult, d.RetransmitMult)
	c.UDPBuffer = cmp.Or(c.UDPBuffer, d.UDPBuffer)
	return c
}

// check returns an error for a Config that cannot be simulated.
func (c Config) check() error {
	switch {
	case c.Nodes < 2 || c.Nodes > MaxNodes:
		return errors.New("sim: a network has 2 to 4096 nodes")
	case c.Rate < 0 || c.Rate*(c.WarmUp+c.Measured).Seconds() > math.MaxInt32/float64(c.Nodes):
		return errors.New("sim: too many records")
	case c.LatencyMin <= 0 || c.LatencyMax < c.LatencyMin:
		return errors.New("sim: the latencies are not a range")
	case c.Loss < 0 || c.Loss > 0.5:
		return errors.New("sim: the loss must lie between 0 and 0.5")
	case c.Uplink < 1_000_000 || c.WarmUp < 0 || c.Measured <= 0 || c.AwayFor < 0:
		return errors.New("sim: an uplink below 1 Mbit/s, or a time below zero")
	case c.Away >= c.Nodes:
		return errors.New("sim: all nodes cannot be away")
	}
	return nil
}

// world is a running simulation.
type world struct {
	Config
	random  *rand.Rand
	now     int64 // ns since the start
	end     int64 // no events after
	events  eventHeap
	made    uint64 // number of events made: their order at the same instant
	digest  uint64
	handled uint64

	nodes     []node
	names     []planner.PeerID // of the nodes
	gone      []bool           // of the nodes: away now
	contact   []int64          // [from*Nodes+to]: time of the last answer to from; 0: no connection
	exchanges places[exchange] // running HTTP requests
	datagrams places[[][]byte]
	news      []planner.Hint // of the datagram that is being read

	records  []record
	ofOrigin [][]int32 // records by origin and index
	measure  measures
}

// Run runs a simulation. It returns early with an error when ctx ends. It is safe for concurrent
// use.
func Run(ctx context.Context, c Config) (Report, error) {
	began := time.Now()
	c = c.withDefaults()
	if err := c.check(); err != nil {
		return Report{}, err
	}
	w := newWorld(c)
	if err := w.run(ctx); err != nil {
		return Report{}, err
	}
	r := w.report()
	r.Wall = time.Since(began)
	return r, nil
}

// run handles events until all measured records have arrived, or the time is over.
func (w *world) run(ctx context.Context) error {
	for n := 0; len(w.events) > 0; n++ {
		if n%65536 == 0 && ctx.Err() != nil {
			return ctx.Err()
		}
		e := w.events.pop()
		if e.at > w.end || w.finished() {
			return nil
		}
		w.now = e.at
		w.handled++
		w.digest = mix(w.digest, uint64(e.at), uint64(e.kind)<<56|uint64(uint32(e.node))<<28|uint64(uint32(e.ref)))
		w.handle(e)
	}
	return nil
}

func (w *world) handle(e event) {
	switch e.kind {
	case wakeUp:
		w.wake(e.node)
	case gossipTick:
		w.tick(e.node)
	case probeTick:
		w.probe(e.node)
	case datagramIn:
		w.datagram(e.node, e.ref)
	case requestIn:
		w.request(e.ref)
	case answerIn:
		w.answer(e.ref)
	case timedOut:
		w.timeOut(e.ref)
	case committed:
		w.commit(e.ref)
	case recordIn:
		w.ingest()
	case leaves:
		w.leave(e.node)
	case returns:
		w.comeBack(e.node)
	}
}

// mix is one step of a fast hash, good enough to tell two runs apart.
func mix(h, a, b uint64) uint64 {
	h = (h ^ a) * 0x9e3779b97f4a7c15
	h ^= h >> 29
	h = (h ^ b) * 0xbf58476d1ce4e5b9
	return h ^ h>>32
}
