package logtree

import (
	"bytes"
	"context"
	"fmt"

	"mirnode/store/internal/dbfile"
	"mirnode/store/internal/logdb"
	"mirnode/store/kv"
	"mirnode/translog"
)

// ReadEdge returns the right edge of a tree of this size, from the log's buckets of entries and tiles,
// and the damaged values that it corrected. root is the signed root, or nil if no checkpoint has this
// size. It fails if the file cannot be made to match the root. path names the file in errors.
func ReadEdge(
	path string, entries, tiles kv.Bucket, size uint64, root []byte,
) (translog.PartialTiles, []Mended, error) {
	e := rightEdge{file: tilesIn{entries, tiles, size}, path: path, root: root}
	edge, err := e.read()
	return edge, e.mended, err
}

// rightEdge reads the partial tiles of a tree at the start. What is read of the tree later is
// checked against them.
type rightEdge struct {
	file   tilesIn
	path   string // of the file
	root   []byte // the signed root of the tree; nil if no checkpoint has this size
	mended []Mended

	values [][]byte // entries of the last tile of the lowest level, as they are in the file
	leaves []byte   // and their hashes
}

// ReadTile reads a tile from the file. The leaves of the last one are in memory.
func (e *rightEdge) ReadTile(ctx context.Context, tile translog.Tile) (hashes []byte, err error) {
	if tile.Level == 0 && tile.Index == e.file.size/translog.TileWidth {
		return e.leaves[:tile.Width*translog.HashSize], nil
	}
	err = kv.Guard(e.path, func() error {
		hashes, err = e.file.ReadTile(ctx, tile)
		return err
	})
	return hashes, err
}

// read returns the partial tiles that belong to the signed root. Damaged ones are computed from the
// entries. A damaged entry among the last ones is found by the root itself.
func (e *rightEdge) read() (translog.PartialTiles, error) {
	size := e.file.size
	err := logdb.EachEntry(e.file.entries, size-size%translog.TileWidth, size, func(_ uint64, value []byte) error {
		var leaf translog.Hash
		if entry, ok := logdb.DecodeEntry(value); ok {
			leaf = Leaf(entry)
		}
		e.values, e.leaves = append(e.values, bytes.Clone(value)), append(e.leaves, leaf[:]...)
		return nil
	})
	if err != nil {
		return translog.PartialTiles{}, err
	}
	partialTiles, err := translog.ReadPartialTiles(context.Background(), e, size)
	if err == nil && e.fits(&partialTiles) {
		return partialTiles, nil
	}
	rebuilt, failed := translog.ReadPartialTiles(context.Background(), entryTiles{e.file.entries}, size)
	if failed == nil && (e.root == nil || e.fits(&rebuilt)) {
		e.remember(&partialTiles, &rebuilt)
		return rebuilt, nil
	}
	if err == nil && e.root != nil && e.mendEntry() {
		return translog.ReadPartialTiles(context.Background(), e, size)
	}
	return partialTiles, fmt.Errorf("its tree of %d entries does not match its checkpoint", size)
}

// fits reports whether these are the tree's partial tiles. Without a signed root they must agree
// with the full tiles below them.
func (e *rightEdge) fits(partialTiles *translog.PartialTiles) bool {
	if e.root != nil {
		frontier := partialTiles.Frontier()
		root := frontier.Root()
		return bytes.Equal(root[:], e.root)
	}
	for level := 1; e.file.size>>(level*translog.TileHeight) > 0; level++ {
		hashes := partialTiles.Tile(level)
		first := e.file.size >> ((level + 1) * translog.TileHeight) * translog.TileWidth
		for i := range uint64(len(hashes) / translog.HashSize) {
			below, err := e.ReadTile(context.Background(), fullTile(level-1, first+i))
			if err != nil || translog.TileRoot(below) != hashAt(hashes, i) {
				return false
			}
		}
	}
	return true
}

// remember notes which partial tiles are different in the file, which has none of the lowest level.
func (e *rightEdge) remember(was, is *translog.PartialTiles) {
	for level := 1; e.file.size>>(level*translog.TileHeight) > 0; level++ {
		if hashes := is.Tile(level); !bytes.Equal(hashes, was.Tile(level)) {
			key := logdb.TileKey(level, e.file.size>>((level+1)*translog.TileHeight))
			e.mended = append(e.mended, Mended{logdb.TilesBucket, key, hashes})
		}
	}
}

// mendEntry finds the byte that was changed in one of the last entries: with the right one the tree
// has the signed root again.
func (e *rightEdge) mendEntry() bool {
	size, first := e.file.size, e.file.size-e.file.size%translog.TileWidth
	proofs := make([][]translog.Hash, len(e.values))
	var all []byte
	var of []int // the entry of each byte
	var starts []int
	for i, value := range e.values {
		var err error
		if proofs[i], err = translog.InclusionProof(context.Background(), e, first+uint64(i), size); err != nil {
			return false
		}
		starts = append(starts, len(all))
		all = append(all, value...)
		for range value {
			of = append(of, i)
		}
	}
	return kv.MendByte(all, func(at int) bool {
		i := of[at]
		value := all[starts[i] : starts[i]+len(e.values[i])]
		entry, ok := logdb.DecodeEntry(value)
		if !ok {
			return false
		}
		leaf := Leaf(entry)
		if translog.CheckInclusion(leaf, first+uint64(i), size, translog.Hash(e.root), proofs[i]) != nil {
			return false
		}
		copy(e.leaves[i*translog.HashSize:], leaf[:])
		e.mended = append(e.mended, Mended{logdb.EntriesBucket, dbfile.Number(first + uint64(i)), bytes.Clone(value)})
		return true
	})
}

// tilesIn reads the tiles of a log of that size within a transaction, as they are in the file.
type tilesIn struct {
	entries, tiles kv.Bucket
	size           uint64
}

func (t tilesIn) ReadTile(ctx context.Context, tile translog.Tile) ([]byte, error) {
	if tile.Level == 0 && (tile.Index+1)*translog.TileWidth > t.size {
		return entryTiles{t.entries}.ReadTile(ctx, tile)
	}
	hashes := t.tiles.Get(logdb.TileKey(tile.Level, tile.Index))
	if len(hashes) < tile.Width*translog.HashSize {
		return nil, fmt.Errorf("%s is missing", tile.Path())
	}
	return bytes.Clone(hashes[:tile.Width*translog.HashSize]), nil
}
