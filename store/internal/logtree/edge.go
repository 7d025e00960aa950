package logtree

import (
	"bytes"
	"context"
	"errors"
	"fmt"

	"mirnode/store/internal/logdb"
	"mirnode/store/kv"
	"mirnode/translog"
)

// rightEdge reads the partial tiles of a tree at the start. What is read of the tree later is
// checked against them.
type rightEdge struct {
	tx     kv.Tx
	log    uint32
	file   tilesIn
	path   string // of the file
	root   []byte // the signed root of the tree; nil if no checkpoint has this size
	mended []Mended
	torn   bool // a page of the last entries is damaged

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
	values, inOrder := storedEntries(e.file.entries, size-size%translog.TileWidth, size)
	if !inOrder && e.root == nil {
		return translog.PartialTiles{}, errors.New("its last entries are damaged")
	}
	e.torn = !inOrder
	e.use(values)
	partialTiles, err := translog.ReadPartialTiles(context.Background(), e, size)
	if err == nil && e.fits(&partialTiles) {
		return partialTiles, nil
	}
	var rebuilt translog.PartialTiles
	failed := kv.Guard(e.path, func() (err error) {
		rebuilt, err = translog.ReadPartialTiles(context.Background(), entryTiles{e.file.entries}, size)
		return err
	})
	if failed == nil && (e.root == nil || e.fits(&rebuilt)) {
		e.remember(&partialTiles, &rebuilt)
		return rebuilt, nil
	}
	if err == nil && e.root != nil && (e.deriveEntries() || inOrder && e.mendEntry()) {
		return translog.ReadPartialTiles(context.Background(), e, size)
	}
	return partialTiles, fmt.Errorf("its tree of %d entries does not match its checkpoint", size)
}

// use takes these values as the entries of the last tile.
func (e *rightEdge) use(values [][]byte) {
	e.values = values
	e.leaves = nil
	for _, value := range values {
		var leaf translog.Hash
		if entry, ok := logdb.DecodeEntry(value); ok {
			leaf = Leaf(entry)
		}
		e.leaves = append(e.leaves, leaf[:]...)
	}
}

// deriveEntries replaces the last entries by what their spare copies and their records say, if the tree
// then has the signed root.
func (e *rightEdge) deriveEntries() bool {
	stored := e.values
	first := e.file.size - uint64(len(stored))
	derived := logdb.EntriesOfRecords(e.tx, e.log, first, e.file.size)
	var mended []Mended
	for i := range derived {
		index := first + uint64(i)
		if spare := logdb.SpareEntry(e.tx, e.log, index); spare != nil {
			derived[i] = spare
		}
		if derived[i] == nil {
			derived[i] = stored[i]
		}
		if !bytes.Equal(derived[i], stored[i]) {
			mended = append(mended, mendedEntry(index, derived[i], e.torn || len(derived[i]) != len(stored[i])))
		}
	}
	e.use(derived)
	if edge, err := translog.ReadPartialTiles(context.Background(), e, e.file.size); err != nil || !e.fits(&edge) {
		e.use(stored)
		return false
	}
	e.mended = append(e.mended, mended...)
	return true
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
			e.mended = append(e.mended, Mended{Bucket: logdb.TilesBucket, Key: key, Value: hashes})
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
		e.mended = append(e.mended, mendedEntry(first+uint64(i), bytes.Clone(value), false))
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
