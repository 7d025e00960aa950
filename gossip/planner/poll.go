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
	// The round moves on by one peer after one poll for every rotateShare peers, and after rotateMost
	// polls at the latest: in a large network, the first answer of a peer is long.
	rotateShare, rotateMost = 48, 16
	// a peer is asked for all logs again after this many times Options.PollEvery
	relistAfter = 60
	// minimum time between polls of peers whose hints had another root
	suspectEvery = 500 * time.Millisecond
	maxUrgent    = 64 // bound on peers that wait to be polled out of turn
	// consecutive failures, over all peers, from which on this node counts as offline
	offlineAfter = 3
	// minimum time between polls that hints cause from backed-off peers
	probeEvery = time.Second
)

// pollPlan says who is polled next and when. Few peers are polled regularly, so that their cursors
// stay fresh and answers short. The first of them stays while it answers, so that news arrives
// even if most peers are down. The other slots go round all peers, so that no peer can hide data
// or a fork by never being asked.
type pollPlan struct {
	at      time.Duration
	slots   []int32 // the peers that are polled in turn
	next    int
	count   int // polls since the last replacement
	quick   int // polls that still follow at soonStep
	urgent  []int32
	probeAt time.Duration

	suspects  []int32       // peers whose hints had another root, each once, oldest first
	suspectAt time.Duration // none of them is polled before
}

// planPolls updates the polled peers to the admitted ones. With new peers, polls follow soon.
func (p *Planner) planPolls(fresh bool) {
	plan := &p.polling
	gone := func(i int32) bool { return p.peers[i].gone || !p.isLive(i) }
	plan.slots, plan.suspects = slices.DeleteFunc(plan.slots, gone), slices.DeleteFunc(plan.suspects, gone)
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

// suspect queues a poll of a peer after a hint with another root than ours at the same size: the
// hint is false, or there is a fork. Its sender is not authenticated, so that no peer is distrusted
// for it, and all such polls share a rate.
func (p *Planner) suspect(i int32) {
	if plan := &p.polling; !slices.Contains(plan.suspects, i) {
		plan.suspects = append(plan.suspects, i)
	}
}

// pollSuspect polls the first suspect that can be asked, if the rate allows. A poll that is in
// flight does not count, since its answer may be older than the hint.
func (p *Planner) pollSuspect() {
	plan := &p.polling
	if len(plan.suspects) == 0 || p.now < plan.suspectAt {
		return
	}
	plan.suspectAt = p.now + suspectEvery
	if n := slices.IndexFunc(plan.suspects, p.pollable); n >= 0 {
		p.poll(plan.suspects[n])
		plan.suspects = slices.Delete(plan.suspects, n, n+1)
	}
}

// pollable reports whether a peer is neither backed off nor being polled.
func (p *Planner) pollable(i int32) bool { return p.peers[i].until <= p.now && !p.peers[i].polling }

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
	p.pollSuspect()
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
	if steady := plan.next == 0 && len(plan.slots) > 1; !steady {
		if plan.count++; plan.count >= min(rotateMost, len(p.live)/rotateShare) {
			plan.count = 0
			p.replacePolled(slot)
		}
	}
	if p.peers[*slot].until > p.now {
		p.replacePolled(slot)
	}
	if p.peers[*slot].until > p.now {
		return none
	}
	return *slot
}

// replacePolled replaces a polled peer by the one that has waited longest for a poll, of those that
// can be asked. The search begins at a random peer, so that nodes go round in different orders.
func (p *Planner) replacePolled(slot *int32) {
	next, from := none, p.random.IntN(len(p.live))
	for n := range p.live {
		i := p.live[(from+n)%len(p.live)]
		if (next == none || p.peers[i].asked < p.peers[next].asked) && p.pollable(i) &&
			!slices.Contains(p.polling.slots, i) {
			next = i
		}
	}
	if next != none {
		*slot = next
	}
}

// poll adds a Poll, unless one of that peer is in flight. From time to time it drops the cursor,
// behind which a peer shows a checkpoint only once: the checkpoint may have come when its log was
// not admitted yet, or when the mirror was too short to compare it.
func (p *Planner) poll(i int32) {
	peer := &p.peers[i]
	if peer.polling {
		return
	}
	if peer.rewind || peer.since == "" || (p.now-peer.listed)/relistAfter >= p.o.PollEvery {
		peer.since, peer.rewind, peer.listed = "", false, p.now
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
