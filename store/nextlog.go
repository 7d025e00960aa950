package store

import (
	"fmt"

	"mirnode/protocol"
)

// refuseSkip returns an error if beginning the local log would leave a lower number without entries.
//
// A reader wants a signed head for every number up to the latest, so a gap spoils proofs at all
// nodes. The node cannot close the gap with an empty head: after a rollback of the whole machine, a
// log that it has lost looks exactly like one that it never used. For the same reason, only a node
// whose signed file remembers its past is refused, and the operator can take that file away.
func (s *Store) refuseSkip() error {
	origin := s.options.Log.Origin
	latest := origin
	latest.Epoch = s.latestKnown(origin)
	used, err := s.wasUsed(latest)
	if err != nil {
		return err
	}
	next := latest.Epoch
	if used || next == 0 {
		next++
	}
	if origin.Epoch <= next {
		return nil
	}
	if s.latestSigned(origin) == 0 {
		s.logger.Warn("the node begins a log without knowing the one before it: proofs will be incomplete "+
			"unless its peers have all the earlier logs", "origin", origin.String())
		return nil
	}
	return fmt.Errorf("origin.epoch is %d, but this node's log %d has never had an entry, and skipping a number "+
		"spoils proofs at every node. Start the node with --origin-epoch %[2]d (origin.epoch: %[2]d in its file). "+
		"If it used that number before a restore, if it announced it with another key, or if an intruder has used it, "+
		"keep the higher number and rename the file %[3]s instead", origin.Epoch, next, s.options.Log.SignedFile)
}

// wasUsed reports whether the data, the signed file or a peer has shown that a log of this node had entries.
func (s *Store) wasUsed(origin protocol.Origin) (bool, error) {
	name := origin.String()
	if log, held := s.logs.find(name); held {
		if state := s.logs.snapshot(log); state.size > 0 || state.Frozen {
			return true, nil
		}
	}
	elsewhere, err := s.State(signedSpace)
	return s.signed.Known[name].Size > 0 || elsewhere[name] != nil, err
}

// latestKnown returns the epoch of a node's newest log in the data or the signed file, or zero.
func (s *Store) latestKnown(node protocol.Origin) int {
	epoch := s.latestSigned(node)
	s.logs.RLock()
	defer s.logs.RUnlock()
	for _, log := range s.logs.all {
		if sameNode(log.origin, node) {
			epoch = max(epoch, log.origin.Epoch)
		}
	}
	return epoch
}

// latestSigned returns the epoch of a node's newest log in the signed file, or zero.
func (s *Store) latestSigned(node protocol.Origin) (epoch int) {
	for name := range s.signed.Known {
		if o, err := protocol.ParseOrigin(name); err == nil && sameNode(o, node) {
			epoch = max(epoch, o.Epoch)
		}
	}
	return epoch
}

// nextCommand returns the command that begins the next log, after all that are known of this node.
func (s *Store) nextCommand(local *originLog) string {
	epoch := s.latestKnown(local.origin)
	return fmt.Sprintf("begin the node's next log: start it with --origin-epoch %d (origin.epoch: %d in its file)",
		epoch+1, epoch+1)
}
