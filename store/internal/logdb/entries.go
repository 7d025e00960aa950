package logdb

import (
	"encoding/binary"
	"fmt"
	"slices"
	"time"

	"mirnode/protocol"
	"mirnode/store/internal/dbfile"
	"mirnode/store/internal/envelope"
	"mirnode/store/kv"
)

// TileKey returns the key of a tile. The tiles of the lowest level, which are most of them, come
// last.
func TileKey(level int, index uint64) []byte {
	return binary.BigEndian.AppendUint64([]byte{0xff - byte(level)}, index)
}

// EntryBytes is the length of most entries' values: the time in Unix milliseconds (8 bytes), the kind
// as in envelopes (1), and the record hash (32). A kind that has no number is 0, and its name follows.
const EntryBytes = 8 + 1 + 32

// EncodeEntry returns the value of an entry.
func EncodeEntry(e protocol.Entry) []byte {
	kind := slices.Index(envelope.Kinds, e.Kind) + 1
	b := make([]byte, 0, EntryBytes)
	b = binary.BigEndian.AppendUint64(b, uint64(e.IngestedAt.UnixMilli()))
	b = append(append(b, byte(kind)), e.Record[:]...)
	if kind == 0 {
		b = append(b, e.Kind...)
	}
	return b
}

// DecodeEntry reads the value of an entry. It does not check the entry against the tree.
func DecodeEntry(b []byte) (e protocol.Entry, ok bool) {
	if len(b) < EntryBytes || int(b[8]) > len(envelope.Kinds) || (b[8] == 0) != (len(b) > EntryBytes) {
		return e, false
	}
	e.IngestedAt, e.Record = time.UnixMilli(int64(binary.BigEndian.Uint64(b))).UTC(), [32]byte(b[9:EntryBytes])
	if b[8] == 0 {
		e.Kind = protocol.Kind(b[EntryBytes:])
	} else {
		e.Kind = envelope.Kinds[b[8]-1]
	}
	return e, true
}

// ReadEntries passes the entries from start to end, exclusive, to visit.
func ReadEntries(bucket kv.Bucket, start, end uint64, visit func(protocol.Entry) error) error {
	return EachEntry(bucket, start, end, func(index uint64, value []byte) error {
		entry, ok := DecodeEntry(value)
		if !ok {
			return fmt.Errorf("entry %d is damaged", index)
		}
		return visit(entry)
	})
}

// EachEntry is ReadEntries for entries as they are in the file.
func EachEntry(bucket kv.Bucket, start, end uint64, visit func(index uint64, value []byte) error) error {
	cursor, next := bucket.Cursor(), start
	for k, v := cursor.Seek(dbfile.Number(start)); next < end; k, v = cursor.Next() {
		if len(k) != 8 || binary.BigEndian.Uint64(k) != next {
			return fmt.Errorf("entry %d is missing", next)
		}
		if err := visit(next, v); err != nil {
			return err
		}
		if next++; next == end {
			break // the next page may be damaged
		}
	}
	return nil
}
