package backlog

import (
	"bytes"
	"encoding/binary"
	"iter"
	"slices"
	"time"

	"mirnode/store/internal/dbfile"
)

const (
	missingKeyBytes   = 4 + 8
	missingValueBytes = 8 + 8
	// maxDueScan bounds the keys that MissingDue skips, of logs that have had their share: some 20 ms
	// of work.
	maxDueScan = 1 << 18
)

// Postponed is the value of Miss.Attempts for a body that can be fetched, but has to wait for a budget.
const Postponed = 1 << 16

// Queue is a part of the schedule of missing bodies. Its values are stored.
type Queue byte

// The queues.
const (
	Failed     Queue = iota // bodies that could not be fetched, and those that release 0.7 postponed
	Statements              // postponed assertions, with their codes and edits
	Claims                  // postponed claims, and whatever else says nothing about a file
	Unverified              // claims without room in quarantine, which are never due; see unverified.go
)

// timeBits are the bits of a stored time below the byte that names its queue.
const timeBits = 56

// Miss is an entry of a log whose body could not be fetched.
type Miss struct {
	Log      uint32 // by its number here
	Index    uint64
	Attempts uint64
	Next     int64 // the time of the next attempt, Unix milliseconds; in the queue Unverified, a [KeyTag]
	Queue    Queue
}

// turn returns the queue and the time of the next attempt as they are stored.
func (m Miss) turn() int64 { return int64(m.Queue)<<timeBits | m.Next }

func (m Miss) dueKey() []byte { return dueKey(m.turn(), missingKey(m.Log, m.Index)) }

func missingKey(log uint32, index uint64) []byte {
	return binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint32(nil, log), index)
}

func decodeMiss(key, value []byte) (_ Miss, ok bool) {
	if len(key) != missingKeyBytes || len(value) != missingValueBytes {
		return Miss{}, false
	}
	return Miss{
		Log: binary.BigEndian.Uint32(key), Index: binary.BigEndian.Uint64(key[4:]),
		Attempts: binary.BigEndian.Uint64(value), Queue: Queue(value[8]),
		Next: int64(binary.BigEndian.Uint64(value[8:]) % (1 << timeBits)),
	}, true
}

// AddMissing notes a missing body that is not noted yet.
func (b Backlog) AddMissing(m Miss) error {
	value := binary.BigEndian.AppendUint64(dbfile.Number(m.Attempts), uint64(m.turn()))
	if err := b.tx.Bucket(missingBucket).Put(missingKey(m.Log, m.Index), value); err != nil {
		return err
	}
	return b.tx.Bucket(missingDueBucket).Put(m.dueKey(), nil)
}

// Misses reports whether anything is noted of an entry's body, even if that cannot be read.
func (b Backlog) Misses(log uint32, index uint64) bool {
	return b.tx.Bucket(missingBucket).Get(missingKey(log, index)) != nil
}

// Missing returns what is noted of an entry's body, if it is missing.
func (b Backlog) Missing(log uint32, index uint64) (_ Miss, found bool) {
	key := missingKey(log, index)
	return decodeMiss(key, b.tx.Bucket(missingBucket).Get(key))
}

// Retry sets the attempts of a body that Missing returned, and the time of the next.
func (b Backlog) Retry(m Miss, attempts uint64, next time.Time) error {
	if err := b.tx.Bucket(missingDueBucket).Delete(m.dueKey()); err != nil {
		return err
	}
	m.Attempts, m.Next = attempts, next.UnixMilli()
	return b.AddMissing(m)
}

// RemoveMissing forgets a body that Missing returned.
func (b Backlog) RemoveMissing(m Miss) error {
	key := missingKey(m.Log, m.Index)
	if err := b.tx.Bucket(missingDueBucket).Delete(m.dueKey()); err != nil {
		return err
	}
	return b.tx.Bucket(missingBucket).Delete(key)
}

// MissingDue returns up to limit missing bodies that are due, queue by queue and the longest due
// first, and at most share of one log. With an error it returns those that came before.
func (b Backlog) MissingDue(now time.Time, limit, share int, queues ...Queue) (due []Miss, _ error) {
	shares := make(map[uint32]int)
	cursor, missing := b.tx.Bucket(missingDueBucket).Cursor(), b.tx.Bucket(missingBucket)
	for _, queue := range queues {
		until := Miss{Queue: queue, Next: now.UnixMilli() + 1}.dueKey()
		isDue := func(key []byte) bool { return len(key) == len(until) && bytes.Compare(key, until) < 0 }
		key, _ := cursor.Seek(Miss{Queue: queue}.dueKey())
		for looked := 0; isDue(key) && len(due) < limit && looked < maxDueScan; looked++ {
			log := binary.BigEndian.Uint32(key[8:])
			shares[log]++
			switch {
			case shares[log] <= share:
				m, ok := decodeMiss(key[8:], missing.Get(key[8:]))
				if !ok {
					return due, b.corrupt("what it holds of a missing body is invalid")
				}
				due = append(due, m)
			case queue != Failed: // millions of the log's bodies may be due at the same time
				key, _ = cursor.Seek(slices.Concat(key[:8], missingKey(log+1, 0)))
				continue
			}
			key, _ = cursor.Next()
		}
	}
	return due, nil
}

// Queued returns up to limit bodies of one queue, due or not, beginning at the place that from would
// have in it. It leaves out the damaged ones.
func (b Backlog) Queued(from Miss, limit int) (list []Miss) {
	first := from.dueKey()
	inQueue := func(key []byte) bool {
		return len(key) == len(first) && key[0] == first[0] && bytes.Compare(key, first) >= 0
	}
	cursor, missing := b.tx.Bucket(missingDueBucket).Cursor(), b.tx.Bucket(missingBucket)
	for key, _ := cursor.Seek(first); inQueue(key) && len(list) < limit; key, _ = cursor.Next() {
		if m, ok := decodeMiss(key[8:], missing.Get(key[8:])); ok && bytes.Equal(m.dueKey(), key) {
			list = append(list, m)
		}
	}
	return list
}

// MissingIn returns the indexes of a log's entries whose bodies are missing, in ascending order, with
// or without the postponed ones. It leaves out the queue Unverified.
func (b Backlog) MissingIn(log uint32, postponed bool) iter.Seq[uint64] {
	return func(yield func(uint64) bool) {
		prefix, cursor := binary.BigEndian.AppendUint32(nil, log), b.tx.Bucket(missingBucket).Cursor()
		for k, v := cursor.Seek(prefix); len(k) == missingKeyBytes && bytes.HasPrefix(k, prefix); k, v = cursor.Next() {
			if m, _ := decodeMiss(k, v); m.Queue == Unverified || (m.Attempts == Postponed && !postponed) {
				continue
			}
			if !yield(binary.BigEndian.Uint64(k[4:])) {
				return
			}
		}
	}
}
