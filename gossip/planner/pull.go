package planner

import (
	"cmp"
	"slices"
	"time"
)

const (
	pullTrips = 3 // round trips of a large pull: checkpoint, entries, bodies
	// leastPatience lets TCP send a lost segment again, which it does after 200 ms at the earliest.
	leastPatience = 300 * time.Millisecond
	lateFor       = 5 * time.Second // how long other sources are preferred to one that was Late
	maxLate       = 2               // pulls for one growth that are given up early; the next waits as long as it takes
	maxGuesses    = 3               // bound on peers asked in a row without knowing that they hold the growth
	localPause    = time.Second     // after Local, and after an answer without new entries
	// maximum pause between rounds of tries for entries that a checkpoint proves to exist
	retryMax = time.Minute
	// one peer, or one registrable domain, gets this part of the free slots, and as many are kept
	// for quick peers
	shareOf   = 4
	perEntry  = 500 * time.Microsecond // additional time for each entry for a pull to count as quick
	stallCost = time.Second            // added to the estimated time of a pull for each that failed
	maxLooks  = 512                    // bound on the waiting logs that startPulls considers
)

// consider schedules a pull of a log if there is something to pull: at once if a near source is
// known, otherwise after a short wait for one.
func (p *Planner) consider(i int32) {
	o := &p.origins[i]
	if o.own || o.frozen || o.pulling || o.queued || o.owner == none || o.want() <= o.have {
		return
	}
	at := max(p.now, o.notBefore)
	if o.doubted() {
		at = max(at, o.lookAt)
	}
	if p.distant(o) {
		at += p.between(p.o.HoldOff/2, p.o.HoldOff)
	}
	if o.due != 0 && o.due <= at {
		return
	}
	if at <= p.now {
		o.due, o.queued = 0, true
		p.ready = append(p.ready, i)
		return
	}
	o.due = at
	p.timers.push(timer{at: at, kind: pullDue, index: i})
}

// distant reports whether a pull from the best known source would take long although a better one
// may turn up.
func (p *Planner) distant(o *origin) bool {
	if len(p.live) <= p.o.Neighbours {
		return false
	}
	reach := p.reach()
	if p.cost(o.owner) <= reach {
		return false
	}
	for n, holder := range o.holders {
		if holder != none && o.sizes[n] > o.have && p.cost(holder) <= reach {
			return false
		}
	}
	return true
}

// cost estimates the time of a pull from a peer, with opening a connection if there is none.
func (p *Planner) cost(i int32) time.Duration {
	peer := &p.peers[i]
	trips := time.Duration(pullTrips + peer.pulls)
	if peer.contact == 0 || p.now-peer.contact > warmFor {
		trips += 2
	}
	stalls := peer.stalls
	if peer.lateUntil > p.now {
		stalls++
	}
	return p.trip(i)*trips + time.Duration(stalls)*stallCost
}

// startPulls adds the Pull actions that are due, within the bounds. Logs of one peer are pulled one
// at a time. If there are not enough slots, the peer goes first whose logs have waited longest. The
// others stay in the queue.
func (p *Planner) startPulls() {
	if p.failuresInRow >= offlineAfter {
		return // offline: pulls would only hang, and block their logs when the network is back
	}
	if p.pulls < p.o.MaxPulls && p.pulls+len(p.ready) > p.o.MaxPulls {
		slices.SortStableFunc(p.ready, func(a, b int32) int { return cmp.Compare(p.served(a), p.served(b)) })
	}
	waiting, looks := p.ready[:0], 0
	for n, i := range p.ready {
		if p.pulls >= p.o.MaxPulls || looks >= maxLooks {
			waiting = append(waiting, p.ready[n:]...)
			break
		}
		o := &p.origins[i]
		if o.own || o.frozen || o.pulling || o.owner == none || o.want() <= o.have {
			o.queued = false
			continue
		}
		if *p.peers[o.owner].pullsOf(o.relayed) > 0 {
			waiting = append(waiting, i)
			continue
		}
		looks++
		source, later := p.pick(o)
		likely := p.guess(o, source, later == 0)
		if o.guessing = likely != none; o.guessing {
			source, o.guessed = likely, likely
			o.guesses++
		}
		switch {
		case source != none:
			o.queued = false
			p.pull(o, source)
		case later == 0:
			waiting = append(waiting, i)
		default:
			o.queued, o.due = false, later
			p.timers.push(timer{at: later, kind: pullDue, index: i})
		}
	}
	p.ready = waiting
}

// pullsOf returns the count of the pulls in flight of a peer's own logs, or of those that it relays.
// They are counted apart, so that a flood in a relayed log does not hold up the peer's own.
func (peer *peer) pullsOf(relayed bool) *int {
	if relayed {
		return &peer.relayedPulls
	}
	return &peer.ownPulls
}

// served returns when the last pull of any log of the same peer began.
func (p *Planner) served(i int32) time.Duration {
	if owner := p.origins[i].owner; owner != none {
		return p.peers[owner].served
	}
	return 0
}

