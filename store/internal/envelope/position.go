package envelope

import (
	"encoding/binary"
	"time"
)

// Position is a record's position in a log.
type Position struct {
	Log      uint32 // by its number here; 0: none
	Index    uint64
	Ingested int64 // the time of the entry, Unix milliseconds
}

const positionValueBytes = 8 + 8

// Value encodes the index and the time, for buckets whose keys name the log.
func (p Position) Value() []byte {
	return binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(nil, p.Index), uint64(p.Ingested))
}

// DecodePosition reads what Value wrote of a position in this log.
func DecodePosition(log uint32, value []byte) (p Position, ok bool) {
	if len(value) != positionValueBytes {
		return p, false
	}
	index, ingested := binary.BigEndian.Uint64(value), binary.BigEndian.Uint64(value[8:])
	return Position{Log: log, Index: index, Ingested: int64(ingested)}, true
}

// Order is the order in which records were taken in by the home of their subject. Of two records
// that exclude each other the first counts, on every node alike.
type Order struct {
	at         time.Time
	log        uint32
	index, seq uint64
}

// Order returns the record's place in that order.
func (r *Decoded) Order() Order {
	return Order{r.HomeIngestedAt(), r.First.Log, r.First.Index, r.Seq}
}

// Before reports whether t is earlier: by the time in the home's log, then by the position there,
// in whatever order the bodies came.
func (t Order) Before(u Order) bool {
	if c := t.at.Compare(u.at); c != 0 {
		return c < 0
	}
	if t.log != 0 && t.log == u.log {
		return t.index < u.index
	}
	return t.seq < u.seq
}
