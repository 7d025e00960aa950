package indexkey

import (
	"cmp"
	"encoding/binary"
	"time"
)

// Key is the key of an index entry: what it is found by, then the time, newest first, then the
// record, newest first. It is three words and not 24 bytes, because comparing keys is most of a
// search's work. The big-endian bytes of the words are the key on disk.
type Key struct {
	IndexKey uint64 // see Hasher
	At       Sort   // time and sequence
}

// Sort orders the entries with one index key: 40 bits of seconds, the first of which is
// inactiveBit, 30 bits of nanoseconds (in 32), and 56 bits of sequence. All are inverted, so that
// ascending order is newest first, and time bounds are ranges. A cursor has the Sort of the last
// record.
type Sort struct{ high, low uint64 }

const (
	// Bytes is the length of a key on disk.
	Bytes = 24
	// MaxSequence is the highest sequence that a key can have.
	MaxSequence = 1<<56 - 1

	maxSeconds   = 1<<39 - 1                 // some 17,000 years
	inactiveBit  = 1 << 63                   // of a Sort's first word
	secondsShift = 62_167_219_200 + 2*86_400 // two days before the year 0, so that every RFC 3339 time is positive
)

// Last returns a sort key that comes after those of all records: sequence 0 at the earliest second.
func Last() Sort { return Sort{^uint64(0), ^uint64(0)} }

// Compare orders keys as their bytes are ordered on disk.
func Compare(a, b Key) int {
	if c := cmp.Compare(a.IndexKey, b.IndexKey); c != 0 {
		return c
	}
	return a.At.Compare(b.At)
}

// Less reports whether the key comes before another.
func (k Key) Less(other Key) bool {
	if k.IndexKey != other.IndexKey {
		return k.IndexKey < other.IndexKey
	}
	return k.At.high < other.At.high || k.At.high == other.At.high && k.At.low < other.At.low
}

// Fields returns the bits of the seconds (40), the nanoseconds (32) and the sequence (56), as they are
// stored.
func (p Sort) Fields() (seconds, nanos, seq uint64) {
	return p.high >> 24, p.high&0xff_ffff<<8 | p.low>>56, p.low & MaxSequence
}

// SortOf is the inverse of Fields.
func SortOf(seconds, nanos, seq uint64) Sort {
	return Sort{high: seconds<<24 | nanos>>8, low: nanos<<56 | seq}
}

// Xor returns the bits in which two sort keys differ.
func (p Sort) Xor(q Sort) Sort { return Sort{high: p.high ^ q.high, low: p.low ^ q.low} }

// Or returns the bits that either sort key has.
func (p Sort) Or(q Sort) Sort { return Sort{high: p.high | q.high, low: p.low | q.low} }

// Compare orders sort keys, the newest first.
func (p Sort) Compare(q Sort) int {
	if c := cmp.Compare(p.high, q.high); c != 0 {
		return c
	}
	return cmp.Compare(p.low, q.low)
}

// At packs a time and a sequence. It clips times outside of RFC 3339's years.
func At(t time.Time, seq uint64) Sort {
	seconds, nanos := t.Unix()+secondsShift, uint64(t.Nanosecond())
	switch {
	case seconds < 0:
		seconds, nanos = 0, 0
	case seconds > maxSeconds:
		seconds, nanos = maxSeconds, 999_999_999
	}
	return Sort{
		high: ^(uint64(seconds)<<24 | nanos>>8),
		low:  ^(nanos&0xff<<56 | seq&MaxSequence),
	}
}

// ActiveKey returns the sort key of an active assertion's entry. It comes before those of all
// inactive ones, whatever their times. The highest bit of the seconds is zero in every time.
func (p Sort) ActiveKey() Sort { return Sort{high: p.high &^ inactiveBit, low: p.low} }

// InactiveKey returns that of an inactive assertion's entry.
func (p Sort) InactiveKey() Sort { return Sort{high: p.high | inactiveBit, low: p.low} }

// IsInactive reports whether the key of an artifact's entry is that of an inactive assertion.
func (p Sort) IsInactive() bool { return p.high&inactiveBit != 0 }

// Time returns the time, in UTC.
func (p Sort) Time() time.Time {
	high, low := ^p.high, ^p.low
	return time.Unix(int64(high>>24)-secondsShift, int64(high&0xff_ffff<<8|low>>56)).UTC()
}

// Seq returns the record's sequence.
func (p Sort) Seq() uint64 { return ^p.low & MaxSequence }

// AppendTo appends the 16 bytes of the sort key.
func (p Sort) AppendTo(b []byte) []byte {
	return binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(b, p.high), p.low)
}

// AppendTo appends the key as it is on disk.
func (k Key) AppendTo(b []byte) []byte {
	return k.At.AppendTo(binary.BigEndian.AppendUint64(b, k.IndexKey))
}

// Parse reads a key of Bytes bytes.
func Parse(b []byte) Key {
	return Key{IndexKey: binary.BigEndian.Uint64(b), At: ParseSort(b[8:])}
}

// ParseSort reads the 16 bytes of a sort key.
func ParseSort(b []byte) Sort {
	return Sort{high: binary.BigEndian.Uint64(b), low: binary.BigEndian.Uint64(b[8:])}
}

// SameTime reports whether two sort keys have the same time.
func (p Sort) SameTime(q Sort) bool { return p.high == q.high && p.low>>56 == q.low>>56 }

// BySequence returns a time for the keys of what is ordered by sequence numbers, which are below
// 2^53.
func BySequence(n uint64) time.Time { return time.Unix(0, int64(n)) }

// Entry is a key in memory.
type Entry struct {
	Key
	Attribute uint64 // see the package comment; or Removed
}

// Removed stands in place of an attribute. It marks the entry of an erased record, or one that
// moved. It stays until the next flush, to hide and then remove the one on disk. The lowest bit
// of any attribute is 0.
const Removed = 1