// hasSlot reports whether one more pull from a peer is allowed. The fewer slots are free, the fewer
// one peer may use, or all peers of one registrable domain. Some slots are kept for peers that were
// quick, so that slow ones cannot take all.
func (p *Planner) hasSlot(i int32) bool {
	peer := &p.peers[i]
	free := p.o.MaxPulls - p.pulls
	if !peer.quick {
		free -= p.o.MaxPulls / shareOf
	}
	share := min(p.o.MaxPullsPerPeer, max(1, free/shareOf))
	return free > 0 && peer.pulls < share && (peer.registrableDomain == "" ||
		p.perDomain[peer.registrableDomain] < share)
}

// pull adds a Pull.
func (p *Planner) pull(o *origin, source int32) {
	to := o.want()
	if held := o.holds(source); held > o.have {
		to = held
	}
	o.pulling, o.source, o.from, o.began = true, source, o.have, p.now
	o.laterSize = 0
	peer, owner := &p.peers[source], &p.peers[o.owner]
	o.puller, o.pulledRelayed = o.owner, o.relayed
	*owner.pullsOf(o.relayed)++
	owner.served = p.now
	peer.pulls++
	p.pulls++
	if o.registrableDomain = peer.registrableDomain; o.registrableDomain != "" {
		p.perDomain[o.registrableDomain]++
	}
	p.actions = append(p.actions, Pull{Peer: p.peers[source].id, Origin: o.id, To: to, Patience: p.patience(o, source)})
}

// patience bounds the wait for a source if another may have the entries: the log's own node, or in a
// large federation a neighbour. Else a peer that has just died would hold the log up until the request times out.
func (p *Planner) patience(o *origin, source int32) time.Duration {
	if o.late >= maxLate || source == o.owner && len(p.live) <= p.o.Neighbours {
		return 0
	}
	return leastPatience + p.cost(source)
}

// guess returns a peer to ask although it is not known to hold more, or none. known is the best
// known source; if there is none, busy says whether the known sources only lack a free slot. After
// maxGuesses the log waits for a known source.
func (p *Planner) guess(o *origin, known int32, busy bool) int32 {
	if o.guesses >= maxGuesses {
		return none
	}
	usable := func(i int32) bool {
		return max(p.peers[i].until, p.peers[i].pullAfter) <= p.now && p.hasSlot(i) && i != o.guessed
	}
	if len(p.live) > p.o.Neighbours && (known == none || p.cost(known) > p.reach()) {
		// A near neighbour has probably received the same hints.
		for _, some := range [][]int32{p.neighbours.near, p.neighbours.senders} {
			for range some {
				if i := some[p.random.IntN(len(some))]; usable(i) && p.cost(i) <= p.reach() {
					return i
				}
			}
		}
	}
	if known == none && !busy { // all known sources are backed off, and any peer may have the entries
		from := p.random.IntN(len(p.live))
		for n := range p.live {
			if i := p.live[(from+n)%len(p.live)]; usable(i) {
				return i
			}
		}
	}
	return none
}

// pick returns the fastest source among the log's own node and the peers that are known to hold
// more. If none can be asked, it returns when to try again, or 0 if sources are only busy.
func (p *Planner) pick(o *origin) (source int32, later time.Duration) {
	best, bestCost, full := none, time.Duration(0), false
	later = p.now + p.o.BackoffMax
	try := func(i int32) {
		peer := &p.peers[i]
		switch {
		case max(peer.until, peer.pullAfter) > p.now:
			later = min(later, max(peer.until, peer.pullAfter))
		case !p.hasSlot(i):
			full = true
		default:
			if cost := p.cost(i); best == none || cost < bestCost {
				best, bestCost = i, cost
			}
		}
	}
	ownerMayLack := o.relayed || o.ownerBehind
	if !ownerMayLack || o.holds(o.owner) > o.have {
		try(o.owner)
	}
	if best != none && o.doubted() && !ownerMayLack {
		return best, later // its own node has all entries that exist
	}
	for n, holder := range o.holders {
		if holder != none && holder != o.owner && o.sizes[n] > o.have {
			try(holder)
		}
	}
	if best == none && ownerMayLack {
		try(o.owner)
	}
	if full {
		later = 0
	}
	return best, later
}

// PullEnded reports the result of a pull.
func (p *Planner) PullEnded(now time.Time, id PeerID, originID OriginID, r PullResult) {
	p.at(now)
	i, known := p.originIndex[originID]
	if !known || !p.origins[i].pulling {
		return
	}
	o := &p.origins[i]
	began := o.began
	p.released(o)
	from := o.from
	grew := r.Size > from
	o.have = max(o.have, r.Size)
	source, admitted := p.peerIndex[id]
	if admitted {
		p.peers[source].pulls = max(0, p.peers[source].pulls-1)
		if p.peers[source].roundTrip == 0 && r.Outcome == Pulled && began != 0 {
			p.measure(source, (p.now-began)/pullTrips)
		}
		p.ratePull(o, source, r, grew)
		if r.Outcome == Pulled {
			p.peers[source].quick = p.now-began <= p.o.QuickPull+
				time.Duration(min(r.Size-min(r.Size, from), 1<<20))*perEntry
		}
	}
	p.schedule(o, grew, r)
	if r.Behind && o.laterSize > o.have {
		// The answer may be older than that hint, so the hint counts as an anonymous one that has just arrived.
		o.anonymousSize = max(o.anonymousSize, o.laterSize)
	}
	p.consider(i)
}

