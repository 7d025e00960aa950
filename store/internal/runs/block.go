package runs

import (
	"bytes"
	"encoding/binary"
	"errors"
	"hash/crc32"
	"math/bits"

	"mirnode/store/internal/indexkey"
)

const (
	// blockBytes bounds the key and the value of a block together, so that four fill a page of bbolt.
	blockBytes = 1004
	maxRows    = 255
	runBytes   = 4
	columns    = 5
	baseBytes  = indexkey.Bytes + 8
	sumBytes   = 4
	// trailerBytes follow the rows, so every column can be read and written as a whole word.
	trailerBytes = baseBytes + columns + 1 + sumBytes
)

// maxWidths are the sizes of the columns in bytes.
var maxWidths = [columns]int{8, 5, 4, 7, 8}

var (
	castagnoli  = crc32.MakeTable(crc32.Castagnoli)
	errChecksum = errors.New("a block has the wrong checksum")
	errLayout   = errors.New("a block is malformed")
)

// span is a range of keys, which excludes its end.
type span struct{ from, until indexkey.Key }

func (s *span) covers(key indexkey.Key) bool { return !key.Less(s.from) && key.Less(s.until) }

// block is a block that has been checked. It refers to the bytes that it was opened from.
type block struct {
	span
	base          indexkey.Entry
	rows          []byte // and the trailer
	count, stride int
	offsets       [columns]uint8
	masks         [columns]uint64
}

func checksum(key, content []byte) uint32 {
	return crc32.Update(crc32.Checksum(key, castagnoli), castagnoli, content)
}

// open checks a stored block, and makes it ready for reading.
func (b *block) open(key, value []byte) error {
	if len(key) < runBytes || len(key) > runBytes+indexkey.Bytes || len(value) <= trailerBytes {
		return errLayout
	}
	content := value[:len(value)-sumBytes]
	if checksum(key, content) != binary.BigEndian.Uint32(value[len(content):]) {
		return errChecksum
	}
	trailer := value[len(value)-trailerBytes:]
	b.base = indexkey.Entry{Key: indexkey.Parse(trailer), Attribute: binary.BigEndian.Uint64(trailer[indexkey.Bytes:])}
	b.count, b.stride = int(trailer[baseBytes+columns]), 0
	for c, width := range trailer[baseBytes:][:columns] {
		if int(width) > maxWidths[c] {
			return errLayout
		}
		b.offsets[c], b.masks[c] = uint8(b.stride), 1<<(8*width)-1
		b.stride += int(width)
	}
	fence := int(value[0])
	if fence > indexkey.Bytes || len(value) != 1+fence+b.count*b.stride+trailerBytes {
		return errLayout
	}
	b.span = span{parseFence(value[1 : 1+fence]), parseFence(key[runBytes:])}
	b.rows = value[1+fence:]
	return nil
}

// read sets e to a row.
func (b *block) read(i int, e *indexkey.Entry) {
	row := b.rows[i*b.stride:]
	column := func(c int) uint64 { return binary.LittleEndian.Uint64(row[b.offsets[c]:]) & b.masks[c] }
	e.IndexKey = b.base.IndexKey ^ column(0)
	e.At = b.base.At.Xor(indexkey.SortOf(column(1), column(2), column(3)))
	e.Attribute = b.base.Attribute ^ column(4)
}

// search returns the first row whose key is not less, or the number of rows.
func (b *block) search(key indexkey.Key) int {
	low, high := 0, b.count
	var e indexkey.Entry
	for low < high {
		middle := (low + high) / 2
		indexKey := b.base.IndexKey ^ binary.LittleEndian.Uint64(b.rows[middle*b.stride:])&b.masks[0]
		less := indexKey < key.IndexKey
		if indexKey == key.IndexKey {
			b.read(middle, &e)
			less = e.Less(key)
		}
		if less {
			low = middle + 1
		} else {
			high = middle
		}
	}
	return low
}

// entries returns the rows from one on.
func (b *block) entries(first int) []indexkey.Entry {
	entries := make([]indexkey.Entry, b.count-first)
	for i := range entries {
		b.read(first+i, &entries[i])
	}
	return entries
}

// layout has the width of each column in bytes.
type layout [columns]int

