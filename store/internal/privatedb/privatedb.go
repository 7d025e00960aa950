// Package privatedb reads and writes the buckets of log.db that hold private claims.
//
// # Format
//
//	private claims  shelf (8), time and sequence (16) → salt (32), the claim in its envelope
//	private events  [Event] (32) → 1 and the claim's key; or 2, the time of its erasure (8), its domain
//	private ids     a segment (1, absent before version 11), the first 16 bytes of a sigHash → Event
//	private lists   1, the number of a log (4), an index (8) → the first claim's sequence (8), the leaves
//	                2 and the same → how many of these claims are held (8)
//	private runs    shelf (8), the complement of a sequence (8) → see [Part]
//
// A shelf is a keyed hash of an issuer's ID. Time and sequence are an [indexkey.Sort], so an issuer's
// claims are in the order of every list of claims, newest first. The first private claim creates
// the first three buckets. Only releases before 1.0 write the last.
//
// The rows of a [List] have checksums. A claim with an entry of its own has no such rows.
//
// An erased user has an Event whose second half is a fixed mark of the domain. Its value is that of an
// erased event without a domain. If only the log has told of an erasure, its key may be an [Event.Short].
//
// A [DB] belongs to one transaction. The claims that it returns outlive the transaction.
package privatedb

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"iter"
	"slices"
	"strings"
	"time"

	"mirnode/protocol"
	"mirnode/store/internal/envelope"
	"mirnode/store/internal/indexkey"
	"mirnode/store/internal/logdb"
	"mirnode/store/internal/removal"
	"mirnode/store/kv"
)

// ClaimsBucket is the name of the bucket that holds the claims themselves.
var ClaimsBucket = []byte("private claims")

var eventsBucket, idsBucket = []byte("private events"), []byte("private ids")

const (
	markBytes  = 16 // of each half of an Event, and of a sigHash in a key
	shelfBytes = 8
	timeBytes  = 8

	tagHeld, tagErased = 1, 2

	// firstSeq is above the sequence of any record, so private and public claims have one order.
	firstSeq = 1 << 55
)

// ErrDamaged means that a private claim cannot be read. No peer has a copy to mend it with.
var ErrDamaged = errors.New("a private claim is damaged, and only a backup has another copy")

// Event identifies what a claim says, whatever key signs it: a keyed hash of its subject, followed
// by one of the whole event.
type Event [2 * markBytes]byte

// NewEvent joins the two hashes.
func NewEvent(subject, event []byte) Event {
	return Event(slices.Concat(subject[:markBytes], event[:markBytes]))
}

const (
	// SubjectBytes is the length of the part of an Event that stands for its subject.
	SubjectBytes = markBytes
	// ShortBytes is how much of an Event the log's entry about its erasure has.
	ShortBytes = removal.NameBytes
)

// Short returns the event as the log names it: its first ShortBytes, followed by zeros.
func (e Event) Short() Event {
	clear(e[ShortBytes:])
	return e
}

// DB is the buckets in one transaction.
type DB struct{ claims, events, ids, lists kv.Bucket }

// Open returns the buckets, if there are any.
func Open(tx kv.Tx) (db DB, exists bool) {
	if db.events = tx.Bucket(eventsBucket); db.events == nil {
		return db, false
	}
	db.claims, db.ids = tx.Bucket(ClaimsBucket), tx.Bucket(idsBucket)
	db.lists = tx.Bucket(logdb.PrivateListsBucket)
	return db, true
}

// Create returns the buckets, and creates them if necessary.
func Create(tx kv.Tx) (DB, error) {
	if db, exists := Open(tx); exists {
		return db, nil
	}
	db := DB{lists: tx.Bucket(logdb.PrivateListsBucket)}
	var failed [3]error
	db.claims, failed[0] = tx.CreateBucket(ClaimsBucket)
	db.events, failed[1] = tx.CreateBucket(eventsBucket)
	db.ids, failed[2] = tx.CreateBucket(idsBucket)
	return db, errors.Join(failed[:]...)
}

