// Package changes tells the followers of a shared store what a commit has changed in place.
//
// A follower finds new records and log entries by their numbers. It cannot find changed state or a
// rewritten record that way, so each commit with such changes also writes a [Note]. Notes are
// numbered, and the meta bucket of log.db keeps the latest 1,024:
//
//	"last change"        → the number of the latest note (8 bytes)
//	"change " + number   → the note, as JSON
//
// A follower that has missed a note must read the whole store again.
package changes

import (
	"crypto/rand"
	"encoding/binary"
	"encoding/json"
	"errors"

	"mirnode/store/internal/indexkey"
	"mirnode/store/kv"
)

// kept is the number of notes that stay in the database.
const kept = 1_024

var lastKey = []byte("last change")

// ErrMissed means that the notes after a position are gone, or that the database has been restored.
var ErrMissed = errors.New("the notes of some commits are missing")

// Note describes one commit.
type Note struct {
	ID string `json:"id"` // random, so that a restored database repeats no note

	States   []State  `json:"states,omitzero"`
	Entries  []Entry  `json:"entries,omitzero"`
	Subjects []uint64 `json:"subjects,omitzero"` // the index keys of subjects that must be counted again
	Placed   []uint64 `json:"placed,omitzero"`   // the sequences of declarations that a further log names
	Cosigned []uint32 `json:"cosigned,omitzero"` // the numbers of logs whose cosignatures have changed
	Mended   bool     `json:"mended,omitzero"`   // a damaged record has been repaired
}

// State names a value of the store's state that was set or removed.
type State struct {
	Space string `json:"space"`
	Key   string `json:"key"`
}

// Entry is an assertion that has become inactive, or a record other than a claim that was removed.
type Entry struct {
	Seq     uint64       `json:"seq"`
	Keys    indexkey.Set `json:"keys"`
	Removed bool         `json:"removed,omitzero"`
}

// Position says how far a reader has read. The zero value is before the first note.
type Position struct {
	number uint64
	id     string
}

func keyOf(number uint64) []byte { return binary.BigEndian.AppendUint64([]byte("change "), number) }

func lastNumber(meta kv.Bucket) uint64 {
	if value := meta.Get(lastKey); len(value) == 8 {
		return binary.BigEndian.Uint64(value)
	}
	return 0
}

// Append writes a note unless it is empty, and removes the oldest one.
func Append(meta kv.Bucket, n Note) error {
	if len(n.States)+len(n.Entries)+len(n.Subjects)+len(n.Placed)+len(n.Cosigned) == 0 && !n.Mended {
		return nil
	}
	n.ID = rand.Text()
	value, err := json.Marshal(&n)
	if err != nil {
		return err
	}
	number := lastNumber(meta) + 1
	if number > kept {
		if err := meta.Delete(keyOf(number - kept)); err != nil {
			return err
		}
	}
	if err := kv.Insert(meta, keyOf(number), value); err != nil {
		return err
	}
	return meta.Put(lastKey, binary.BigEndian.AppendUint64(nil, number))
}

// End returns the position after the latest note.
func End(meta kv.Bucket) Position {
	var n Note
	number := lastNumber(meta)
	_ = json.Unmarshal(meta.Get(keyOf(number)), &n) // there may be none
	return Position{number, n.ID}
}

// Keys returns the keys that [After] reads if there is no new note, for [kv.Expect].
func (p Position) Keys() [][]byte { return [][]byte{lastKey, keyOf(p.number)} }

// After returns the notes after a position, and the position after them. The error is [ErrMissed].
func After(meta kv.Bucket, from Position) (notes []Note, end Position, _ error) {
	last := lastNumber(meta)
	if last < from.number || last-from.number >= kept {
		return nil, from, ErrMissed
	}
	var keys [][]byte
	for number := max(from.number, 1); number <= last; number++ {
		keys = append(keys, keyOf(number))
	}
	kv.Expect(meta, keys...)
	notes = make([]Note, len(keys))
	for i, key := range keys {
		if json.Unmarshal(meta.Get(key), &notes[i]) != nil {
			return nil, from, ErrMissed
		}
		end = Position{last, notes[i].ID}
	}
	switch {
	case from.number == 0:
		return notes, end, nil
	case notes[0].ID != from.id:
		return nil, from, ErrMissed
	}
	return notes[1:], end, nil
}
