package store

import (
	"fmt"

	"mirnode/protocol"
	"mirnode/store/internal/logdb"
	"mirnode/store/internal/logtree"
	"mirnode/store/kv"
)

// loadLogs reads all logs' states from the file. The root of each tree must be that of its
// checkpoint.
func (s *Store) loadLogs() error {
	var read []*originLog
	err := s.db.Read(func(tx kv.Tx) error {
		return kv.Each(tx.Bucket(logdb.LogsBucket), func(k, v []byte) error {
			log, err := s.loadLog(tx, uint32(len(read)+1), k, v)
			if err != nil {
				reason := fmt.Sprintf("log %d: %v", len(read)+1, err)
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

// checkLogs asks Options.CheckLogs. It runs before the goroutines.
func (s *Store) checkLogs() error {
	if s.options.CheckLogs == nil {
		return nil
	}
	statuses := make([]LogStatus, len(s.logs.all))
	for i, log := range s.logs.all {
		statuses[i], _ = s.logs.status(log)
	}
	err := s.db.Read(func(tx kv.Tx) error {
		markLogsOfPeers(tx, statuses)
		return nil
	})
	if err != nil {
		return err
	}
	return s.options.CheckLogs(statuses)
}

// markLogsOfPeers sets OfPeer from the state that package internal/serving/peers keeps. The domain of the node
// that last ran with the data is no peer, even if it was one before an earlier release mixed the data.
func markLogsOfPeers(tx kv.Tx, logs []LogStatus) {
	space := func(name string) map[string][]byte { return logdb.ReadSpace(tx, name).Values }
	peers, relayed, retired := space("peers"), space("relayed-logs"), space("retired-logs")
	var lastUser string
	if own, err := protocol.ParseDescriptor(space("node")["descriptor"]); err == nil {
		lastUser = own.Domain
	}
	for i, log := range logs {
		origin, _ := protocol.ParseOrigin(log.Origin) // it was parsed when the log was loaded
		known := peers[origin.Domain] != nil || relayed[origin.Domain] != nil || retired[log.Origin] != nil
		logs[i].OfPeer = known && origin.Domain != lastUser
	}
}

func (s *Store) loadLog(tx kv.Tx, number uint32, key, value []byte) (*originLog, error) {
	stored, err := logtree.Load(s.db.Path, tx, number, key, value)
	if err != nil {
		return nil, err
	}
	log := &originLog{number: number, origin: stored.Origin, name: stored.Name, hash: stored.Origin.Hash()}
	s.writeMended(log, stored.Mended)
	log.state = logState{
		Header: stored.Header, size: stored.Size, checkpoint: stored.Checkpoint,
		partialTiles: *stored.Edge, frontier: stored.Edge.Frontier(), witnessed: loadWitnessed(tx, log, stored.Size),
	}
	log.state.root = log.state.frontier.Root()
	log.state.cosigned, err = loadCosigned(tx, log)
	return log, err
}