// State is what is known of an event. It is held, erased, or neither.
type State struct {
	Event    Event
	Key      indexkey.Key // of its claim, if it is held
	ErasedAt time.Time
	domain   string // if it is erased
}

// Held reports whether the event has a claim.
func (s State) Held() bool { return s.Key != indexkey.Key{} }

// Erased reports whether the event was erased.
func (s State) Erased() bool { return !s.ErasedAt.IsZero() }

func decodeState(event Event, value []byte) State {
	s := State{Event: event}
	switch {
	case len(value) == 1+indexkey.Bytes && value[0] == tagHeld:
		s.Key = indexkey.Parse(value[1:])
	case len(value) > timeBytes && value[0] == tagErased:
		s.ErasedAt = time.UnixMilli(int64(binary.BigEndian.Uint64(value[1:]))).UTC()
		s.domain = string(value[1+timeBytes:])
	}
	return s
}

// State returns the state of an event.
func (db DB) State(event Event) State { return decodeState(event, db.events.Get(event[:])) }

// Expect lets a database server fetch these events, and then their claims, in one round trip each.
func (db DB) Expect(events []Event) { db.expect(events) }

// ExpectErasures is [DB.Expect] for events that are about to be erased.
func (db DB) ExpectErasures(events []Event) {
	var claims []*Claim
	for _, state := range db.expect(events) {
		if claim, err := db.Claim(state.Key); err == nil {
			claims = append(claims, claim)
		}
	}
	db.expectLists(claims)
}

func (db DB) expect(events []Event) (held []State) {
	names := make([][]byte, len(events))
	for i := range events {
		names[i] = events[i][:]
	}
	kv.Expect(db.events, names...)
	states := make([]State, len(events))
	for i, event := range events {
		states[i] = db.State(event)
	}
	return db.ExpectHeld(states)
}

// ExpectHeld returns the states of those events that are held, and lets a database server fetch
// their claims in one round trip.
func (db DB) ExpectHeld(states []State) (held []State) {
	var keys []indexkey.Key
	for _, state := range states {
		if state.Held() {
			held, keys = append(held, state), append(keys, state.Key)
		}
	}
	db.ExpectClaims(keys)
	return held
}

// ExpectClaims lets a database server fetch these claims in one round trip.
func (db DB) ExpectClaims(keys []indexkey.Key) {
	names := make([][]byte, len(keys))
	for i, key := range keys {
		names[i] = key.AppendTo(nil)
	}
	kv.Expect(db.claims, names...)
}

// states yields the states of a subject's events. subject is the subject's keyed hash.
func (db DB) states(subject []byte) iter.Seq[State] {
	return func(yield func(State) bool) {
		prefix, cursor := subject[:markBytes], db.events.Cursor()
		for k, v := kv.SeekWithin(cursor, prefix, markBytes); bytes.HasPrefix(k, prefix); k, v = cursor.Next() {
			if len(k) == len(Event{}) && !yield(decodeState(Event(k), v)) {
				return
			}
		}
	}
}

// StatesAfter returns the states of up to limit events that follow an event, whoever they belong to.
// The zero Event comes before all others.
func (db DB) StatesAfter(after Event, limit int) (states []State) {
	cursor := db.events.Cursor()
	for k, v := cursor.Seek(after[:]); k != nil && len(states) < limit; k, v = cursor.Next() {
		if len(k) == len(Event{}) && Event(k) != after {
			states = append(states, decodeState(Event(k), v))
		}
	}
	return states
}

// About returns the states of a subject's events. subject is the subject's keyed hash.
func (db DB) About(subject []byte) []State { return slices.Collect(db.states(subject)) }

// AboutEach passes the states of several subjects' events to visit, with the subject's index.
func (db DB) AboutEach(subjects [][]byte, visit func(i int, s State)) {
	prefixes := make([][]byte, len(subjects))
	for i, subject := range subjects {
		prefixes[i] = subject[:markBytes]
	}
	kv.EachPrefixed(db.events, prefixes, func(i int, key, value []byte) {
		if len(key) == len(Event{}) {
			visit(i, decodeState(Event(key), value))
		}
	})
}

