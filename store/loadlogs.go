package store

import (
	"encoding/json"
	"fmt"

	"mirnode/protocol"
	"mirnode/store/internal/logdb"
	"mirnode/store/internal/logtree"
	"mirnode/store/kv"
	"mirnode/translog"
)

// loadLogs reads all logs' states from the file. The root of each tree must be that of its
// checkpoint.
func (s *Store) loadLogs() error {
	var read []*originLog
	err := s.db.Read(func(tx kv.Tx) error {
		return kv.Each(tx.Bucket(logdb.LogsBucket), func(k, v []byte) error {
			log, err := s.loadLog(tx, uint32(len(read)+1), k, v)
			if err != nil {
				reason := fmt.Sprintf("log %d: %v; %s", len(read)+1, err, logdb.PutBack)
				return &CorruptError{File: s.db.Path, Reason: reason}
			}
			read = append(read, log)
			return nil
		})
	})
	if err != nil {
		return err
	}
	s.logs.Lock()
	defer s.logs.Unlock()
	quarantined := uint64(0)
	for _, log := range read {
		if held, known := s.logs.byName[log.name]; known {
			if log.state.size == 0 && log.state.checkpoint.Note == nil {
				log.state.checkpoint = held.state.checkpoint // see signCheckpoint
			}
			s.logs.version++
			log.state.version = s.logs.version
			held.state = log.state
		} else {
			s.logs.add(log)
		}
		quarantined += log.state.Quarantined
	}
	s.logs.quarantined.Store(quarantined)
	return nil
}

func (s *Store) loadLog(tx kv.Tx, number uint32, key, value []byte) (*originLog, error) {
	log := &originLog{number: number}
	if string(key) != string(log.key()) {
		return nil, fmt.Errorf("it is missing: %x is in its place", key)
	}
	if err := json.Unmarshal(value, &log.state.Header); err != nil {
		return nil, err
	}
	var err error
	if log.origin, err = protocol.ParseOrigin(log.state.Origin); err != nil {
		return nil, err
	}
	log.name, log.hash = log.origin.String(), log.origin.Hash()
	state := &log.state
	if err := s.loadTree(tx, log); err != nil {
		return nil, err
	}
	if state.Checkpoint != nil {
		if len(state.CheckpointRoot) != translog.HashSize || state.CheckpointSize > state.size ||
			state.Processed > state.size {
			return nil, fmt.Errorf("it has %d entries, fewer than its checkpoint", state.size)
		}
		state.checkpoint = translog.Checkpoint{
			Origin: log.name, Size: state.CheckpointSize, Root: translog.Hash(state.CheckpointRoot),
			Note: state.Checkpoint,
		}
	}
	state.witnessed = loadWitnessed(tx, log, log.state.size)
	state.cosigned, err = loadCosigned(tx, log)
	return log, err
}

// loadTree finds the log's size, and reads the right edge of its tree.
func (s *Store) loadTree(tx kv.Tx, log *originLog) error {
	entries, tiles := log.entries(tx), tx.Bucket(logdb.TilesBucket).Bucket(log.key())
	if entries == nil || tiles == nil {
		return fmt.Errorf("its bucket is missing")
	}
	state := &log.state
	if last, _ := entries.Cursor().Last(); len(last) == 8 {
		state.size = beUint64(last) + 1
	} else if last != nil {
		return fmt.Errorf("its last entry is invalid")
	}
	var signedRoot []byte
	if state.Checkpoint != nil && state.CheckpointSize == state.size {
		signedRoot = state.CheckpointRoot
	}
	edge, found, err := logtree.ReadEdge(s.db.Path, entries, tiles, state.size, signedRoot)
	if err != nil {
		return err
	}
	s.writeMended(log, found)
	state.partialTiles = edge
	state.frontier = state.partialTiles.Frontier()
	state.root = state.frontier.Root()
	return nil
}
