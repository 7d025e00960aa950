package planner

import "time"

const (
	none       = int32(-1)
	maxHolders = 6 // bound on the peers remembered as holding more of one log
	maxTries   = 4 // tries at different nodes for growth that only hints name
)

// origin is what the planner knows of a log. There may be thousands, so it is small.
type origin struct {
	id                OriginID
	have              uint64 // entries that are held
	from              uint64 // entries that were held when the pull in flight began
	checkpointSize    uint64 // of the held checkpoint, which hints name; at most have
	announced         uint64 // the largest size for which hints were sent
	verified          uint64 // the largest size in a signed checkpoint that a poll returned
	anonymousSize     uint64 // the largest size in an anonymous hint
	laterSize         uint64 // the largest size in any hint since the latest pull began
	sizes             [maxHolders]uint64
	hintedRoots       [maxHolders][4]byte // at sizes[n], where only hints say what holders[n] holds
	holders           [maxHolders]int32   // peers that hold sizes[n], as they said or as a pull showed; none: free
	owner             int32               // the peer whose log it is; none: not admitted, or this node
	source            int32               // of the pull in flight
	puller            int32               // the owner when the pull in flight began
	pulledRelayed     bool                // relayed, at that time
	registrableDomain string              // of the source of the pull in flight
	guessed           int32               // the peer that was asked last by guess
	root              [4]byte             // at checkpointSize
	tries             uint8               // consecutive failed pulls
	guesses           uint8               // peers asked by guess since the log grew or a known source failed
	late              uint8               // pulls for the present growth that were Late
	doubts            uint8               // consecutive pulls that found less than hints had said
	hintedBits        uint8               // bit n: only hints say what holders[n] holds
	own               bool
	relayed           bool // owner only mirrors it
	ownerBehind       bool // since the last growth, owner has answered with less than verified
	frozen            bool
	pulling           bool
	guessing          bool          // the source of the latest pull was a guess
	queued            bool          // is in ready
	growing           bool          // is in grown
	due               time.Duration // when to consider a pull; 0: none is needed
	began             time.Duration // when the pull in flight began
	notBefore         time.Duration // no pull before
	spreadAt          time.Duration // when to repeat the hints about the local log because one failed; 0: never
	lookAt            time.Duration // while hints are doubted: no pull for them before
}

// origin returns a log's index. It adds the log if there is room.
func (p *Planner) origin(id OriginID) (int32, bool) {
	if o, known := p.originIndex[id]; known {
		return o, true
	}
	fresh := origin{id: id, owner: none, source: none, puller: none, guessed: none}
	for i := range fresh.holders {
		fresh.holders[i] = none
	}
	o := int32(len(p.origins))
	if len(p.origins) < MaxOrigins {
		p.origins = append(p.origins, fresh)
	} else {
		if o = p.idleOrigin(); o == none {
			return none, false
		}
		delete(p.originIndex, p.origins[o].id)
		p.origins[o] = fresh
	}
	p.originIndex[id] = o
	return o, true
}

// idleOrigin returns a log that no admitted peer owns any more, and whose place can be reused. It
// continues where it last ended. If there is none, it does not search again until a peer is
// removed.
func (p *Planner) idleOrigin() int32 {
	for range p.origins {
		if p.noIdleOrigin {
			break
		}
		i := p.idle
		p.idle = (p.idle + 1) % len(p.origins)
		if o := &p.origins[i]; !o.own && o.owner == none && !o.pulling && !o.queued && !o.growing {
			return int32(i)
		}
	}
	p.noIdleOrigin = true
	return none
}

// addShown records that a peer has shown that it holds so many entries.
func (o *origin) addShown(peer int32, size uint64) { o.note(peer, size, [4]byte{}, 0) }

// addHinted records that a hint in a peer's name says so.
func (o *origin) addHinted(peer int32, h Hint) { o.note(peer, h.Size, h.Root, 1) }

// note implements addShown and addHinted. If all places are taken, the smallest size is replaced.
func (o *origin) note(peer int32, size uint64, root [4]byte, hinted uint8) {
	slot, smallest := -1, uint64(0)
	for i, holder := range o.holders {
		if holder == peer {
			if size > o.sizes[i] || size == o.sizes[i] && hinted == 0 {
				o.set(i, peer, size, root, hinted)
			}
			return
		}
		if holder == none {
			if slot < 0 || o.holders[slot] != none {
				slot, smallest = i, 0
			}
		} else if slot < 0 || (o.holders[slot] != none && o.sizes[i] < smallest) {
			slot, smallest = i, o.sizes[i]
		}
	}
	if o.holders[slot] == none || smallest < size {
		o.set(slot, peer, size, root, hinted)
	}
}

