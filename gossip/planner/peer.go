package planner

import (
	"slices"
	"strings"
	"time"
)

// peer is what the planner knows of an admitted peer.
type peer struct {
	id                PeerID
	registrableDomain string
	origins           []int32
	since             string // the cursor for its next poll

	roundTrip time.Duration // 0: unknown
	contact   time.Duration // time of its last answer; 0: never
	asked     time.Duration // when its latest poll was sent; before the first, when it was admitted
	listed    time.Duration // when it was last asked for all logs

	failures       int           // consecutive
	until          time.Duration // backed off until then
	hinted         time.Duration // time of its last hints
	invalidAnswers int           // consecutive times that it sent invalid data
	ignoredUntil   time.Duration // its hints are ignored until then

	pulls        int           // in flight
	ownPulls     int           // in flight, of its own logs from any source
	relayedPulls int           // the same, of the logs that it relays
	served       time.Duration // when the last pull of one of its own logs began
	quick        bool          // its last pull was fast
	stalls       int           // failed pulls from it; halved by each that succeeds
	pullAfter    time.Duration // no pulls from it before
	lateUntil    time.Duration // see lateFor
	silent       bool          // a poll or hint failed since its last answer, and not only pulls

	polling bool
	rewind  bool // its next poll asks for all logs
	urgent  bool // is in pollPlan.urgent
	gone    bool // no longer admitted

	toHint      []int32       // logs to send hints about; at most MaxHints
	queued      bool          // is in hintReady
	hinting     bool          // a SendHint is in flight
	hintedLocal bool          // the SendHint in flight has a hint about the local log
	hintAt      time.Duration // no SendHint before
	hintedAt    time.Duration // when the SendHint in flight began
}

const (
	// after such a recent answer the connection is still open (idle ones are closed after 90 s)
	warmFor      = 80 * time.Second
	unknownTrip  = 50 * time.Millisecond // assumed until a round trip was measured
	busyPause    = time.Second           // after Busy
	maxDoublings = 20
)

// SetPeers sets the admitted peers and their logs, in any order. It forgets all others, and all
// beyond MaxPeers.
func (p *Planner) SetPeers(now time.Time, infos []PeerInfo) {
	p.at(now)
	infos = slices.Clone(infos)
	slices.SortFunc(infos, func(a, b PeerInfo) int { return strings.Compare(string(a.ID), string(b.ID)) })
	infos = slices.CompactFunc(infos, func(a, b PeerInfo) bool { return a.ID == b.ID })
	infos = slices.DeleteFunc(infos, func(i PeerInfo) bool { return i.ID == p.self || i.ID == "" })
	infos = infos[:min(len(infos), MaxPeers)]

	stays := make([]bool, len(p.peers))
	for _, info := range infos {
		if i, known := p.peerIndex[info.ID]; known {
			stays[i] = true
		}
	}
	before := len(p.freePeers)
	for _, i := range p.live {
		if !stays[i] {
			p.forget(i)
		}
	}
	if len(p.freePeers) > before {
		p.noIdleOrigin = false
		for o := range p.origins {
			p.origins[o].dropGone(p.peers)
		}
	}
	owned := p.disown()
	p.live = p.live[:0]
	fresh := 0
	for _, info := range infos {
		i, known := p.peerIndex[info.ID]
		if !known {
			i = p.newPeer(info.ID)
			fresh++
		}
		p.live = append(p.live, i)
		p.peers[i].registrableDomain = info.RegistrableDomain
		p.own(i, info.Origins[:min(len(info.Origins), MaxOriginsPerPeer)], false)
		p.own(i, info.Relayed, true)
		gained := slices.ContainsFunc(p.peers[i].origins, func(o int32) bool { return owned[o] != info.ID })
		if known && gained { // polls have skipped the new log while it was unknown
			p.peers[i].rewind = true
			p.pollSoon(i)
		}
	}
	p.refreshNeighbours()
	p.planPolls(fresh > 0)
}

