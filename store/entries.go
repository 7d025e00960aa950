package store

import (
	"bytes"
	"context"
	"errors"
	"fmt"

	"mirnode/protocol"
	"mirnode/store/internal/logtree"
	"mirnode/store/kv"
	"mirnode/translog"
)

// MaxEntries is the most entries that one Entries call returns.
const MaxEntries = 4_096

// noContext is for reads that neither wait nor can be cancelled.
var noContext = context.Background()

// Entries returns the entries of a log from index start to end, exclusive: at most MaxEntries, and
// none past the log's size. Errors: ErrNotFound for a log that is not held.
func (s *Store) Entries(ctx context.Context, origin string, start, end uint64) ([]protocol.Entry, error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	log, ok := s.logs.find(origin)
	if !ok {
		return nil, fmt.Errorf("%w: the log %s", ErrNotFound, origin)
	}
	end = min(end, s.logs.snapshot(log).size)
	if start >= end {
		return nil, nil
	}
	return s.entries(log, start, min(end, start+MaxEntries))
}

// entries reads entries that the log has.
func (s *Store) entries(log *originLog, start, end uint64) (entries []protocol.Entry, err error) {
	err = s.readTree(log, func(t *logtree.Tree) error {
		entries, err = t.Entries(start, end)
		return err
	})
	return entries, err
}

// EntryBundle returns the C2SP bundle of the entries under the tile of level 0 with this index and
// width. Errors: ErrNotFound if the log does not have as many.
func (s *Store) EntryBundle(ctx context.Context, origin string, index uint64, width int) ([]byte, error) {
	status, ok := s.LogStatus(origin)
	if tile, there := translog.TileIn(0, index, status.Size); !ok || !there || width < 1 || width > tile.Width {
		return nil, fmt.Errorf("%w: bundle %d of width %d of the log %s", ErrNotFound, index, width, origin)
	}
	entries, err := s.Entries(ctx, origin, index*translog.TileWidth, index*translog.TileWidth+uint64(width))
	if err != nil {
		return nil, err
	}
	bundle := make([][]byte, len(entries))
	for i, e := range entries {
		bundle[i] = e.Canonical()
	}
	return translog.EntryBundle(bundle), nil
}

// Tiles returns a reader of the tiles of a log that is held, at any width that they ever had. Each
// belongs to the tree that the log signed. Errors of its ReadTile: ErrNotFound.
func (s *Store) Tiles(origin string) translog.TileReader {
	log, _ := s.logs.find(origin)
	return tiles{store: s, log: log}
}

type tiles struct {
	store *Store
	log   *originLog // nil: not held
	// unchecked tiles may be damaged, and cost less. They are enough for a proof that is verified
	// itself.
	unchecked bool
}

func (t tiles) ReadTile(ctx context.Context, tile translog.Tile) (hashes []byte, err error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	if t.log == nil {
		return nil, fmt.Errorf("%w: the log", ErrNotFound)
	}
	state := t.store.logs.snapshot(t.log)
	whole, ok := translog.TileIn(tile.Level, tile.Index, state.size)
	if !ok || tile.Width < 1 || tile.Width > whole.Width {
		return nil, fmt.Errorf("%w: %s of the log %s", ErrNotFound, tile.Path(), t.log.name)
	}
	if whole.Width < translog.TileWidth { // it is in memory, and nearly all proofs need it
		return bytes.Clone(state.partialTiles.Tile(tile.Level)[:tile.Width*translog.HashSize]), nil
	}
	err = t.store.readTree(t.log, func(tree *logtree.Tree) error {
		if t.unchecked {
			hashes = tree.UncheckedTile(tile.Level, tile.Index)
		}
		if len(hashes) != translog.TileWidth*translog.HashSize {
			hashes, err = tree.Tile(tile.Level, tile.Index)
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	return hashes[:tile.Width*translog.HashSize], nil
}

// readTree lets read use a log's tree, and then writes what was mended.
func (s *Store) readTree(log *originLog, read func(*logtree.Tree) error) error {
	state := s.logs.snapshot(log)
	trusted := logtree.Log{Number: log.number, Name: log.name, Size: state.size, Edge: &state.partialTiles}
	t := logtree.New(s.db.Path, trusted, s.logs.rebuilt)
	err := s.db.Read(func(tx kv.Tx) error {
		t.Use(tx)
		err := read(t)
		if err != nil && !errors.Is(err, logtree.ErrLost) {
			return &CorruptError{File: s.db.Path, Reason: fmt.Sprintf("the log %s: %v", log.name, err)}
		}
		return err
	})
	s.writeMended(log, t.Mended())
	return err
}
