package confirmation

import (
	"context"
	"fmt"
	"slices"
	"time"

	"mirnode/protocol"
	"mirnode/store"
)

// keyName is a domain, and the fingerprint of one of its keys.
type keyName struct{ domain, fingerprint string }

// roster is what the node's own confirmations say.
type roster struct {
	began   time.Time // zero if the next confirmation has to begin a new roster
	size    int       // the numbers that have been given out
	numbers map[keyName]numbered
	// ever has the keys that this or an earlier roster has listed, in that order and with repeats.
	ever []keyName
	// confirmedAt is the time of the last round that was logged to its end.
	confirmedAt time.Time
}

// numbered is a key as it was last listed.
type numbered struct {
	number int
	listed *protocol.Observation
}

// readRoster reads the node's own confirmations.
func (l *Log) readRoster(ctx context.Context) (*roster, error) {
	r := &roster{}
	for after, more := uint64(0), true; more; {
		page, err := l.o.Store.Declarations(ctx, protocol.KindConfirmation, l.o.Origin.Domain, after, store.MaxLimit)
		if err != nil {
			return nil, fmt.Errorf("reading this node's confirmations: %w", err)
		}
		for _, d := range page {
			if c, ok := d.Declaration.(*protocol.Confirmation); ok {
				r.add(c, c.Log == l.o.Origin)
			}
			after = d.Seq
		}
		more = len(page) == store.MaxLimit
	}
	if l.mayLackRecords() && r.began.Before(l.opened) {
		r.restart()
	}
	return r, nil
}

// mayLackRecords reports whether the node's own log has entries whose records it cannot read, as
// after a restore. One of them may have given out numbers, and a number must never name two keys.
func (l *Log) mayLackRecords() bool {
	own, _ := l.o.Store.LogStatus(l.o.Origin.String())
	return own.Processed < own.Size || own.Missing+own.Quarantined+own.GivenUp+own.Refused > 0 ||
		l.o.Store.Stats().Damaged > 0
}

// add takes the next confirmation. current says that it is in the node's current log.
func (r *roster) add(c *protocol.Confirmation, current bool) {
	if current && c.Roster.After(r.began) {
		r.restart()
		r.began = c.Roster
	}
	current = current && c.Roster.Equal(r.began)
	for i := range c.Keys {
		name := keyName{c.Keys[i].Domain, c.Keys[i].Key.Fingerprint}
		r.ever = append(r.ever, name)
		if number := c.First + i; current && number >= r.numbers[name].number {
			r.numbers[name] = numbered{number, c.Observation(i, nil)}
			r.size = max(r.size, number+1)
		}
	}
	if current && len(c.Seen) > 0 && c.SeenAt.After(r.confirmedAt) {
		r.confirmedAt = c.SeenAt
	}
}

// restart forgets all numbers.
func (r *roster) restart() {
	r.began, r.size, r.numbers = time.Time{}, 0, make(map[keyName]numbered)
}

// numberOf returns a key's number, unless the key has to be listed. That is so if it has changed,
// or if its listing is too far back for the store to find it.
func (r *roster) numberOf(k *key) (number int, valid bool) {
	n, listed := r.numbers[k.name]
	found := slices.ContainsFunc(k.sights, func(s sight) bool {
		return s.source == inConfirmation && sameKey(s.Observation, k.latest())
	})
	return n.number, listed && found && sameKey(n.listed, k.latest())
}

// sameKey reports whether two observations of a key differ only in when it was last seen.
func sameKey(a, b *protocol.Observation) bool {
	sameTimes := a.FirstSeen.Equal(b.FirstSeen) && a.Key.Created.Equal(b.Key.Created) &&
		a.Key.Expires.Equal(b.Key.Expires)
	return sameTimes && a.DNSSEC == b.DNSSEC && slices.Equal(a.Key.Channels, b.Key.Channels)
}

// drafts returns the confirmations for the keys that a round has found, and for the sightings. The
// last one says which keys were found, so that it follows their listings in the log.
func (r *roster) drafts(
	log protocol.Origin, at time.Time, found []*key, sightings []protocol.DomainSightingDraft,
) []protocol.ConfirmationDraft {
	seen, unlisted := r.split(found)
	if r.began.IsZero() || r.size+len(unlisted) > protocol.MaxRosterKeys {
		r.restart()
		r.began = at
		seen, unlisted = r.split(found)
	}
	var drafts []protocol.ConfirmationDraft
	for len(drafts) == 0 || len(unlisted)+len(sightings) > 0 {
		d := protocol.ConfirmationDraft{Log: log, Roster: r.began, SeenAt: at}
		keys := min(len(unlisted), protocol.MaxConfirmationItems)
		others := min(len(sightings), protocol.MaxConfirmationItems-keys)
		if keys > 0 {
			d.First = len(seen)
			seen = append(seen, slices.Repeat([]bool{true}, keys)...)
		}
		d.Keys, unlisted = unlisted[:keys], unlisted[keys:]
		d.Sightings, sightings = sightings[:others], sightings[others:]
		drafts = append(drafts, d)
	}
	drafts[len(drafts)-1].Seen = seen
	return drafts
}

// split returns which numbers the keys have, and the keys that have none.
func (r *roster) split(keys []*key) (seen []bool, unlisted []protocol.ObservationDraft) {
	seen = make([]bool, r.size)
	for _, k := range keys {
		if number, valid := r.numberOf(k); valid {
			seen[number] = true
		} else {
			unlisted = append(unlisted, k.draft())
		}
	}
	return seen, unlisted
}