// newPeer adds a peer and returns its index.
func (p *Planner) newPeer(id PeerID) int32 {
	var i int32
	if n := len(p.freePeers); n > 0 {
		i, p.freePeers = p.freePeers[n-1], p.freePeers[:n-1]
		queued, urgent := p.peers[i].queued, p.peers[i].urgent // its index may still be in these queues
		p.peers[i] = peer{id: id, asked: p.now, queued: queued, urgent: urgent}
	} else {
		i = int32(len(p.peers))
		p.peers = append(p.peers, peer{id: id, asked: p.now})
	}
	p.peerIndex[id] = i
	return i
}

// forget removes a peer. Its logs stay known but are not pulled.
func (p *Planner) forget(i int32) {
	delete(p.peerIndex, p.peers[i].id)
	for _, o := range p.peers[i].origins {
		p.origins[o].owner = none
	}
	p.peers[i].gone, p.peers[i].toHint, p.peers[i].origins = true, nil, nil
	p.freePeers = append(p.freePeers, i)
}

// disown takes all logs from the peers, so that a relayed log can move to another one. It returns who
// owned them.
func (p *Planner) disown() (owned map[int32]PeerID) {
	owned = make(map[int32]PeerID)
	for _, i := range p.live {
		peer := &p.peers[i]
		for _, o := range peer.origins {
			owned[o] = peer.id
		}
		peer.origins = peer.origins[:0]
	}
	for o := range owned {
		p.origins[o].owner, p.noIdleOrigin = none, false
	}
	return owned
}

// own adds logs to those of a peer. A log that another peer owns stays with that peer.
func (p *Planner) own(i int32, ids []OriginID, relayed bool) {
	for _, id := range ids {
		o, ok := p.origin(id)
		if !ok || p.origins[o].own || p.origins[o].owner != none {
			continue
		}
		p.origins[o].owner, p.origins[o].relayed = i, relayed
		p.peers[i].origins = append(p.peers[i].origins, o)
		p.consider(o)
	}
}

// Reset ends a peer's backoff and distrust, and polls it at once.
func (p *Planner) Reset(now time.Time, id PeerID) {
	p.at(now)
	i, known := p.peerIndex[id]
	if !known {
		return
	}
	peer := &p.peers[i]
	peer.failures, peer.until, peer.invalidAnswers, peer.ignoredUntil, peer.stalls, peer.pullAfter = 0, 0, 0, 0, 0, 0
	p.pollSoon(i)
	for _, o := range peer.origins {
		p.consider(o)
	}
}

// Measured reports a round trip to a peer, as memberlist's probes measure it.
func (p *Planner) Measured(now time.Time, id PeerID, roundTrip time.Duration) {
	p.at(now)
	if i, known := p.peerIndex[id]; known {
		p.measure(i, roundTrip)
		if p.peers[i].until > p.now {
			p.probeSoon(i)
		}
	}
}

// Heard reports that a peer has answered a request which the planner did not start. If the peer has
// been failing, it is polled at once instead of after its backoff. Each call can cause one poll, so the
// caller must bound their rate.
func (p *Planner) Heard(now time.Time, id PeerID) {
	p.at(now)
	if i, known := p.peerIndex[id]; known && p.peers[i].failures > 0 {
		p.pollSoon(i)
	}
}

func (p *Planner) measure(i int32, took time.Duration) {
	peer := &p.peers[i]
	took = max(took, time.Microsecond)
	if peer.roundTrip == 0 || took < peer.roundTrip {
		peer.roundTrip = took // a first answer includes opening the connection
	} else {
		peer.roundTrip += (took - peer.roundTrip) / 8
	}
	p.maybeNear(i)
}

// answered records that a peer answered.
func (p *Planner) answered(i int32) {
	peer := &p.peers[i]
	back := peer.failures > 0
	peer.failures, peer.until, peer.contact = 0, 0, p.now
	if peer.silent {
		peer.silent, peer.pullAfter = false, 0
	}
	if back { // its logs may be waiting for the end of its backoff
		for _, o := range peer.origins {
			p.consider(o)
		}
	}
	if p.failuresInRow >= offlineAfter {
		p.reconnected()
	}
	p.failuresInRow = 0
}

