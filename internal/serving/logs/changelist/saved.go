package changelist

import (
	"context"
	"encoding/binary"
	"slices"
	"strconv"

	"mirnode/store"
)

// Each file keeps the slot that it got when it was first seen. The store's state has the slots in
// numbered chunks, and a head that is written in the same transaction. A chunk has up to 256
// entries: the file's hash (32 bytes), a digest of its answer (8) and its revision (8).
const (
	space      = "changes"
	headKey    = "head"
	chunkSlots = 256
)

// head describes the saved list. Its fields are a stored format.
type head struct {
	Followed uint64 // the last record that has been considered
	Revision uint64 // of the last change
	Files    uint64
}

// load reads the saved list. If damage has cost a part of it, the leader starts again with the store's
// first record, so readers get every file once more.
func (l *List) load() error {
	saved, err := l.store.State(space)
	if err != nil {
		return err
	}
	var values []store.StateValue
	for key, value := range saved {
		values = append(values, store.StateValue{Space: space, Key: key, Value: value})
	}
	l.apply(values)

	l.mu.Lock()
	defer l.mu.Unlock()
	if !l.follower && !l.isWhole() {
		l.head = head{Revision: l.head.Revision}
		l.chunks = nil
		clear(l.slots)
	}
	l.followed = l.head.Followed
	l.loaded = true
	return nil
}

func (l *List) isWhole() bool {
	entries := 0
	for _, chunk := range l.chunks {
		entries += len(chunk)
	}
	return uint64(entries) == l.head.Files && l.head.Followed <= l.store.Stats().LastSeq
}

// apply takes saved values into memory.
func (l *List) apply(values []store.StateValue) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, v := range values {
		if v.Key == headKey {
			_, _ = binary.Decode(v.Value, binary.BigEndian, &l.head) // load notices a missing head
		}
	}
	// Any further chunks are left over from before the list started again.
	count := (int(l.head.Files) + chunkSlots - 1) / chunkSlots
	l.chunks = append(l.chunks, make([][]Entry, max(count-len(l.chunks), 0))...)[:count]
	for _, v := range values {
		number, err := strconv.Atoi(v.Key)
		if err != nil || number < 0 || number >= count {
			continue
		}
		chunk := make([]Entry, len(v.Value)/binary.Size(Entry{}))
		_, _ = binary.Decode(v.Value, binary.BigEndian, chunk) // the value is long enough
		l.chunks[number] = chunk
		for i, e := range chunk {
			l.slots[e.File] = number*chunkSlots + i
		}
	}
}

// save writes the entries of different files together with a head, and then shows them to readers.
func (l *List) save(ctx context.Context, next head, changed []Entry) error {
	chunks := map[int][]Entry{}
	for _, e := range changed {
		slot, known := l.slots[e.File]
		if !known {
			slot = int(next.Files)
			next.Files++
		}
		number := slot / chunkSlots
		if chunks[number] == nil && number < len(l.chunks) {
			chunks[number] = slices.Clone(l.chunks[number])
		}
		if known {
			chunks[number][slot%chunkSlots] = e
		} else {
			chunks[number] = append(chunks[number], e)
		}
	}
	var values []store.StateValue
	for number, chunk := range chunks {
		values = append(values, encode(strconv.Itoa(number), chunk))
	}
	values = append(values, encode(headKey, next))
	// A reader who hangs up must not leave it open whether the values were written.
	if err := l.store.PutStates(context.WithoutCancel(ctx), values); err != nil {
		return err
	}
	l.apply(values)
	return nil
}

func encode(key string, value any) store.StateValue {
	encoded, _ := binary.Append(nil, binary.BigEndian, value) // all fields have a fixed size
	return store.StateValue{Space: space, Key: key, Value: encoded}
}
