package audit

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"slices"
	"time"

	"mirnode/store/kv"
	"mirnode/translog"
)

// format is the version of audit.db. A file of version 1 has no packs, and becomes one of this version
// when it gets its first.
const format = "2"

var formats = []string{format, "1"}

var (
	rowsBucket  = []byte("rows")  // sequence → stored, or packKey → pack; the bucket's sequence is the size of the tree
	termsBucket = []byte("terms") // termKey → nothing
	tilesBucket = []byte("tiles") // level, index → hashes
	rootsBucket = []byte("roots") // size of the tree → root, in JSON
)

func number(n uint64) []byte { return binary.BigEndian.AppendUint64(make([]byte, 0, 8), n) }

// term is what rows are found by: a hash of an owner's ID, or of a subject. Zero is none.
type term [16]byte

func termOf(text string) term {
	if text == "" {
		return term{}
	}
	sum := sha256.Sum256([]byte(text))
	return term(sum[:])
}

// segmentRows is how many rows share a segment of the index. Terms are random, and each would change a
// page of its own in one large index. A segment is written once, in order, when it is full. Until then
// queries read its rows.
const segmentRows = 1 << 13

// termKey is a segment's number (4 bytes), a term, and a place in the segment (2). That is the first
// place of a pack that has the term, or the row's own place if version 1 has indexed the segment.
type termKey [4 + len(term{}) + 2]byte

func keyOf(t term, sequence uint64) (k termKey) {
	binary.BigEndian.PutUint32(k[:], uint32(sequence/segmentRows))
	copy(k[4:], t[:])
	binary.BigEndian.PutUint16(k[len(k)-2:], uint16(sequence%segmentRows))
	return k
}

func appendTermKeys(keys []termKey, terms [2]term, sequence uint64) []termKey {
	for _, t := range terms {
		if t != (term{}) {
			keys = append(keys, keyOf(t, sequence))
		}
	}
	return keys
}

// indexed returns how many of so many rows are in full segments.
func indexed(rows uint64) uint64 { return rows - rows%segmentRows }

// closeSegments indexes and packs the rows of full segments.
func (tx rowTx) closeSegments(from, to uint64) error {
	if from == to {
		return nil
	}
	rows, err := tx.readRows(from, to)
	if err != nil {
		return err
	}
	var keys []termKey
	for _, row := range rows {
		keys = appendTermKeys(keys, row.terms(), packOf(row.sequence))
	}
	slices.SortFunc(keys, func(a, b termKey) int { return bytes.Compare(a[:], b[:]) })
	index := tx.Bucket(termsBucket)
	kv.Ascending(index)
	for _, key := range slices.Compact(keys) {
		if err := index.Put(key[:], nil); err != nil {
			return err
		}
	}
	if err := tx.packRows(rows); err != nil {
		return err
	}
	return tx.Bucket([]byte("meta")).Put([]byte("format"), []byte(format))
}

// appendPacks appends the packs that have rows with a term, from a sequence to the end of its segment.
func appendPacks(found []uint64, index kv.Cursor, t term, from uint64) []uint64 {
	first := keyOf(t, packOf(from))
	prefix := first[:len(first)-2]
	for k, _ := index.Seek(first[:]); bytes.HasPrefix(k, prefix); k, _ = index.Next() {
		found = append(found, packOf(indexed(from)+uint64(binary.BigEndian.Uint16(k[len(prefix):]))))
	}
	return found
}

// stored is a row in the file: its time in Unix milliseconds (8 bytes), its two terms, its salt, its JSON.
type stored []byte

const (
	saltOffset = 8 + 2*len(term{})
	saltBytes  = 16
)

func appendHeader(b []byte, at time.Time, terms [2]term, salt []byte) []byte {
	b = binary.BigEndian.AppendUint64(b, uint64(at.UnixMilli()))
	return append(append(append(b, terms[0][:]...), terms[1][:]...), salt...)
}

func (s stored) time() time.Time { return time.UnixMilli(int64(binary.BigEndian.Uint64(s))) }
func (s stored) terms() [2]term  { return [2]term{term(s[8:]), term(s[8+len(term{}):])} }
func (s stored) leaf() []byte    { return s[saltOffset:] }
func (s stored) salt() []byte    { return s.leaf()[:saltBytes] }
func (s stored) row() []byte     { return s.leaf()[saltBytes:] }

func tileKey(t translog.Tile) []byte { return append([]byte{byte(t.Level)}, number(t.Index)...) }

// tiles reads the tree in a transaction.
type tiles struct{ kv.Tx }

// ReadTile implements translog.TileReader.
func (t tiles) ReadTile(_ context.Context, tile translog.Tile) ([]byte, error) {
	hashes := t.Bucket(tilesBucket).Get(tileKey(tile))
	if len(hashes) < tile.Width*translog.HashSize {
		return nil, fmt.Errorf("%s of the access log is missing", tile.Path())
	}
	return bytes.Clone(hashes[:tile.Width*translog.HashSize]), nil
}
