package translog

import (
	lru "github.com/hashicorp/golang-lru/v2"
	"golang.org/x/mod/sumdb/tlog"
)

const (
	// runBytes is the size of the runs of a tile's hashes whose roots are remembered.
	runBytes = 16 * HashSize
	// rememberedRuns covers 256 tiles, in about 5 MB.
	rememberedRuns = 4096
)

// runRoots saves a proof nine tenths of its hashing, since proofs share their upper tiles. The hashes
// themselves are the key, so a damaged or forged tile cannot affect another. New fails only for a size below 1.
var runRoots, _ = lru.New[[runBytes]byte, tlog.Hash](rememberedRuns)

// hashInTile returns the hash with an index of package tlog, from the tile that covers it.
func hashInTile(tile []byte, index int64) tlog.Hash {
	level, _ := tlog.SplitStoredHashIndex(index)
	end := tlog.TileForIndex(TileHeight, index).W * HashSize
	return subtreeRoot(tile[end-HashSize<<(level%TileHeight) : end])
}

// subtreeRoot returns the root over a run of hashes, whose number must be a power of two.
func subtreeRoot(hashes []byte) tlog.Hash {
	switch len(hashes) {
	case HashSize:
		return tlog.Hash(hashes)
	case runBytes:
		root, known := runRoots.Get([runBytes]byte(hashes))
		if !known {
			root = joinHalves(hashes)
			runRoots.Add([runBytes]byte(hashes), root)
		}
		return root
	default:
		return joinHalves(hashes)
	}
}

func joinHalves(hashes []byte) tlog.Hash {
	half := len(hashes) / 2
	return tlog.NodeHash(subtreeRoot(hashes[:half]), subtreeRoot(hashes[half:]))
}
