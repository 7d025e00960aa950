package planner

import (
	"slices"
	"time"
)

// sendHints sends hints about a log's growth to neighbours that are not known to hold it, near ones
// first.
func (p *Planner) sendHints(i int32, fanout int) {
	o := &p.origins[i]
	o.spreadAt = 0
	targets := p.neighbours.order(p.random)
	for _, peer := range targets {
		if fanout == 0 {
			return
		}
		if !o.knows(peer) && p.peers[peer].until <= p.now && (peer != o.owner || o.relayed) {
			p.hint(peer, i)
			fanout--
		}
	}
}

// hint queues a hint about a log for a peer. Beyond MaxHints the peer learns the rest by polling.
func (p *Planner) hint(i, o int32) {
	peer := &p.peers[i]
	if len(peer.toHint) >= MaxHints || slices.Contains(peer.toHint, o) {
		return
	}
	peer.toHint = append(peer.toHint, o)
	p.queueHint(i)
}

// queueHint makes a peer due for its hints, unless a SendHint to it is in flight.
func (p *Planner) queueHint(i int32) {
	if peer := &p.peers[i]; !peer.queued && !peer.hinting && len(peer.toHint) > 0 {
		peer.queued = true
		p.hintReady = append(p.hintReady, i)
	}
}

// startHints adds the SendHint and Broadcast actions that are due.
func (p *Planner) startHints() {
	for _, i := range p.hintReady {
		peer := &p.peers[i]
		peer.queued = false
		switch {
		case peer.gone || peer.hinting:
		case peer.until > p.now:
			peer.toHint = peer.toHint[:0] // it polls when it is back
		case peer.hintAt > p.now:
			p.timers.push(timer{at: peer.hintAt, kind: hintDue, index: i})
		default:
			p.sendHint(i)
		}
	}
	p.hintReady = p.hintReady[:0]
	for grown := range slices.Chunk(p.grown, MaxHints) {
		for _, i := range grown {
			p.origins[i].growing = false
		}
		p.actions = append(p.actions, Broadcast{Hints: p.hints(grown)})
	}
	p.grown = p.grown[:0]
}

// sendHint sends a peer the hints that it still needs.
func (p *Planner) sendHint(i int32) {
	peer := &p.peers[i]
	peer.toHint = slices.DeleteFunc(peer.toHint, func(o int32) bool {
		return p.origins[o].frozen || p.origins[o].knows(i)
	})
	if len(peer.toHint) == 0 {
		return
	}
	p.actions = append(p.actions, SendHint{Peer: peer.id, Hints: p.hints(peer.toHint)})
	peer.hintedLocal = slices.ContainsFunc(peer.toHint, func(o int32) bool { return p.origins[o].own })
	peer.toHint = peer.toHint[:0]
	peer.hinting, peer.hintedAt, peer.hintAt = true, p.now, p.now+p.o.HintPause
}

// hints returns hints with the present checkpoints of some logs.
func (p *Planner) hints(origins []int32) []Hint {
	hints := make([]Hint, len(origins))
	for n, i := range origins {
		o := &p.origins[i]
		hints[n] = Hint{Origin: o.id, Size: o.checkpointSize, Root: o.root}
	}
	return hints
}

// HintEnded reports whether a SendHint was answered. Hints that were queued meanwhile become due.
func (p *Planner) HintEnded(now time.Time, id PeerID, ok bool) {
	p.at(now)
	i, known := p.peerIndex[id]
	if !known || !p.peers[i].hinting {
		return
	}
	peer := &p.peers[i]
	if ok {
		p.measure(i, p.now-peer.hintedAt)
		p.answered(i)
	} else {
		p.notAnswered(i)
		p.hintAnother(i)
	}
	peer.hinting = false
	p.queueHint(i)
}

// hintAnother makes up for a failed hint about the local log: another peer gets it soon, since no
// other node sends hints about this log.
func (p *Planner) hintAnother(i int32) {
	if !p.peers[i].hintedLocal {
		return
	}
	for n := range p.origins {
		if o := &p.origins[n]; o.own && o.announced > 0 && o.spreadAt == 0 {
			o.spreadAt = p.now + p.between(p.o.BackoffFirst/2, p.o.BackoffFirst)
			p.timers.push(timer{at: o.spreadAt, kind: spreadDue, index: int32(n)})
		}
	}
}
