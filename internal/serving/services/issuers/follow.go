package issuers

import (
	"encoding/json"

	"mirnode/protocol"
)

// On a shared database only the leader asks domains, so that all processes give one answer. A
// follower applies new issuer records to its checks just as the leader does, and then replaces the
// result by whatever the leader saves.

func (d *Directory) follows() bool { return d.options.AskLeader != nil }

// Follows reports whether [Directory.Follow] needs the values in a space of the store's state.
func Follows(space string) bool {
	return space == stateSpace || space == attemptSpace || space == pastSpace
}

// Follow takes a value that the leader has saved, or removed if it is empty, and ignores those of
// other spaces. It does no I/O. A follower calls it instead of [Directory.Run].
func (d *Directory) Follow(space, id string, value []byte) {
	if !Follows(space) {
		return
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	if space == pastSpace {
		d.takePast(id, value)
		d.generation.Add(1)
	} else {
		d.takeCheck(id, value, space == stateSpace)
	}
	d.cache.Remove(id)
	d.tables.Discard()
}

// takeCheck takes a value of the confirmed checks, or of the others. The caller holds mu.
func (d *Directory) takeCheck(id string, value []byte, confirmed bool) {
	var saved savedCheck
	gone := json.Unmarshal(value, &saved) != nil
	switch known := d.byIssuer[id]; {
	case known != nil && known.isConfirmed() && !confirmed: // the leader is about to remove this value
	case gone:
		if known != nil && known.isConfirmed() == confirmed {
			d.drop(known)
		}
	case known != nil && known.isConfirmed() && known.domain == saved.Domain && known.nonce == saved.Nonce:
		saved.copyTo(known) // in place, so that a daily check does not outdate the states of all other issuers
		d.list(known)
	default:
		d.add(saved.check(id))
	}
}

// askLeader passes a look-up on if it could make the leader check a domain, or adopt the sightings of
// other nodes. The caller holds mu.
func (d *Directory) askLeader(record *protocol.Issuer, periods []period) {
	if !d.follows() {
		return
	}
	wanted := record.VerifiedBy == protocol.ByDomain && d.byIssuer[record.ID] == nil
	for i, p := range periods {
		wanted = wanted || p.attested != nil || p.domain != "" && i < len(periods)-1
	}
	if wanted {
		d.options.AskLeader(record.ID)
	}
}
