package logtree

import (
	"bytes"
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

// loadTree finds the log's size, and reads the right edge of its tree.
func (s *Stored) loadTree(path string, tx kv.Tx) error {
	entries := tx.Bucket(logdb.EntriesBucket).Bucket(s.key())
	tiles := tx.Bucket(logdb.TilesBucket).Bucket(s.key())
	if entries == nil || tiles == nil {
		return errors.New("its bucket is missing")
	}
	if last, _ := entries.Cursor().Last(); len(last) == 8 {
		s.Size = binary.BigEndian.Uint64(last) + 1
	} else if last != nil {
		return errors.New("its last entry is invalid")
	}
	var signedRoot []byte
	if s.Header.Checkpoint != nil && s.Header.CheckpointSize == s.Size {
		signedRoot = s.Header.CheckpointRoot
	}
	edge, mended, err := ReadEdge(path, entries, tiles, s.Size, signedRoot)
	s.Edge, s.Mended = &edge, mended
	return err
}
