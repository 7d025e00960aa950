package privatedb

import (
	"bytes"
	"encoding/binary"
	"iter"
	"time"

	"mirnode/store/kv"
)

var runsBucket = []byte("private runs")

// RunID is a keyed hash of the name that a sender gave to a run.
type RunID [markBytes]byte

// Part is what one request has added to a run: the claims whose sequences are the Count from First on.
// Its value is the run (16), Count (8), At (8) and UndoneAt (8), with times in milliseconds and 0 for none.
type Part struct {
	Run          RunID
	First, Count uint64
	At, UndoneAt time.Time
}

const partKeyBytes, partBytes = shelfBytes + 8, markBytes + 8 + 2*timeBytes

// PutPart writes a part of one of a shelf's runs, in place of any with the same first sequence.
func PutPart(tx kv.Tx, shelf uint64, p Part) error {
	bucket, err := tx.CreateBucket(runsBucket)
	if err != nil {
		return err
	}
	var undone int64
	if !p.UndoneAt.IsZero() {
		undone = p.UndoneAt.UnixMilli()
	}
	order := binary.BigEndian
	value := order.AppendUint64(p.Run[:], p.Count)
	value = order.AppendUint64(value, uint64(p.At.UnixMilli()))
	value = order.AppendUint64(value, uint64(undone))
	return bucket.Put(order.AppendUint64(order.AppendUint64(nil, shelf), ^p.First), value)
}

// Parts yields the parts of a shelf's runs, newest first.
func Parts(tx kv.Tx, shelf uint64) iter.Seq[Part] {
	return func(yield func(Part) bool) {
		bucket := tx.Bucket(runsBucket)
		if bucket == nil {
			return
		}
		prefix, cursor := binary.BigEndian.AppendUint64(nil, shelf), bucket.Cursor()
		for k, v := kv.SeekWithin(cursor, prefix, shelfBytes); bytes.HasPrefix(k, prefix); k, v = cursor.Next() {
			if len(k) == partKeyBytes && len(v) == partBytes && !yield(decodePart(k, v)) {
				return
			}
		}
	}
}

func decodePart(key, value []byte) Part {
	number := func(index int) uint64 { return binary.BigEndian.Uint64(value[markBytes+8*index:]) }
	p := Part{
		Run: RunID(value), First: ^binary.BigEndian.Uint64(key[shelfBytes:]), Count: number(0),
		At: time.UnixMilli(int64(number(1))).UTC(),
	}
	if undone := number(2); undone != 0 {
		p.UndoneAt = time.UnixMilli(int64(undone)).UTC()
	}
	return p
}