// notAnswered records that a peer did not answer a Poll or SendHint.
func (p *Planner) notAnswered(i int32) {
	p.peers[i].silent = true
	p.failed(i)
}

// failed records a failure and backs the peer off. Only a peer's first failures count for whether
// this node is offline.
func (p *Planner) failed(i int32) {
	if p.backOff(i) && p.peers[i].failures <= offlineAfter {
		p.failuresInRow++
	}
}

// backOff backs a peer off. It returns false if the peer is backed off already: requests that were
// in flight together count as one failure.
func (p *Planner) backOff(i int32) bool {
	peer := &p.peers[i]
	if peer.until > p.now {
		return false
	}
	peer.failures++
	pause := min(p.o.BackoffFirst<<min(peer.failures-1, maxDoublings), p.o.BackoffMax)
	peer.until = max(peer.until, p.now+p.between(pause/2, pause))
	peer.contact = 0
	if p.neighbours.has(i) {
		p.timers.push(timer{at: peer.until, kind: retryDue, index: i})
	}
	return true
}

// stall records a failed pull from a peer. Answers to polls do not end the pause that follows, or a
// slow peer could keep a slot for good.
func (p *Planner) stall(i int32) {
	peer := &p.peers[i]
	peer.stalls, peer.quick = min(peer.stalls+1, maxDoublings), false
	pause := min(p.o.BackoffFirst<<(peer.stalls-1), p.o.BackoffMax)
	peer.pullAfter = max(peer.pullAfter, p.now+p.between(pause/2, pause))
}

// distrust ignores a peer's hints for a while.
func (p *Planner) distrust(i int32) {
	peer := &p.peers[i]
	pause := min(p.o.DistrustFirst<<min(peer.invalidAnswers, maxDoublings), p.o.DistrustMax)
	peer.invalidAnswers++
	peer.ignoredUntil = p.now + p.between(pause/2, pause)
}

// PeerState is what is stored of a peer's backoff.
type PeerState struct {
	Peer     PeerID    `json:"peer"`
	Failures int       `json:"failures"`
	Until    time.Time `json:"until"` // backed off until then
}

// Export returns the peers that are backed off, sorted by ID.
func (p *Planner) Export() []PeerState {
	var states []PeerState
	for _, i := range p.live {
		if peer := &p.peers[i]; peer.failures > 0 {
			states = append(states, PeerState{Peer: peer.id, Failures: peer.failures, Until: p.time(peer.until)})
		}
	}
	return states
}

// Import restores what Export returned, after SetPeers. It ignores unknown peers, and no pause is
// longer than BackoffMax.
func (p *Planner) Import(now time.Time, states []PeerState) {
	p.at(now)
	for _, s := range states {
		if i, known := p.peerIndex[s.Peer]; known && s.Failures > 0 {
			p.peers[i].failures = s.Failures
			p.peers[i].until = p.now + min(s.Until.Sub(now), p.o.BackoffMax)
		}
	}
}

// PeerStatus is what the planner knows of a peer.
type PeerStatus struct {
	Failures  int           // consecutive
	Until     time.Time     // backed off until then; zero: not backed off
	Distrust  time.Time     // its hints are ignored until then; zero: they count
	RoundTrip time.Duration // 0: unknown
	Pulls     int           // in flight
	Neighbour bool          // preferred for hints and pulls
}

// Peer returns the status of a peer, as of the last event.
func (p *Planner) Peer(id PeerID) (PeerStatus, bool) {
	i, known := p.peerIndex[id]
	if !known {
		return PeerStatus{}, false
	}
	peer := &p.peers[i]
	s := PeerStatus{
		Failures: peer.failures, RoundTrip: peer.roundTrip, Pulls: peer.pulls, Neighbour: p.neighbours.has(i),
	}
	if peer.until > p.now {
		s.Until = p.time(peer.until)
	}
	if peer.ignoredUntil > p.now {
		s.Distrust = p.time(peer.ignoredUntil)
	}
	return s, true
}