// released frees the slots of a pull.
func (p *Planner) released(o *origin) {
	if o.puller != none {
		pulls := p.peers[o.puller].pullsOf(o.pulledRelayed)
		*pulls = max(0, *pulls-1)
	}
	if o.registrableDomain != "" {
		if p.perDomain[o.registrableDomain]--; p.perDomain[o.registrableDomain] <= 0 {
			delete(p.perDomain, o.registrableDomain)
		}
	}
	o.pulling, o.source, o.puller, o.registrableDomain = false, none, none, ""
	p.pulls--
}

// ratePull updates what is known of the source.
func (p *Planner) ratePull(o *origin, source int32, r PullResult, grew bool) {
	peer := &p.peers[source]
	switch r.Outcome {
	case Pulled:
		p.answered(source)
		if r.Behind {
			p.behind(o, source, r.Size)
		} else if grew {
			peer.invalidAnswers, peer.pullAfter = 0, 0
			peer.stalls /= 2
			o.addShown(source, r.Size)
		}
	case Unreachable:
		p.failed(source) // it may still hold the log, and so may others
		p.stall(source)
	case Slow:
		p.backOff(source)
		p.stall(source)
	case Late:
		peer.lateUntil, peer.contact = p.now+lateFor, 0
	case Busy:
		peer.until = max(peer.until, p.now+p.between(busyPause/2, busyPause))
	case Refused:
		p.distrust(source)
		peer.until = max(peer.until, peer.ignoredUntil)
		o.drop(source)
	case Frozen:
		o.frozen = true
	case Local:
	}
}

// behind is called when a source holds less than it was thought to. If the source itself had shown
// more, it sent invalid data. If it is the log's own node, so did every peer that had shown more,
// unless a signed checkpoint proves it. Sizes from hints only make the log's hints doubted.
func (p *Planner) behind(o *origin, source int32, size uint64) {
	disproved := false // a hint was false
	disprove := func(n int) {
		if o.onlyHinted(n) {
			disproved = true
		} else {
			p.distrust(o.holders[n])
		}
	}
	for n, holder := range o.holders {
		if holder == source && o.sizes[n] > size {
			disprove(n)
		}
	}
	o.drop(source)
	o.addShown(source, size)
	if source == o.owner {
		o.ownerBehind = o.verified > size
	}
	if source == o.owner && !o.ownerBehind {
		if o.anonymousSize > size {
			o.anonymousSize, disproved = 0, true
		}
		for n, holder := range o.holders {
			if holder != none && o.sizes[n] > size && !o.relayed {
				disprove(n)
				o.holders[n], o.sizes[n] = none, 0
			}
		}
	}
	if disproved {
		p.doubt(o)
	}
}

// schedule decides when the log may be pulled again: after progress soon, so that growth is
// collected; after a failure at once, from another source; after several failures later. Sizes that
// only hints named are then forgotten.
func (p *Planner) schedule(o *origin, grew bool, r PullResult) {
	switch {
	case r.Outcome == Late:
		o.late++
		return
	case grew:
		o.tries, o.guesses, o.guessed, o.doubts, o.late = 0, 0, none, 0, 0
		o.ownerBehind = false
		o.notBefore = p.now
		if r.Outcome == Pulled && o.want() < o.have+catchUp {
			o.notBefore += p.o.PullPause
		}
		if o.anonymousSize != 0 && o.anonymousSize <= o.have {
			o.anonymousSize = 0
		}
		return
	case r.Outcome == Local, r.Outcome == Pulled && !r.Behind && o.want() > o.have:
		o.notBefore = p.now + p.between(localPause/2, localPause)
	}
	if o.want() <= o.have {
		o.tries, o.guesses, o.guessed = 0, 0, none
		return
	}
	if o.guessing && r.Outcome == Pulled && r.Behind {
		return // it was only a guess
	}
	if !o.guessing && r.Outcome != Pulled {
		o.guesses = 0 // others may have got the entries meanwhile
	}
	if o.tries = min(o.tries+1, maxDoublings); o.tries < maxTries {
		return
	}
	if o.verified <= o.have {
		for n := range o.holders {
			if o.holders[n] != none && o.sizes[n] > o.have {
				o.holders[n], o.sizes[n] = none, 0
			}
		}
		o.anonymousSize, o.tries, o.guesses, o.guessed = 0, 0, 0, none
		return
	}
	pause := min(localPause<<(o.tries-maxTries), retryMax)
	o.notBefore = max(o.notBefore, p.now+p.between(pause/2, pause))
}

// catchUp is the number of missing entries from which on a pull follows the last without a pause.
const catchUp = 1024