// KeysAbout returns the keys of a subject's claims, in ascending order.
func (db DB) KeysAbout(subject []byte) (keys []indexkey.Key) {
	for state := range db.states(subject) {
		if state.Held() {
			keys = append(keys, state.Key)
		}
	}
	slices.SortFunc(keys, indexkey.Compare)
	return keys
}

// Owner returns the domain of a subject's events, or "" if there never were any. They all have the
// same one, since the subject is derived from it.
func (db DB) Owner(subject []byte) (domain string, _ error) {
	for state := range db.states(subject) {
		if state.Held() {
			claim, err := db.Claim(state.Key)
			if err != nil {
				return "", err
			}
			return claim.Host(), nil
		}
		if state.domain != "" {
			return state.domain, nil
		}
	}
	return "", nil
}

// Shelf yields the keys and values of one shelf, beginning at a key. [Decode] reads a value.
func (db DB) Shelf(from indexkey.Key) iter.Seq2[indexkey.Key, []byte] {
	return func(yield func(indexkey.Key, []byte) bool) {
		start, cursor := from.AppendTo(nil), db.claims.Cursor()
		k, v := kv.SeekWithin(cursor, start, shelfBytes)
		for len(k) == indexkey.Bytes && bytes.HasPrefix(k, start[:shelfBytes]) && yield(indexkey.Parse(k), v) {
			k, v = cursor.Next()
		}
	}
}

// ShelfAbout is Shelf for the claims about one subject.
func (db DB) ShelfAbout(from indexkey.Key, subject []byte) iter.Seq2[indexkey.Key, []byte] {
	return func(yield func(indexkey.Key, []byte) bool) {
		for _, key := range db.KeysAbout(subject) {
			wanted := key.IndexKey == from.IndexKey && key.At.Compare(from.At) >= 0
			if wanted && !yield(key, db.claims.Get(key.AppendTo(nil))) {
				return
			}
		}
	}
}

// Claim is a private claim and the salt of its commitment.
type Claim struct {
	envelope.Decoded
	Salt []byte
}

// Host returns the claim's domain in lower case.
func (c *Claim) Host() string { return strings.ToLower(string(c.Domain)) }

// Claim reads the claim with this key. The error wraps ErrDamaged.
func (db DB) Claim(key indexkey.Key) (*Claim, error) {
	return Decode(key, db.claims.Get(key.AppendTo(nil)))
}

// Decode reads the value of a claim's key. The error wraps ErrDamaged.
func Decode(key indexkey.Key, value []byte) (*Claim, error) {
	claim := new(Claim)
	if err := claim.Peek(key, bytes.Clone(value)); err != nil {
		return nil, err
	}
	return claim, nil
}

// Peek is [Decode] without a copy. The claim is good until the next call, or until the value is gone.
func (c *Claim) Peek(key indexkey.Key, value []byte) error {
	if len(value) <= protocol.SaltBytes {
		return ErrDamaged
	}
	c.Salt = value[:protocol.SaltBytes:protocol.SaltBytes]
	if err := c.Decode(key.At.Seq(), value[protocol.SaltBytes:], false); err != nil {
		return fmt.Errorf("%w: %w", ErrDamaged, err)
	}
	return nil
}

// Repack is [envelope.Repack] for a key and a value of [ClaimsBucket].
func Repack(key, value []byte) []byte {
	if len(key) != indexkey.Bytes || len(value) <= protocol.SaltBytes {
		return nil
	}
	packed := envelope.Repack(indexkey.Parse(key).At.Seq(), value[protocol.SaltBytes:])
	if packed == nil {
		return nil
	}
	return slices.Concat(value[:protocol.SaltBytes], packed)
}

