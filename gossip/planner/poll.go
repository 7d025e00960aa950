package planner

import (
	"slices"
	"time"
)

// LogsPage is the number of logs from which on an answer to a poll counts as a full page, and the
// next poll follows at once.
const LogsPage = 256

const (
	soonWithin = 200 * time.Millisecond // bound on the time to the first poll after a start or an outage
	soonStep   = 250 * time.Millisecond // interval of the other polls of that round
	// polls after which one of the polled peers is replaced by a random one
	rotateMost = 24
	maxUrgent  = 64 // bound on peers that wait to be polled out of turn
	// consecutive failures, over all peers, from which on this node counts as offline
	offlineAfter = 3
	// minimum time between polls that hints cause from backed-off peers
	probeEvery = time.Second
)

// pollPlan says who is polled next and when. Few peers are polled regularly, so that their cursors
// stay fresh and answers short. They are replaced from time to time, so that no peer that hides
// data is polled for good.
type pollPlan struct {
	at      time.Duration
	slots   []int32 // the peers that are polled in turn
	next    int
	count   int // polls since the last replacement
	quick   int // polls that still follow at soonStep
	urgent  []int32
	probeAt time.Duration
}

// planPolls updates the polled peers to the admitted ones. With new peers, polls follow soon.
func (p *Planner) planPolls(fresh bool) {
	plan := &p.polling
	plan.slots = slices.DeleteFunc(plan.slots, func(i int32) bool { return p.peers[i].gone || !p.isLive(i) })
	for len(plan.slots) < min(p.o.PollPeers, len(p.live)) {
		if i := p.live[p.random.IntN(len(p.live))]; !slices.Contains(plan.slots, i) {
			plan.slots = append(plan.slots, i)
		}
	}
	if fresh {
		plan.soon(p)
	}
}

// isLive reports whether an index belongs to an admitted peer.
func (p *Planner) isLive(i int32) bool {
	at, known := p.peerIndex[p.peers[i].id]
	return known && at == i
}

// soon starts the next round of polls at once.
func (plan *pollPlan) soon(p *Planner) {
	if soon := p.now + p.between(0, soonWithin); plan.at == 0 || plan.at > soon {
		plan.at = soon
	}
	plan.quick = len(plan.slots)
}

// pollSoon polls a peer out of turn, backed off or not.
func (p *Planner) pollSoon(i int32) {
	if peer := &p.peers[i]; !peer.urgent && !peer.polling && len(p.polling.urgent) < maxUrgent {
		peer.urgent = true
		p.polling.urgent = append(p.polling.urgent, i)
	}
}

// probeSoon is called when a backed-off peer sends hints, or with none when anybody does while this
// node counts as offline. It polls that peer, or a random one, to learn whether it can be reached.
func (p *Planner) probeSoon(i int32) {
	plan := &p.polling
	if p.now < plan.probeAt || len(p.live) == 0 {
		return
	}
	if plan.probeAt = p.now + probeEvery; p.failuresInRow >= offlineAfter {
		plan.probeAt = p.now + soonStep // all pulls wait for an answer, and a new connection may take seconds
	}
	for n := 0; n < 8 && (i == none || p.peers[i].polling); n++ {
		i = p.live[p.random.IntN(len(p.live))] // a poll in flight may be stuck in the outage
	}
	p.pollSoon(i)
}

// reconnected is called at the first success after many failures. This node's own link was down, so
// that the backoff of the peers is meaningless, and hints of that time were lost.
func (p *Planner) reconnected() {
	for _, i := range p.live {
		if peer := &p.peers[i]; peer.until > p.now {
			peer.until = p.now + p.between(0, soonWithin)
			if peer.silent {
				peer.pullAfter = peer.until
			}
		}
	}
	p.polling.soon(p)
	for i := range p.origins {
		if o := &p.origins[i]; o.own && o.announced > 0 {
			p.sendHints(int32(i), p.o.Fanout)
		}
	}
}

// startPolls adds the Poll actions that are due.
func (p *Planner) startPolls() {
	plan := &p.polling
	for _, i := range plan.urgent {
		p.peers[i].urgent = false
		if !p.peers[i].gone {
			p.poll(i)
		}
	}
	plan.urgent = plan.urgent[:0]
	if len(plan.slots) == 0 || p.now < plan.at {
		return
	}
	step := p.o.PollEvery / time.Duration(len(plan.slots))
	if plan.quick > 0 {
		plan.quick--
		step = min(step, soonStep)
	}
	plan.at = p.now + p.between(step*4/5, step*6/5)
	plan.next = (plan.next + 1) % len(plan.slots)
	if i := p.pollTarget(); i != none {
		p.poll(i)
	}
}

// pollTarget returns the next peer in turn. It replaces one that is backed off, if it can.
func (p *Planner) pollTarget() int32 {
	plan := &p.polling
	slot := &plan.slots[plan.next]
	// rarely in large networks, where a new peer's first answer is long
	if plan.count++; plan.count >= min(rotateMost, max(len(plan.slots), len(p.live)/32)) {
		plan.count = 0
		p.replacePolled(slot)
	}
	if p.peers[*slot].until > p.now {
		p.replacePolled(slot)
	}
	if p.peers[*slot].until > p.now {
		return none
	}
	return *slot
}

// replacePolled replaces a polled peer by a random one that is neither polled nor backed off, if a
// few draws find one.
func (p *Planner) replacePolled(slot *int32) {
	for range 8 {
		i := p.live[p.random.IntN(len(p.live))]
		if p.peers[i].until <= p.now && !slices.Contains(p.polling.slots, i) {
			*slot = i
			return
		}
	}
}

// poll adds a Poll, unless one of that peer is in flight.
func (p *Planner) poll(i int32) {
	peer := &p.peers[i]
	if peer.polling {
		return
	}
	if peer.rewind {
		peer.since, peer.rewind = "", false
	}
	peer.polling, peer.asked = true, p.now
	p.actions = append(p.actions, Poll{Peer: peer.id, Since: peer.since})
}

// LogsAnswered reports the answer to a poll: the logs that changed at the peer, with the sizes of
// their signed checkpoints, and the next cursor. After a full page (LogsPage) the next poll follows
// at once.
func (p *Planner) LogsAnswered(now time.Time, id PeerID, hints []Hint, cursor string) {
	p.at(now)
	i, known := p.peerIndex[id]
	if !known {
		return
	}
	peer := &p.peers[i]
	if peer.polling {
		p.measure(i, p.now-peer.asked)
	}
	peer.polling = false
	p.answered(i)
	again := len(hints) >= LogsPage && cursor != peer.since
	peer.since = cursor
	for _, h := range hints {
		n, ok := p.originIndex[h.Origin]
		if !ok {
			continue
		}
		o := &p.origins[n]
		if o.own || o.owner == none {
			continue
		}
		o.verified = max(o.verified, h.Size)
		o.addShown(i, h.Size)
		p.consider(n)
	}
	if again {
		p.pollSoon(i)
	}
}

// PollFailed reports a poll without an answer, or with invalid data.
func (p *Planner) PollFailed(now time.Time, id PeerID) {
	p.at(now)
	if i, known := p.peerIndex[id]; known {
		p.peers[i].polling = false
		p.notAnswered(i)
	}
}