func (o *origin) set(slot int, peer int32, size uint64, root [4]byte, hinted uint8) {
	o.holders[slot], o.sizes[slot], o.hintedRoots[slot] = peer, size, root
	o.hintedBits = o.hintedBits&^(1<<slot) | hinted<<slot
}

// onlyHinted reports whether only hints say what holders[slot] holds.
func (o *origin) onlyHinted(slot int) bool { return o.hintedBits&(1<<slot) != 0 }

// shown is the largest size that a checkpoint or a pull has shown.
func (o *origin) shown() uint64 {
	most := o.verified
	for i, holder := range o.holders {
		if holder != none && !o.onlyHinted(i) {
			most = max(most, o.sizes[i])
		}
	}
	return most
}

// doubted reports whether only doubted hints name more entries than are held.
func (o *origin) doubted() bool { return o.doubts > 0 && o.shown() <= o.have }

// knows reports whether a peer needs no hint about the entries that are held.
func (o *origin) knows(peer int32) bool {
	for i, holder := range o.holders {
		if holder == peer {
			return o.sizes[i] >= o.have && (o.doubts == 0 || !o.onlyHinted(i))
		}
	}
	return o.have == 0
}

// dropGone forgets the sizes of peers that are not admitted any more.
func (o *origin) dropGone(peers []peer) {
	for i, holder := range o.holders {
		if holder != none && peers[holder].gone {
			o.holders[i], o.sizes[i] = none, 0
		}
	}
}

// drop forgets the size of a peer.
func (o *origin) drop(peer int32) {
	for i, holder := range o.holders {
		if holder == peer {
			o.holders[i], o.sizes[i] = none, 0
		}
	}
}

// holds returns how many entries a peer is known to hold.
func (o *origin) holds(peer int32) uint64 {
	for i, holder := range o.holders {
		if holder == peer {
			return o.sizes[i]
		}
	}
	return 0
}

// want is the largest known size, hints included.
func (o *origin) want() uint64 {
	most := max(o.verified, o.anonymousSize)
	for i, holder := range o.holders {
		if holder != none {
			most = max(most, o.sizes[i])
		}
	}
	return most
}

// checkpoint records a held checkpoint.
func (o *origin) checkpoint(size uint64, root [4]byte) {
	o.have = max(o.have, size)
	if size >= o.checkpointSize {
		o.checkpointSize, o.root = size, root
	}
}

// Holds reports, at the start, what the store holds of a log. It causes no hints.
func (p *Planner) Holds(now time.Time, id OriginID, size uint64, root [4]byte, own bool) {
	p.at(now)
	if i, ok := p.origin(id); ok {
		o := &p.origins[i]
		o.own = o.own || own
		o.checkpoint(size, root)
		o.announced = max(o.announced, size)
	}
}

// Grew reports that a log has durably grown: the local one (own) or a mirror. It causes hints.
func (p *Planner) Grew(now time.Time, id OriginID, size uint64, root [4]byte, own bool) {
	p.at(now)
	i, ok := p.origin(id)
	if !ok {
		return
	}
	o := &p.origins[i]
	o.own = o.own || own
	o.checkpoint(size, root)
	if size <= o.announced || o.frozen {
		return
	}
	o.announced = size
	p.checkHintedRoots(o)
	if !o.growing {
		o.growing = true
		p.grown = append(p.grown, i)
	}
	if own {
		p.sendHints(i, p.o.Fanout)
	} else {
		p.sendHints(i, p.o.RelayFanout)
	}
}

// Freeze reports that a log was frozen, because of a fork, or released. Frozen logs are not pulled
// and cause no hints.
func (p *Planner) Freeze(now time.Time, id OriginID, frozen bool) {
	p.at(now)
	if i, ok := p.origin(id); ok {
		p.origins[i].frozen = frozen
		p.consider(i)
	}
}

// OriginStatus is what the planner knows of a log.
type OriginStatus struct {
	Have     uint64 // entries that are held
	Verified uint64 // the largest size in a signed checkpoint that a poll returned
	Want     uint64 // the largest known size, hints included
	Pulling  bool
	Frozen   bool
}

// Origin returns the status of a log.
func (p *Planner) Origin(id OriginID) (OriginStatus, bool) {
	i, known := p.originIndex[id]
	if !known {
		return OriginStatus{}, false
	}
	o := &p.origins[i]
	return OriginStatus{
		Have: o.have, Verified: o.verified, Want: max(o.want(), o.have), Pulling: o.pulling, Frozen: o.frozen,
	}, true
}
