package privatedb

import (
	"encoding/binary"
	"iter"
	"time"

	"mirnode/store/kv"
)

var runsBucket = []byte("private runs")

// Part is what one request has added to a run before release 1.0: the claims whose sequences are the Count
// from First on. Its value is the run (16), Count (8), At (8) and UndoneAt (8), with times in milliseconds and
// 0 for none.
type Part struct {
	Run          [markBytes]byte // a keyed hash of the name that the sender gave to the run
	First, Count uint64
	At, UndoneAt time.Time
}

const partKeyBytes, partBytes = shelfBytes + 8, markBytes + 8 + 2*timeBytes

// DeletePart deletes a part that [Parts] has yielded.
func DeletePart(tx kv.Tx, shelf uint64, p Part) error {
	order := binary.BigEndian
	return tx.Bucket(runsBucket).Delete(order.AppendUint64(order.AppendUint64(nil, shelf), ^p.First))
}

// Parts yields all parts with their shelves: one shelf after another, and within each the newest first.
func Parts(tx kv.Tx) iter.Seq2[uint64, Part] {
	return func(yield func(uint64, Part) bool) {
		bucket := tx.Bucket(runsBucket)
		if bucket == nil {
			return
		}
		cursor := bucket.Cursor()
		for k, v := cursor.First(); k != nil; k, v = cursor.Next() {
			if len(k) == partKeyBytes && len(v) == partBytes && !yield(binary.BigEndian.Uint64(k), decodePart(k, v)) {
				return
			}
		}
	}
}

func decodePart(key, value []byte) Part {
	number := func(index int) uint64 { return binary.BigEndian.Uint64(value[markBytes+8*index:]) }
	p := Part{
		Run: [markBytes]byte(value), First: ^binary.BigEndian.Uint64(key[shelfBytes:]), Count: number(0),
		At: time.UnixMilli(int64(number(1))).UTC(),
	}
	if undone := number(2); undone != 0 {
		p.UndoneAt = time.UnixMilli(int64(undone)).UTC()
	}
	return p
}
