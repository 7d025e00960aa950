package translog

import (
	"context"
	"errors"
	"fmt"

	"golang.org/x/mod/sumdb/tlog"
)

// ErrProof is wrapped by errors for an invalid proof.
var ErrProof = errors.New("the proof does not hold")

// Root returns the root of the tree of that size. It does not verify the partial tiles that it
// reads.
func Root(ctx context.Context, r TileReader, size uint64) (Hash, error) {
	partialTiles, err := ReadPartialTiles(ctx, r, size)
	if err != nil {
		return Hash{}, err
	}
	f := partialTiles.Frontier()
	return f.Root(), nil
}

// InclusionProof returns the proof (RFC 6962 section 2.1.1) that the leaf with that index is in the
// tree of that size, of which r reads the tiles. It does not verify the tiles: a wrong tile gives a
// wrong proof.
func InclusionProof(ctx context.Context, r TileReader, index, size uint64) ([]Hash, error) {
	if size > MaxSize || index >= size {
		return nil, fmt.Errorf("a tree of %d entries has no entry %d", size, index)
	}
	proof, err := tlog.ProveRecord(int64(size), int64(index), &tileHashes{ctx: ctx, tiles: r, size: size})
	return fromTlog(proof), err
}

// ConsistencyProof returns the proof (RFC 6962 section 2.1.2) that the tree of from entries is a
// prefix of that of to entries, of which r reads the tiles. It is empty if from is 0 or to. It does
// not verify the tiles.
func ConsistencyProof(ctx context.Context, r TileReader, from, to uint64) ([]Hash, error) {
	if to > MaxSize || from > to {
		return nil, fmt.Errorf("a tree of %d entries is not a prefix of one of %d", from, to)
	}
	if from == 0 || from == to {
		return nil, nil
	}
	proof, err := tlog.ProveTree(int64(to), int64(from), &tileHashes{ctx: ctx, tiles: r, size: to})
	return fromTlog(proof), err
}

// CheckInclusion checks the proof that the leaf with this hash is at index in the tree of that size
// and root. The error wraps ErrProof.
func CheckInclusion(leaf Hash, index, size uint64, root Hash, proof []Hash) error {
	if size > MaxSize || index >= size {
		return fmt.Errorf("%w: a tree of %d entries has no entry %d", ErrProof, size, index)
	}
	if err := tlog.CheckRecord(toTlog(proof), int64(size), tlog.Hash(root), int64(index), tlog.Hash(leaf)); err != nil {
		return fmt.Errorf("%w: the entry is not at %d of the tree of %d entries", ErrProof, index, size)
	}
	return nil
}

// CheckConsistency checks the proof that the tree of m entries with rootM is a prefix of that of n
// entries with rootN. The proof is empty if m is 0, or if m equals n, where the roots must be
// equal. The error wraps ErrProof.
func CheckConsistency(m, n uint64, rootM, rootN Hash, proof []Hash) error {
	switch {
	case n > MaxSize || m > n:
		return fmt.Errorf("%w: a tree of %d entries is not a prefix of one of %d", ErrProof, m, n)
	case m == 0 && rootM != EmptyRoot() || n == 0 && rootN != EmptyRoot():
		return fmt.Errorf("%w: the root is not that of an empty tree", ErrProof)
	case m == 0:
		if len(proof) != 0 {
			return fmt.Errorf("%w: the proof from the empty tree must be empty", ErrProof)
		}
		return nil
	}
	if err := tlog.CheckTree(toTlog(proof), int64(n), tlog.Hash(rootN), int64(m), tlog.Hash(rootM)); err != nil {
		return fmt.Errorf("%w: the tree of %d entries is not a prefix of that of %d", ErrProof, m, n)
	}
	return nil
}

// AuthenticatedRoot returns the root of the first m entries to which checkpoint c commits. It
// verifies each tile against c, so the tiles need not be trusted. The error wraps ErrProof if they
// do not belong to c. A mirror that fetches a log in parts uses it to check each part. It reads at
// most 14 tiles.
func AuthenticatedRoot(ctx context.Context, tiles TileReader, c Checkpoint, m uint64) (Hash, error) {
	switch {
	case c.Size > MaxSize || m > c.Size:
		return Hash{}, fmt.Errorf("a tree of %d entries has no prefix of %d", c.Size, m)
	case m == 0:
		return EmptyRoot(), nil
	case m == c.Size:
		return c.Root, nil
	}
	source := &plainTiles{ctx: ctx, tiles: tiles}
	root, err := tlog.TreeHash(int64(m), tlog.TileHashReader(tlog.Tree{N: int64(c.Size), Hash: tlog.Hash(c.Root)},
		source))
	switch {
	case source.err != nil:
		return Hash{}, source.err
	case err != nil:
		return Hash{}, fmt.Errorf("%w: the tiles do not belong to the checkpoint of %d entries", ErrProof, c.Size)
	}
	return Hash(root), nil
}

// tileHashes reads hashes of the tree of that size from its tiles, each tile once. It serves one
// proof.
type tileHashes struct {
	ctx   context.Context
	tiles TileReader
	size  uint64
	read  map[Tile][]byte
}

// ReadHashes implements tlog.HashReader.
func (h *tileHashes) ReadHashes(indexes []int64) ([]tlog.Hash, error) {
	hashes := make([]tlog.Hash, len(indexes))
	for i, x := range indexes {
		at := tlog.TileForIndex(TileHeight, x)
		tile, ok := TileIn(at.L, uint64(at.N), h.size)
		if !ok || tile.Width < at.W {
			return nil, fmt.Errorf("the tree of %d entries has no hash %d", h.size, x)
		}
		data, ok := h.read[tile]
		if !ok {
			var err error
			if data, err = readTile(h.ctx, h.tiles, tile); err != nil {
				return nil, err
			}
			if h.read == nil {
				h.read = make(map[Tile][]byte, 2*tileLevels)
			}
			h.read[tile] = data
		}
		hashes[i] = hashInTile(data, x)
	}
	return hashes, nil
}

// plainTiles implements tlog.TileReader. It keeps the reader's error, to tell it from tlog's.
type plainTiles struct {
	ctx   context.Context
	tiles TileReader
	err   error
}

func (p *plainTiles) Height() int { return TileHeight }

func (p *plainTiles) ReadTiles(tiles []tlog.Tile) ([][]byte, error) {
	data := make([][]byte, len(tiles))
	for i, t := range tiles {
		if data[i], p.err = readTile(p.ctx, p.tiles, Tile{Level: t.L, Index: uint64(t.N), Width: t.W}); p.err != nil {
			return nil, p.err
		}
	}
	return data, nil
}

func (p *plainTiles) SaveTiles([]tlog.Tile, [][]byte) {}

func toTlog(hashes []Hash) []tlog.Hash {
	out := make([]tlog.Hash, len(hashes))
	for i, h := range hashes {
		out[i] = tlog.Hash(h)
	}
	return out
}

func fromTlog(hashes []tlog.Hash) []Hash {
	out := make([]Hash, len(hashes))
	for i, h := range hashes {
		out[i] = Hash(h)
	}
	return out
}
