package logtree

import (
	"bytes"
	"context"
	"fmt"
	"log/slog"
	"sync"

	"mirnode/protocol"
	"mirnode/store/internal/logdb"
	"mirnode/store/kv"
	"mirnode/translog"
)

// Tree reads a log's entries and tiles within a transaction, and returns only what belongs to the
// Tree that the log signed. It checks everything against the right edge of the tree, which is in
// memory and has the signed root. It computes damaged tiles from the entries, and finds a damaged
// byte of an entry by its hash in the tiles.
type Tree struct {
	path           string    // of the file
	entries, tiles kv.Bucket // of the log; nil if they cannot be read
	tx             kv.Tx
	mended         []Mended

	log     Log
	rebuilt *Rebuilt
}

// Log is what a Tree trusts of a log.
type Log struct {
	Number uint32 // in this store
	Name   string
	Size   uint64
	Edge   *translog.PartialTiles // the right edge: see Load
}

func (l *Log) key() []byte { return logdb.LogKey(l.Number) }

// New returns the tree of a log. path names log.db in errors.
func New(path string, log Log, rebuilt *Rebuilt) *Tree {
	return &Tree{path: path, log: log, rebuilt: rebuilt}
}

// Use sets the transaction of log.db that the tree is read in. It must be called before any read.
func (t *Tree) Use(tx kv.Tx) {
	t.tx = tx
	t.entries = t.log.bucket(tx, logdb.EntriesBucket)
	t.tiles = t.log.bucket(tx, logdb.TilesBucket)
}

// bucket returns the log's bucket within the one of this name, or nil if it cannot be read.
func (l *Log) bucket(tx kv.Tx, name []byte) (bucket kv.Bucket) {
	_ = kv.Guard(logdb.Name, func() error {
		bucket = tx.Bucket(name).Bucket(l.key())
		return nil
	})
	return bucket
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
	logger *slog.Logger

	// derived has the entries that the last search of the records has made. It is guarded by mu.
	derived     [][]byte
	derivedFrom Span

	lostMu sync.Mutex
	lost   map[Span]bool
}

// NewRebuilt returns the memory for the trees of one store. It is safe for concurrent use.
func NewRebuilt(logger *slog.Logger) *Rebuilt {
	return &Rebuilt{tiles: make(map[string][]byte), lost: make(map[Span]bool), logger: logger}
}

// Mended is the right value of a key that is damaged in the file. Bucket is the one that holds the log's.
type Mended struct {
	Bucket, Key, Value []byte
	// Aside means that an entry's page must not be written to: see logdb.PutSpareEntry.
	Aside bool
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
		t.mended = append(t.mended, Mended{Bucket: logdb.TilesBucket, Key: logdb.TileKey(level, index), Value: hashes})
	} else { // its page is damaged, and must not be written to
		t.rebuilt.logger.Error("a page with tiles of a log is damaged, so the tiles are computed from the log's "+
			"entries; check the disk, and run `mir store compact`", "log", t.log.Name, "level", level, "index", index)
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
