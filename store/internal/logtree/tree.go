package logtree

import (
	"bytes"
	"context"
	"encoding/binary"
	"fmt"
	"log/slog"
	"sync"
	"time"

	"mirnode/protocol"
	"mirnode/store/internal/dbfile"
	"mirnode/store/internal/envelope"
	"mirnode/store/internal/logdb"
	"mirnode/store/kv"
	"mirnode/translog"
)

// Tree reads a log's entries and tiles within a transaction, and returns only what belongs to the
// Tree that the log signed. It checks everything against the right edge of the tree, which is in
// memory and has the signed root. It computes damaged tiles from the entries, and finds a damaged
// byte of an entry by its hash in the tiles.
type Tree struct {
	path                     string    // of the file
	entries, tiles           kv.Bucket // of the log
	records, positionsBucket kv.Bucket
	mended                   []Mended

	log     Log
	rebuilt *Rebuilt
}

// Log is what a Tree trusts of a log.
type Log struct {
	Number uint32 // in this store
	Name   string
	Size   uint64
	Edge   *translog.PartialTiles // the right edge: see ReadEdge
}

func (l *Log) key() []byte { return logdb.LogKey(l.Number) }

// New returns the tree of a log. path names log.db in errors.
func New(path string, log Log, rebuilt *Rebuilt) *Tree {
	return &Tree{path: path, log: log, rebuilt: rebuilt}
}

// Use sets the transaction of log.db that the tree is read in. It must be called before any read.
func (t *Tree) Use(tx kv.Tx) {
	t.entries = tx.Bucket(logdb.EntriesBucket).Bucket(t.log.key())
	t.tiles = tx.Bucket(logdb.TilesBucket).Bucket(t.log.key())
	t.records, t.positionsBucket = tx.Bucket(logdb.RecordsBucket), tx.Bucket(logdb.PositionsBucket)
}

// Mended returns the damaged values that reading has found and corrected so far.
func (t *Tree) Mended() []Mended { return t.mended }

// maxRebuilt is how many rebuilt tiles are kept in memory, of 8 KiB each.
const maxRebuilt = 1_024

// Rebuilt are tiles that the file does not have, or not yet. Those of a damaged page stay
// here.
type Rebuilt struct {
	mu     sync.Mutex // held while a tile is computed, so that no other goroutine computes it too
	tiles  map[string][]byte
	lost   map[string]bool // entries that no record has
	logger *slog.Logger
}

// NewRebuilt returns the memory for the trees of one store. It is safe for concurrent use.
func NewRebuilt(logger *slog.Logger) *Rebuilt {
	return &Rebuilt{tiles: make(map[string][]byte), lost: make(map[string]bool), logger: logger}
}

// Mended is the right value of a key that is damaged in the file. Bucket is the one that holds the log's.
type Mended struct {
	Bucket, Key, Value []byte
}

// Tile returns the full tile of that level and index.
func (t *Tree) Tile(level int, index uint64) ([]byte, error) {
	above, ok := translog.TileIn(level+1, index/translog.TileWidth, t.log.Size)
	if !ok {
		return nil, fmt.Errorf("the tree of %d entries has no full tile %d of level %d", t.log.Size, index, level)
	}
	roots := t.log.Edge.Tile(above.Level)
	if above.Width == translog.TileWidth {
		var err error
		if roots, err = t.Tile(above.Level, above.Index); err != nil {
			return nil, err
		}
	}
	root := hashAt(roots, index)
	hashes := t.UncheckedTile(level, index)
	found := len(hashes) == translog.TileWidth*translog.HashSize
	if found && translog.TileRoot(hashes) == root {
		return hashes, nil
	}
	t.rebuilt.mu.Lock()
	defer t.rebuilt.mu.Unlock()
	name := string(append(t.log.key(), logdb.TileKey(level, index)...))
	if hashes = t.rebuilt.tiles[name]; hashes != nil {
		return hashes, nil
	}
	hashes, err := entryTiles{t.entries}.ReadTile(context.Background(), fullTile(level, index))
	if err != nil {
		return nil, err
	}
	if translog.TileRoot(hashes) != root {
		return nil, fmt.Errorf("tile %d of level %d is damaged, and so are entries under it", index, level)
	}
	if len(t.rebuilt.tiles) < maxRebuilt {
		t.rebuilt.tiles[name] = hashes
	}
	if found {
		t.mended = append(t.mended, Mended{logdb.TilesBucket, logdb.TileKey(level, index), hashes})
	} else { // its page is damaged, and must not be written to
		t.rebuilt.logger.Error("a page with tiles of a log is damaged, so the tiles are computed from the log's "+
			"entries; check the disk, and restore a backup", "log", t.log.Name, "level", level, "index", index)
	}
	return hashes, nil
}

// UncheckedTile returns a tile as it is in the file; nil if it cannot be read.
func (t *Tree) UncheckedTile(level int, index uint64) (hashes []byte) {
	_ = kv.Guard(t.path, func() error {
		hashes = bytes.Clone(t.tiles.Get(logdb.TileKey(level, index)))
		return nil
	})
	return hashes
}

func fullTile(level int, index uint64) translog.Tile {
	return translog.Tile{Level: level, Index: index, Width: translog.TileWidth}
}

// hashAt returns the hash of the node with this index from its tile.
func hashAt(tile []byte, index uint64) translog.Hash {
	return translog.Hash(tile[index%translog.TileWidth*translog.HashSize:])
}

