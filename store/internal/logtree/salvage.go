package logtree

import (
	"errors"
	"fmt"
	"log/slog"

	"mirnode/store/internal/boltfile"
	"mirnode/store/internal/dbfile"
	"mirnode/store/internal/logdb"
	"mirnode/store/kv"
	"mirnode/translog"
)

// LoadAll calls [Load] for every log of the file with this path. The error is a *kv.CorruptError.
func LoadAll(path string, tx kv.Tx) (logs []Stored, _ error) {
	err := kv.Each(tx.Bucket(logdb.LogsBucket), func(key, value []byte) error {
		log, err := Load(path, tx, uint32(len(logs)+1), key, value)
		if err != nil {
			return &kv.CorruptError{File: path, Reason: fmt.Sprintf("log %d: %v", log.Number, err)}
		}
		logs = append(logs, log)
		return nil
	})
	return logs, err
}

// Copy passes the log's buckets of entries and tiles to add, with the contents that they had before any
// damage. Its errors are those of add, and a *kv.CorruptError for the file with this path.
func (s *Stored) Copy(path string, tx kv.Tx, add func(boltfile.Item) error) error {
	for _, name := range [][]byte{logdb.EntriesBucket, logdb.TilesBucket} {
		if err := add(boltfile.Item{Path: [][]byte{name}, Key: s.key(), Bucket: true}); err != nil {
			return err
		}
	}
	entriesPath := [][]byte{logdb.EntriesBucket, s.key()}
	tilesPath := [][]byte{logdb.TilesBucket, s.key()}
	rebuilt := NewRebuilt(slog.New(slog.DiscardHandler))
	var edge translog.PartialTiles
	for start := uint64(0); start < s.Size; start += searchWidth {
		tree := New(path, s.Log, rebuilt)
		tree.Use(tx)
		entries, err := tree.Entries(start, min(start+searchWidth, s.Size))
		if err != nil {
			return &kv.CorruptError{File: path, Reason: err.Error()}
		}
		leaves := make([]translog.Hash, len(entries))
		for i, entry := range entries {
			leaves[i] = Leaf(entry)
			key := dbfile.Number(start + uint64(i))
			if err := add(boltfile.Item{Path: entriesPath, Key: key, Value: logdb.EncodeEntry(entry)}); err != nil {
				return err
			}
		}
		grown := translog.Grow(edge.Frontier(), edge, leaves)
		grown.Tiles(func(tile translog.Tile, hashes []byte) {
			if tile.Level > 0 || tile.Width == translog.TileWidth {
				key := logdb.TileKey(tile.Level, tile.Index)
				err = errors.Join(err, add(boltfile.Item{Path: tilesPath, Key: key, Value: hashes}))
			}
		})
		if err != nil {
			return err
		}
		edge = grown.PartialTiles()
	}
	return nil
}