// Put writes the claim of an event that is neither held nor erased, and returns its sequence. The
// envelope must be complete but for its checksum.
func (db DB) Put(shelf uint64, event Event, r *envelope.Record, salt, encoded []byte) (seq uint64, _ error) {
	count := db.claims.Sequence() + 1
	seq = firstSeq + count
	envelope.Seal(seq, encoded)
	key := indexkey.Key{IndexKey: shelf, At: indexkey.At(r.ClaimedAt, seq)}
	return seq, errors.Join(
		db.claims.SetSequence(count),
		kv.Insert(db.claims, key.AppendTo(nil), slices.Concat(salt, encoded)),
		db.events.Put(event[:], key.AppendTo([]byte{tagHeld})),
		db.ids.Put(idKey(seq, r.IDHash), event[:]),
	)
}

// LastSeq returns the sequence of the claim that was stored last.
func (db DB) LastSeq() uint64 { return firstSeq + db.claims.Sequence() }

// minPacked is the least number of claims for which [DB.ExpectNew] fills pages.
const minPacked = 100

// ExpectNew prepares for claims of a shelf that happened between two times. If they are many, and no claim
// of the shelf lies among them, it has their pages filled. That is the case in a list that is sorted by
// time. Scattered claims would split each full page again.
func (db DB) ExpectNew(shelf uint64, count int, earliest, latest time.Time) {
	if count < minPacked {
		return
	}
	for key := range db.Shelf(indexkey.Key{IndexKey: shelf, At: indexkey.At(latest, indexkey.MaxSequence)}) {
		if key.At.Time().After(earliest) {
			return
		}
		break
	}
	kv.Ascending(db.claims)
}

// Remove deletes claims without a trace, so that their events can be stored again. It returns how many
// it has deleted, and leaves those that are damaged, since only a claim names its other rows.
func (db DB) Remove(keys []indexkey.Key) (removed int, _ error) {
	db.ExpectClaims(keys)
	var readable []indexkey.Key
	var claims []*Claim
	for _, key := range keys {
		if claim, err := db.Claim(key); err == nil {
			readable = append(readable, key)
			claims = append(claims, claim)
		}
	}
	db.expectLists(claims)
	ids := db.idKeysOf(claims)
	events := make([][]byte, len(ids))
	for i, id := range ids {
		events[i] = bytes.Clone(db.ids.Get(id))
	}
	kv.Expect(db.events, events...)
	for i, key := range readable {
		err := errors.Join(
			db.claims.Delete(key.AppendTo(nil)), db.ids.Delete(ids[i]), db.events.Delete(events[i]),
			db.leaveList(claims[i].First),
		)
		if err != nil {
			return 0, err
		}
	}
	return len(readable), nil
}

// Erase deletes an event's claim, if it has one, and marks the event as erased.
func (db DB) Erase(s State, domain string, at time.Time) error {
	if s.Held() {
		if claim, err := db.Claim(s.Key); err == nil { // a damaged claim does not name its list, which then stays
			if err := db.leaveList(claim.First); err != nil {
				return err
			}
		}
		if err := db.claims.Delete(s.Key.AppendTo(nil)); err != nil {
			return err
		}
	}
	value := binary.BigEndian.AppendUint64([]byte{tagErased}, uint64(at.UnixMilli()))
	return db.events.Put(s.Event[:], append(value, domain...))
}

// CountDamaged reads every claim, and returns how many are damaged or belong to a list whose leaves are.
func (db DB) CountDamaged() (damaged int) {
	var lists map[string]bool
	if db.lists != nil { // a backup is checked in the version that it has
		lists = db.damagedLists()
	}
	cursor := db.claims.Cursor()
	for key, value := cursor.First(); key != nil; key, value = cursor.Next() {
		if len(key) != indexkey.Bytes {
			damaged++
			continue
		}
		if claim, err := Decode(indexkey.Parse(key), value); err != nil || lists[string(listKey(leavesRow, claim.First))] {
			damaged++
		}
	}
	return damaged
}
