package feed

import (
	"maps"
	"slices"
	"time"

	"mirnode/protocol"
)

// One action can log several records: an approval adds a key and endorses it, and a revocation is followed
// by a notice and by vouching for the key's past. Each record is an event, but only the first is mailed.

// actionTime is how long after an action's first record the others may arrive.
const actionTime = 10 * time.Minute

// keyAction is the latest action about one of an issuer's own keys that was mailed. Its JSON is stored.
type keyAction struct {
	Arrived time.Time `json:"arrived"`
	End     time.Time `json:"end,omitzero"`    // from when the key does not count; zero if it was added
	Stolen  bool      `json:"stolen,omitzero"` // somebody else may have had it since End
}

// noteAction remembers an action, unless it is about somebody else's key.
func (c *change) noteAction(issuer, fingerprint string, action keyAction) {
	if w := c.watch(issuer); slices.Contains(w.Own, fingerprint) {
		actions := map[string]keyAction{}
		maps.Copy(actions, w.Actions)
		actions[fingerprint] = action
		c.edit(issuer).Actions = actions
	}
}

// continuesAction reports whether a record says nothing about a key that a mail has not just said.
func (c *change) continuesAction(issuer, fingerprint string, next keyAction) bool {
	told, found := c.watch(issuer).Actions[fingerprint]
	sameNews := told.End.Unix() == next.End.Unix() && (told.Stolen || !next.Stolen)
	return found && sameNews && next.Arrived.Sub(told.Arrived) <= actionTime
}

// completesAddition reports whether an endorsement comes from whoever has just added its key.
func (c *change) completesAddition(e *protocol.Endorsement, arrived time.Time) bool {
	if !c.continuesAction(e.IssuerID, e.Endorsed, keyAction{Arrived: arrived}) {
		return false
	}
	endorser := c.f.o.People(e.IssuerID, e.KeyFingerprint).Owner
	return endorser == "" || endorser == c.f.o.People(e.IssuerID, e.Endorsed).AddedBy
}

// Flush passes on the mails about the records that the store has now, instead of a moment later. If the
// feed is far behind or its file fails, they follow in the usual way.
func (f *Feed) Flush() {
	last := f.o.Store.Stats().LastSeq
	for behind := true; behind; {
		err := f.change(func(c *change) (err error) {
			before := c.read
			if before < last && last-before <= followRecords {
				_, err = c.follow()
			}
			behind = before < c.read && c.read < last
			return err
		})
		if err != nil {
			return
		}
	}
}
