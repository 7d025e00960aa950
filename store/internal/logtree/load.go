package logtree

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"

	"mirnode/protocol"
	"mirnode/store/internal/logdb"
	"mirnode/store/kv"
	"mirnode/translog"
)

// Stored is a log as log.db has it.
type Stored struct {
	Log
	Origin     protocol.Origin
	Header     logdb.Header
	Checkpoint translog.Checkpoint // zero if the log has none
	Mended     []Mended
	// Torn means that a page at the log's end is damaged, so the file must be salvaged before an append.
	Torn bool
}

// Load reads the log with this number from its key and value in logdb.LogsBucket, and checks the right
// edge of its tree. Every error means that the file, which path names, is damaged.
func Load(path string, tx kv.Tx, number uint32, key, value []byte) (s Stored, err error) {
	s.Number = number
	if !bytes.Equal(key, s.key()) {
		return s, fmt.Errorf("it is missing: %x is in its place", key)
	}
	h := &s.Header
	if err := json.Unmarshal(value, h); err != nil {
		return s, err
	}
	if s.Origin, err = protocol.ParseOrigin(h.Origin); err != nil {
		return s, err
	}
	s.Name = s.Origin.String()
	if err := s.loadTree(path, tx); err != nil || h.Checkpoint == nil {
		return s, err
	}
	if len(h.CheckpointRoot) != translog.HashSize || h.CheckpointSize > s.Size || h.Processed > s.Size {
		return s, fmt.Errorf("it has %d entries, fewer than its checkpoint", s.Size)
	}
	s.Checkpoint = translog.Checkpoint{
		Origin: s.Name, Size: h.CheckpointSize, Root: translog.Hash(h.CheckpointRoot), Note: h.Checkpoint,
	}
	return s, nil
}

// loadTree finds the log's size, and reads the right edge of its tree. If the last entries are damaged,
// the checkpoint says where the log ends. Any entries beyond it came from a peer, and are fetched again.
func (s *Stored) loadTree(path string, tx kv.Tx) error {
	file := tilesIn{entries: s.bucket(tx, logdb.EntriesBucket), tiles: s.bucket(tx, logdb.TilesBucket)}
	err := kv.Guard(path, func() (err error) {
		file.size, err = file.count()
		return err
	})
	if err == nil && file.size >= s.Header.CheckpointSize {
		if err = s.readEdge(path, tx, file); err == nil || file.size == s.Header.CheckpointSize {
			return err
		}
	}
	if s.Header.Checkpoint == nil {
		return cmp.Or(err, errors.New("its checkpoint is missing"))
	}
	file.size = s.Header.CheckpointSize
	err = s.readEdge(path, tx, file)
	s.Torn = true
	return err
}

func (s *Stored) readEdge(path string, tx kv.Tx, file tilesIn) error {
	e := rightEdge{tx: tx, log: s.Number, file: file, path: path}
	if s.Header.Checkpoint != nil && s.Header.CheckpointSize == file.size {
		e.root = s.Header.CheckpointRoot
	}
	edge, err := e.read()
	s.Size, s.Edge = file.size, &edge
	s.Mended, s.Torn = e.mended, e.torn
	return err
}

// count returns the number of entries according to the last key.
func (t tilesIn) count() (uint64, error) {
	if t.entries == nil || t.tiles == nil {
		return 0, errors.New("its bucket is missing")
	}
	last, _ := t.entries.Cursor().Last()
	if last == nil {
		return 0, nil
	}
	if len(last) != 8 || binary.BigEndian.Uint64(last) >= translog.MaxSize {
		return 0, errors.New("its last entry is invalid")
	}
	return binary.BigEndian.Uint64(last) + 1, nil
}
