package planner

import "time"

// idleWake is when Next must be called again if nothing is planned.
const idleWake = time.Minute

// Next returns the actions that are due, and the time by which it must be called again if no event
// happens before. The slice is valid until the next call. The caller must report the end of every
// Poll, Pull and SendHint, or the peer and origin stay busy.
func (p *Planner) Next(now time.Time) (actions []Action, wake time.Time) {
	p.at(now)
	p.actions = p.actions[:0]
	p.runTimers()
	if p.now >= p.neighbours.at && len(p.live) > 0 {
		p.refreshNeighbours()
	}
	p.startPolls()
	p.startPulls()
	p.startHints()
	return p.actions, p.time(p.wake())
}

// runTimers handles the timers that are due.
func (p *Planner) runTimers() {
	for len(p.timers) > 0 && p.timers[0].at <= p.now {
		t := p.timers.pop()
		switch t.kind {
		case pullDue:
			if o := &p.origins[t.index]; o.due == t.at {
				o.due = 0
				if !o.queued && !o.pulling {
					o.queued = true
					p.ready = append(p.ready, t.index)
				}
			}
		case spreadDue:
			if o := &p.origins[t.index]; o.spreadAt == t.at {
				p.sendHints(t.index, 1)
			}
		case hintDue:
			if peer := &p.peers[t.index]; peer.hintAt == t.at && !peer.gone {
				p.queueHint(t.index)
			}
		case retryDue:
			if peer := &p.peers[t.index]; peer.until == t.at && !peer.gone {
				p.pollSoon(t.index)
			}
		}
	}
}

// wake returns the instant of the next planned action.
func (p *Planner) wake() time.Duration {
	next := p.now + idleWake
	if len(p.timers) > 0 {
		next = min(next, p.timers[0].at)
	}
	if len(p.polling.slots) > 0 {
		next = min(next, p.polling.at)
	}
	if len(p.polling.suspects) > 0 {
		next = min(next, p.polling.suspectAt)
	}
	if len(p.polling.urgent) > 0 || len(p.hintReady) > 0 {
		next = p.now
	}
	return max(next, p.now)
}
