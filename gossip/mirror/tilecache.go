package mirror

import (
	"context"

	"mirnode/translog"
)

// tileCache keeps the tiles of one pull, which reads the same few many times. It is for one
// goroutine.
type tileCache struct {
	from  translog.TileReader
	tiles map[translog.Tile][]byte
}

// maxCachedTiles bounds a tileCache: 64 tiles of 8 KiB.
const maxCachedTiles = 64

func cacheTiles(from translog.TileReader) *tileCache {
	return &tileCache{from: from, tiles: make(map[translog.Tile][]byte)}
}

// ReadTile implements translog.TileReader.
func (c *tileCache) ReadTile(ctx context.Context, t translog.Tile) ([]byte, error) {
	if data, ok := c.tiles[t]; ok {
		return data, nil
	}
	data, err := c.from.ReadTile(ctx, t)
	if err != nil {
		return nil, err
	}
	if len(c.tiles) >= maxCachedTiles {
		clear(c.tiles)
	}
	c.tiles[t] = data
	return data, nil
}