// Entries returns the entries from start to end, exclusive.
func (t *Tree) Entries(start, end uint64) ([]protocol.Entry, error) {
	entries := make([]protocol.Entry, 0, end-start)
	var leaves []byte
	checked := false // against the tree, and not only read
	var buffer [protocol.MaxEntryBytes]byte
	err := logdb.EachEntry(t.entries, start, end, func(index uint64, value []byte) (err error) {
		if leaves == nil || index%translog.TileWidth == 0 {
			leaves, checked = t.leaves(index)
		}
		entry, ok := logdb.DecodeEntry(value)
		if ok && len(leaves) > 0 && translog.LeafHash(entry.AppendCanonical(buffer[:0])) == hashAt(leaves, index) {
			entries = append(entries, entry)
			return nil
		}
		if !checked {
			if leaves, err = t.Tile(0, index/translog.TileWidth); err != nil {
				return err
			}
			checked = true
		}
		if entry, ok = t.mendEntry(index, value, hashAt(leaves, index)); !ok {
			return fmt.Errorf("entry %d is damaged", index)
		}
		entries = append(entries, entry)
		return nil
	})
	return entries, err
}

// leaves returns the tile with the leaf of this index: from the right edge, which is checked, or as
// it is in the file.
func (t *Tree) leaves(index uint64) (hashes []byte, checked bool) {
	if index/translog.TileWidth == t.log.Size/translog.TileWidth {
		return t.log.Edge.Tile(0), true
	}
	if hashes = t.UncheckedTile(0, index/translog.TileWidth); len(hashes) != translog.TileWidth*translog.HashSize {
		return nil, false
	}
	return hashes, false
}

// mendEntry returns the entry that has this hash in the tree, if at most one byte of it was
// changed, or if its record is held.
func (t *Tree) mendEntry(index uint64, value []byte, leaf translog.Hash) (entry protocol.Entry, ok bool) {
	if entry, ok = logdb.DecodeEntry(value); ok && Leaf(entry) == leaf {
		return entry, true // its tile was damaged
	}
	value = bytes.Clone(value)
	ok = kv.MendByte(value, func(int) bool {
		entry, ok = logdb.DecodeEntry(value)
		return ok && Leaf(entry) == leaf
	})
	if !ok {
		if entry, ok = t.entryOfRecord(index, leaf); ok {
			value = logdb.EncodeEntry(entry)
		}
	}
	if ok {
		t.mended = append(t.mended, Mended{logdb.EntriesBucket, dbfile.Number(index), value})
	}
	return entry, ok
}

// entryOfRecord makes an entry again from the record with this log position. It searches all
// records, once for each entry.
func (t *Tree) entryOfRecord(index uint64, leaf translog.Hash) (entry protocol.Entry, ok bool) {
	t.rebuilt.mu.Lock()
	defer t.rebuilt.mu.Unlock()
	name := string(append(t.log.key(), dbfile.Number(index)...))
	if t.rebuilt.lost[name] {
		return entry, false
	}
	try := func(seq uint64, ingested int64) bool {
		if r, err := envelope.Decode(seq, t.records.Get(dbfile.Number(seq)), false); err == nil {
			entry = protocol.Entry{IngestedAt: time.UnixMilli(ingested).UTC(), Kind: r.Kind, Record: r.RecordHash}
			ok = Leaf(entry) == leaf
		}
		return ok
	}
	cursor := t.records.Cursor()
	for k, v := cursor.First(); k != nil; k, v = cursor.Next() {
		if len(k) != 8 || len(v) < envelope.FixedBytes {
			continue
		}
		p := envelope.PositionIn(v)
		if p.Log == t.log.Number && p.Index == index && try(binary.BigEndian.Uint64(k), p.Ingested) {
			return entry, true
		}
	}
	cursor = t.positionsBucket.Cursor()
	for k, v := cursor.First(); k != nil; k, v = cursor.Next() {
		p, valid := logdb.DecodePosition(k, v)
		here := valid && p.Log == t.log.Number
		if here && p.Index == index && try(binary.BigEndian.Uint64(k), p.Ingested) {
			return entry, true
		}
	}
	t.rebuilt.lost[name] = true
	return entry, false
}

// Leaf returns an entry's hash in the tree.
func Leaf(e protocol.Entry) translog.Hash {
	var buffer [protocol.MaxEntryBytes]byte
	return translog.LeafHash(e.AppendCanonical(buffer[:0]))
}

// entryTiles computes tiles from a log's entries alone.
type entryTiles struct{ entries kv.Bucket }

func (e entryTiles) ReadTile(ctx context.Context, tile translog.Tile) ([]byte, error) {
	hashes, from := make([]byte, 0, tile.Width*translog.HashSize), tile.Index*translog.TileWidth
	if tile.Level == 0 {
		err := logdb.ReadEntries(e.entries, from, from+uint64(tile.Width), func(e protocol.Entry) error {
			leaf := Leaf(e)
			hashes = append(hashes, leaf[:]...)
			return nil
		})
		return hashes, err
	}
	for child := range uint64(tile.Width) {
		below, err := e.ReadTile(ctx, fullTile(tile.Level-1, from+child))
		if err != nil {
			return nil, err
		}
		root := translog.TileRoot(below)
		hashes = append(hashes, root[:]...)
	}
	return hashes, nil
}
