package backlog

import (
	"bytes"
	"encoding/binary"
	"slices"

	"mirnode/store/kv"
)

// maxKeysOfName bounds the keys that MayLack looks at.
const maxKeysOfName = 256

var unverifiedNamesBucket = []byte("unverified names")

// KeyTag returns the number by which the queue Unverified orders the claims under a domain's key.
func KeyTag(domain, fingerprint string) int64 { return tagOf(wantedKey(domain, fingerprint)) }

func tagOf(wanted []byte) int64 { return int64(binary.BigEndian.Uint64(wanted) >> (64 - timeBits)) }

// NoteUnverified notes that a claim with the mark of a domain or a subject waits for a key. The note
// stays, but means nothing once no record waits for that key.
func (b Backlog) NoteUnverified(mark []byte, domain, fingerprint string) error {
	bucket, err := b.tx.CreateBucket(unverifiedNamesBucket)
	if err != nil {
		return err
	}
	return bucket.Put(slices.Concat(mark, wantedKey(domain, fingerprint)), nil)
}

// MayLack reports whether records still wait for one of the keys that were noted with a mark.
func (b Backlog) MayLack(mark []byte) bool {
	bucket := b.tx.Bucket(unverifiedNamesBucket)
	if bucket == nil {
		return false
	}
	cursor := bucket.Cursor()
	key, _ := kv.SeekWithin(cursor, mark, len(mark))
	for looked := 0; len(key) == len(mark)+8 && bytes.HasPrefix(key, mark); looked++ {
		if looked == maxKeysOfName || b.isAwaited(key[len(mark):]) {
			return true
		}
		key, _ = cursor.Next()
	}
	return false
}

func (b Backlog) isAwaited(wanted []byte) bool {
	if key, _ := b.tx.Bucket(wantedBucket).Cursor().Seek(wanted); bytes.HasPrefix(key, wanted) {
		return true
	}
	first := b.Queued(Miss{Queue: Unverified, Next: tagOf(wanted)}, 1)
	return len(first) > 0 && first[0].Next == tagOf(wanted)
}

// Group returns up to limit claims of the queue Unverified that share their key and their log, beginning
// with the first one at or after a place. In a sample, the distance between them doubles each time.
func (b Backlog) Group(from Miss, limit int, sample bool) []Miss {
	list := b.Queued(from, 1)
	if len(list) == 0 {
		return nil
	}
	first := list[0]
	isOther := func(m Miss) bool { return m.Next != first.Next || m.Log != first.Log }
	if !sample {
		return slices.DeleteFunc(b.Queued(first, limit), isOther)
	}
	for distance := uint64(1); len(list) < limit; distance *= 2 {
		from = list[len(list)-1]
		from.Index += distance
		next := b.Queued(from, 1)
		if len(next) == 0 || isOther(next[0]) {
			break
		}
		list = append(list, next[0])
	}
	return list
}