// layoutOf returns the narrowest layout for the bits in which rows differ from their base.
func layoutOf(differing *indexkey.Entry) (l layout) {
	seconds, nanos, seq := differing.At.Fields()
	for c, column := range [columns]uint64{differing.IndexKey, seconds, nanos, seq, differing.Attribute} {
		l[c] = (bits.Len64(column) + 7) / 8
	}
	return l
}

func (l layout) stride() int { return l[0] + l[1] + l[2] + l[3] + l[4] }

// addDifference sets the bits in which a row differs from the base, and reports whether any was new.
func addDifference(differing, base, row *indexkey.Entry) bool {
	before := *differing
	differing.IndexKey |= base.IndexKey ^ row.IndexKey
	differing.At = differing.At.Or(base.At.Xor(row.At))
	differing.Attribute |= base.Attribute ^ row.Attribute
	return *differing != before
}

// encode returns the key and the value of a block with at most maxRows rows.
func encode(run uint32, s span, rows []indexkey.Entry) (key, value []byte) {
	var base indexkey.Entry
	if len(rows) > 0 {
		base = rows[0]
	}
	var differing indexkey.Entry
	for i := range rows {
		addDifference(&differing, &base, &rows[i])
	}
	widths := layoutOf(&differing)
	var offsets [columns + 1]int
	for c, width := range widths {
		offsets[c+1] = offsets[c] + width
	}
	stride := offsets[columns]

	value = make([]byte, 1, 1+indexkey.Bytes+len(rows)*stride+trailerBytes)
	value = appendFence(value, s.from)
	value[0] = byte(len(value) - 1)
	for i := range rows {
		e, row := &rows[i], value[len(value):cap(value)]
		seconds, nanos, seq := base.At.Xor(e.At).Fields()
		binary.LittleEndian.PutUint64(row, base.IndexKey^e.IndexKey)
		binary.LittleEndian.PutUint64(row[offsets[1]:], seconds)
		binary.LittleEndian.PutUint64(row[offsets[2]:], nanos)
		binary.LittleEndian.PutUint64(row[offsets[3]:], seq)
		binary.LittleEndian.PutUint64(row[offsets[4]:], base.Attribute^e.Attribute)
		value = value[:len(value)+stride]
	}
	value = binary.BigEndian.AppendUint64(base.AppendTo(value), base.Attribute)
	for _, width := range widths {
		value = append(value, byte(width))
	}
	value = append(value, byte(len(rows)))
	key = blockKey(run, s.until)
	return key, binary.BigEndian.AppendUint32(value, checksum(key, value))
}

// nextBlock returns how many of the rows, which fill a span, go into its first block, and where that
// block ends.
func nextBlock(s span, rows []indexkey.Entry) (count int, until indexkey.Key) {
	room := blockBytes - runBytes - 1 - fenceBytes(s.from) - trailerBytes
	var differing indexkey.Entry
	stride := 0
	for ; count < min(len(rows), maxRows); count++ {
		wider := stride
		if addDifference(&differing, &rows[0], &rows[count]) {
			wider = layoutOf(&differing).stride()
		}
		if (count+1)*wider > room {
			break
		}
		stride = wider
	}
	for ; ; count-- { // the upper fence needs room too
		until = s.until
		if count < len(rows) {
			until = between(rows[count-1].Key, rows[count].Key)
		}
		if count*stride+fenceBytes(until) <= room {
			return count, until
		}
	}
}

// between returns the shortest fence that is greater than a, and not greater than b.
func between(a, b indexkey.Key) indexkey.Key {
	var first, second [indexkey.Bytes]byte
	a.AppendTo(first[:0])
	b.AppendTo(second[:0])
	shared := 0
	for first[shared] == second[shared] {
		shared++
	}
	return parseFence(second[:shared+1])
}

func blockKey(run uint32, until indexkey.Key) []byte {
	return appendFence(binary.BigEndian.AppendUint32(make([]byte, 0, runBytes+indexkey.Bytes), run), until)
}

func fenceBytes(fence indexkey.Key) int {
	var whole [indexkey.Bytes]byte
	return len(bytes.TrimRight(fence.AppendTo(whole[:0]), "\x00"))
}

func appendFence(b []byte, fence indexkey.Key) []byte {
	return fence.AppendTo(b)[:len(b)+fenceBytes(fence)]
}

func parseFence(fence []byte) indexkey.Key {
	var whole [indexkey.Bytes]byte
	copy(whole[:], fence)
	return indexkey.Parse(whole[:])
}
