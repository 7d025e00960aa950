package backlog

import (
	"bytes"
	"encoding/binary"
	"iter"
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

// Miss is an entry of a log whose body could not be fetched.
type Miss struct {
	Log      uint32 // by its number here
	Index    uint64
	Attempts uint64
	Next     int64 // the time of the next attempt, Unix milliseconds
}

func missingKey(log uint32, index uint64) []byte {
	return binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint32(nil, log), index)
}

func decodeMiss(key, value []byte) (_ Miss, ok bool) {
	if len(key) != missingKeyBytes || len(value) != missingValueBytes {
		return Miss{}, false
	}
	return Miss{
		Log: binary.BigEndian.Uint32(key), Index: binary.BigEndian.Uint64(key[4:]),
		Attempts: binary.BigEndian.Uint64(value), Next: int64(binary.BigEndian.Uint64(value[8:])),
	}, true
}

// AddMissing notes a missing body that is not noted yet.
func (b Backlog) AddMissing(m Miss) error {
	key, value := missingKey(m.Log, m.Index), binary.BigEndian.AppendUint64(dbfile.Number(m.Attempts), uint64(m.Next))
	if err := b.tx.Bucket(missingBucket).Put(key, value); err != nil {
		return err
	}
	return b.tx.Bucket(missingDueBucket).Put(dueKey(m.Next, key), nil)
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
	if err := b.tx.Bucket(missingDueBucket).Delete(dueKey(m.Next, missingKey(m.Log, m.Index))); err != nil {
		return err
	}
	m.Attempts, m.Next = attempts, next.UnixMilli()
	return b.AddMissing(m)
}

// RemoveMissing forgets a body that Missing returned.
func (b Backlog) RemoveMissing(m Miss) error {
	key := missingKey(m.Log, m.Index)
	if err := b.tx.Bucket(missingDueBucket).Delete(dueKey(m.Next, key)); err != nil {
		return err
	}
	return b.tx.Bucket(missingBucket).Delete(key)
}

// MissingDue returns up to limit missing bodies that are due, the longest due first, and at most
// share of one log. With an error it returns those that came before.
func (b Backlog) MissingDue(now time.Time, limit, share int) (due []Miss, _ error) {
	until, shares, looked := dueKey(now.UnixMilli()+1, nil), make(map[uint32]int), 0
	cursor, missing := b.tx.Bucket(missingDueBucket).Cursor(), b.tx.Bucket(missingBucket)
	for k, _ := cursor.First(); len(k) == 8+missingKeyBytes && bytes.Compare(k, until) < 0 &&
		len(due) < limit; k, _ = cursor.Next() {
		if looked++; looked > maxDueScan {
			break
		}
		log := binary.BigEndian.Uint32(k[8:])
		if shares[log]++; shares[log] > share {
			continue
		}
		m, ok := decodeMiss(k[8:], missing.Get(k[8:]))
		if !ok {
			return due, b.corrupt("what it holds of a missing body is invalid")
		}
		due = append(due, m)
	}
	return due, nil
}

// MissingIn returns the indexes of a log's entries whose bodies are missing, in ascending order, with
// or without the postponed ones.
func (b Backlog) MissingIn(log uint32, postponed bool) iter.Seq[uint64] {
	return func(yield func(uint64) bool) {
		prefix, cursor := binary.BigEndian.AppendUint32(nil, log), b.tx.Bucket(missingBucket).Cursor()
		for k, v := cursor.Seek(prefix); len(k) == missingKeyBytes && bytes.HasPrefix(k, prefix); k, v = cursor.Next() {
			if m, _ := decodeMiss(k, v); m.Attempts == Postponed && !postponed {
				continue
			}
			if !yield(binary.BigEndian.Uint64(k[4:])) {
				return
			}
		}
	}
}
