package logtree

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"slices"

	"mirnode/protocol"
	"mirnode/store/internal/dbfile"
	"mirnode/store/internal/logdb"
	"mirnode/store/kv"
	"mirnode/translog"
)

// searchWidth is how many entries one search of all records derives, which takes about 5 MB.
const searchWidth = translog.TileWidth * translog.TileWidth

// ErrLost means that an entry is damaged, and that nothing else in the file says what it was.
var ErrLost = errors.New("a running node fetches such entries from its peers; if no peer has them, " + logdb.PutBack)

var errMismatch = errors.New("an entry does not have the hash in its tile")

// Span names the entries under one tile of the lowest level.
type Span struct {
	Log   uint32
	Start uint64 // a multiple of translog.TileWidth
}

// Lost returns the spans in which reads have met ErrLost.
func (r *Rebuilt) Lost() []Span {
	r.lostMu.Lock()
	defer r.lostMu.Unlock()
	return slices.Collect(maps.Keys(r.lost))
}

func (r *Rebuilt) isLost(span Span) bool {
	r.lostMu.Lock()
	defer r.lostMu.Unlock()
	return r.lost[span]
}

// SetLost adds a span to those that Lost returns, or removes it.
func (r *Rebuilt) SetLost(span Span, lost bool) {
	r.lostMu.Lock()
	defer r.lostMu.Unlock()
	if lost {
		r.lost[span] = true
	} else {
		delete(r.lost, span)
	}
}

// Entries returns the entries from start to end, exclusive. Its error wraps ErrLost if a peer could help.
func (t *Tree) Entries(start, end uint64) ([]protocol.Entry, error) {
	entries := make([]protocol.Entry, 0, end-start)
	var leaves []byte
	err := kv.Guard(t.path, func() error {
		return logdb.EachEntry(t.entries, start, end, func(index uint64, value []byte) error {
			if leaves == nil || index%translog.TileWidth == 0 {
				leaves = t.uncheckedLeaves(index)
			}
			entry, ok := logdb.DecodeEntry(value)
			if !ok || leaves == nil || Leaf(entry) != hashAt(leaves, index) {
				return errMismatch
			}
			entries = append(entries, entry)
			return nil
		})
	})
	if err == nil {
		return entries, nil
	}
	for next := start + uint64(len(entries)); next < end; {
		first := next - next%translog.TileWidth
		values, err := t.mendSpan(first, nil)
		if err != nil {
			return nil, err
		}
		for ; next < min(end, first+translog.TileWidth); next++ {
			entry, ok := logdb.DecodeEntry(values[next-first])
			if !ok {
				return nil, fmt.Errorf("entry %d of the log %s is damaged; %w", next, t.log.Name, ErrLost)
			}
			entries = append(entries, entry)
		}
	}
	return entries, nil
}

// Offer corrects the damaged entries of the span that begins at start with those of a peer, and reports
// whether none is lost any more. It ignores entries that the tree does not have.
func (t *Tree) Offer(start uint64, entries []protocol.Entry) (whole bool, _ error) {
	values, err := t.mendSpan(start, entries)
	return err == nil && !slices.ContainsFunc(values, isNil), err
}

func isNil(value []byte) bool { return value == nil }

// uncheckedLeaves returns the tile with the leaf of this index, or nil if it cannot be read.
func (t *Tree) uncheckedLeaves(index uint64) []byte {
	if index/translog.TileWidth == t.log.Size/translog.TileWidth {
		return t.log.Edge.Tile(0)
	}
	if hashes := t.UncheckedTile(0, index/translog.TileWidth); len(hashes) == translog.TileWidth*translog.HashSize {
		return hashes
	}
	return nil
}

// mendSpan returns the right values of the span that begins at start, with nil for each lost entry.
func (t *Tree) mendSpan(start uint64, offered []protocol.Entry) (_ [][]byte, err error) {
	end := min(start+translog.TileWidth, t.log.Size)
	leaves := t.log.Edge.Tile(0)
	if end-start == translog.TileWidth {
		if leaves, err = t.Tile(0, start/translog.TileWidth); err != nil {
			return nil, err
		}
	}
	span := Span{t.log.Number, start}
	searched := t.rebuilt.isLost(span) // so requests cannot make the node search again and again
	values, inOrder := storedEntries(t.entries, start, end)
	for i, stored := range values {
		index := start + uint64(i)
		fits := func(value []byte) bool {
			entry, ok := logdb.DecodeEntry(value)
			return ok && Leaf(entry) == hashAt(leaves, index)
		}
		if fits(stored) {
			continue
		}
		value := logdb.SpareEntry(t.tx, t.log.Number, index)
		if !fits(value) && i < len(offered) {
			value = logdb.EncodeEntry(offered[i])
		}
		if !fits(value) && !searched {
			value = bytes.Clone(stored)
			if !kv.MendByte(value, func(int) bool { return fits(value) }) {
				value = t.entryOfRecord(index)
			}
		}
		values[i] = nil
		if fits(value) {
			values[i] = value
			t.mended = append(t.mended, mendedEntry(index, value, !inOrder || len(stored) != len(value)))
		}
	}
	if slices.ContainsFunc(values, isNil) {
		t.rebuilt.SetLost(span, true)
	}
	return values, nil
}

func mendedEntry(index uint64, value []byte, aside bool) Mended {
	return Mended{Bucket: logdb.EntriesBucket, Key: dbfile.Number(index), Value: value, Aside: aside}
}

// entryOfRecord returns the value of the entry that a record's log position describes, or nil.
func (t *Tree) entryOfRecord(index uint64) []byte {
	r := t.rebuilt
	r.mu.Lock()
	defer r.mu.Unlock()
	from := Span{t.log.Number, index - index%searchWidth}
	if r.derivedFrom != from || index-from.Start >= uint64(len(r.derived)) {
		r.derived = logdb.EntriesOfRecords(t.tx, from.Log, from.Start, min(from.Start+searchWidth, t.log.Size))
		r.derivedFrom = from
	}
	return r.derived[index-from.Start]
}

// storedEntries returns copies of the values from start to end, with nil for each that cannot be read.
// If they are not all there in order, their page is damaged. The bucket may be nil.
func storedEntries(bucket kv.Bucket, start, end uint64) (values [][]byte, inOrder bool) {
	values = make([][]byte, end-start)
	if bucket == nil {
		return values, false
	}
	read := func(from, to uint64) error {
		return kv.Guard(logdb.Name, func() error {
			return logdb.EachEntry(bucket, from, to, func(index uint64, value []byte) error {
				if len(value) > protocol.MaxEntryBytes {
					return errMismatch
				}
				values[index-start] = bytes.Clone(value)
				return nil
			})
		})
	}
	if read(start, end) == nil {
		return values, true
	}
	for index := start; index < end; index++ {
		_ = read(index, index+1) // after an error the value stays nil
	}
	return values, false
}
