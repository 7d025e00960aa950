package planner

import "time"

// Hinted reports received hints. from is the peer that sent them over HTTP, or "" if they came by
// memberlist. The name is not authenticated. Hints of an unknown sender count as anonymous. Hints
// about logs that no admitted peer owns are ignored, and so are all beyond MaxHints.
func (p *Planner) Hinted(now time.Time, from PeerID, hints []Hint) {
	p.at(now)
	sender := none
	if i, known := p.peerIndex[from]; known {
		if sender = i; p.peers[i].ignoredUntil > p.now {
			return
		}
		p.noteSender(i)
		if p.peers[i].until > p.now {
			p.probeSoon(i)
		}
	}
	if p.failuresInRow >= offlineAfter {
		p.probeSoon(none)
	}
	for _, h := range hints[:min(len(hints), MaxHints)] {
		p.addHint(sender, h)
	}
}

// addHint processes one hint.
func (p *Planner) addHint(sender int32, h Hint) {
	i, known := p.originIndex[h.Origin]
	if !known {
		return
	}
	o := &p.origins[i]
	if o.own || o.frozen || o.owner == none || h.Size < o.have {
		return
	}
	if h.Size == o.checkpointSize && h.Root != o.root && h.Size > 0 {
		if sender == none {
			sender = o.owner
		}
		p.suspect(sender)
		return
	}
	o.laterSize = max(o.laterSize, h.Size)
	switch {
	case sender != none:
		o.addHinted(sender, h)
	case h.Size == o.have:
		return
	default:
		o.anonymousSize = max(o.anonymousSize, h.Size)
	}
	if h.Size > o.have {
		p.consider(i)
	}
}

// checkHintedRoots is called when a log has grown. It checks the roots of the hints that named the
// new size before it was reached, since their senders do not repeat them.
func (p *Planner) checkHintedRoots(o *origin) {
	for n, holder := range o.holders {
		if holder != none && o.onlyHinted(n) && o.sizes[n] == o.checkpointSize && o.hintedRoots[n] != o.root {
			p.suspect(holder)
		}
	}
}

// doubt is called when a pull found less than hints had said. Since senders are not authenticated,
// the hints of this log count less for a while: they cause pulls only after a pause, and all
// doubted logs share a rate. Any growth ends it.
func (p *Planner) doubt(o *origin) {
	pause := min(p.o.LookPause<<min(o.doubts, maxDoublings), p.o.LookPauseMax)
	o.doubts = min(o.doubts+1, maxDoublings)
	p.doubtAt = max(p.doubtAt, p.now) + doubtedEvery
	o.lookAt = max(p.now+p.between(pause/2, pause), p.doubtAt)
}

// doubtedEvery is the minimum time between pulls of doubted logs, over all of them.
const doubtedEvery = time.Second / 64
