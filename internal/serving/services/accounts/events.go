package accounts

import (
	"encoding/binary"
	"slices"
	"time"

	"mirnode/internal/base/untrusted"
	"mirnode/store/kv"
)

// EventKind is the kind of an [Event].
type EventKind string

// The kinds of events.
const (
	EventSignUp         EventKind = "signed-up"
	EventLogIn          EventKind = "logged-in"
	EventConfirmed      EventKind = "confirmed"       // a session, for sensitive actions
	EventIntercepted    EventKind = "link-refused"    // a link was used where it was not asked for
	EventSessionEnded   EventKind = "session-ended"   // by its owner
	EventPasskeyAdded   EventKind = "passkey-added"   //
	EventPasskeyRemoved EventKind = "passkey-removed" //
	EventClient         EventKind = "client-allowed"  // a program may act for the account
	EventExported       EventKind = "exported"
	EventJoined         EventKind = "organisation-joined"
	EventLeft           EventKind = "organisation-left" // also by its owner, or because it was deleted
	EventRole           EventKind = "role-changed"
	EventLinked         EventKind = "subject-linked"
	EventUnlinked       EventKind = "subject-unlinked"
	EventDeviceLost     EventKind = "device-lost" // its owner reported a device as lost

	eventPasskeyReported EventKind = "passkey-reported"
	eventObjected        EventKind = "passkey-objected"
	eventReportCancelled EventKind = "passkey-restored"
	eventPasskeyDeclined EventKind = "passkey-declined"
	eventReset           EventKind = "reset"
)

const (
	// MaxEvents are kept of an account. The oldest go first.
	MaxEvents = 500
	// InterceptionMemory is how long a link that was used elsewhere warns its owner.
	InterceptionMemory = 30 * 24 * time.Hour
)

// Event is something that happened to an account, for its owner to see.
type Event struct {
	Kind   EventKind `json:"kind"`
	Time   time.Time `json:"time"`
	Device string    `json:"device,omitempty"` // where, as in "Firefox on Windows"
	Detail string    `json:"detail,omitempty"`
}

// record appends an event. It holds no address, neither of mail nor of the network.
func (a *Accounts) record(tx kv.Tx, id []byte, e Event) error {
	e.Time = a.o.Now().UTC()
	bucket := tx.Bucket([]byte(eventsTable))
	number := bucket.Sequence() + 1
	if err := bucket.SetSequence(number); err != nil {
		return err
	}
	if err := eventsTable.put(a.keys, tx, eventKey(id, number), &e); err != nil {
		return err
	}
	keys := keysOf(bucket, id)
	for _, key := range keys[:max(0, len(keys)-MaxEvents)] {
		if err := bucket.Delete(key); err != nil {
			return err
		}
	}
	return nil
}

func eventKey(id []byte, number uint64) []byte {
	return binary.BigEndian.AppendUint64(append([]byte(nil), id...), number)
}

// Events returns the events of the account that a session belongs to, the newest first.
func (a *Accounts) Events(s *Session) (all []Event, _ error) {
	err := a.db.View(func(tx kv.Tx) error {
		return eventsTable.each(a.keys, tx, s.account, func(_ []byte, e *Event) error {
			e.Detail = untrusted.Name(e.Detail) // it may quote a name that an earlier version accepted
			all = append(all, *e)
			return nil
		})
	})
	slices.Reverse(all)
	return all, err
}
