package mirror

import (
	"context"
	"errors"
	"slices"
	"sync"

	"mirnode/internal/serving/peers"
	"mirnode/protocol"
	"mirnode/translog"
)

const (
	// maxAhead bounds the remembered checkpoints of one log, one for each peer.
	maxAhead = 8
	// maxAheadLogs bounds the logs with remembered checkpoints. A checkpoint has at most 16 KiB, so
	// that all take 64 MiB at most.
	maxAheadLogs = 512
	// maxAheadTries is how often a checkpoint is compared that contradicts the mirror without a
	// proof: its peer may be away for a while.
	maxAheadTries = 8
)

// aheadCheckpoints are signed checkpoints that peers showed before the mirror reached their size.
// They are compared when it does, so that a node that shows two peers two histories at once is
// found out at once. A checkpoint that is dropped here is compared later, when the planner asks its
// peer for all logs again. The zero value is ready.
type aheadCheckpoints struct {
	mu   sync.Mutex
	logs map[string][]aheadCheckpoint // owned by mu; by origin, newest last
}

// aheadCheckpoint is a checkpoint and the peer that showed it.
type aheadCheckpoint struct {
	peer  peers.Peer
	c     translog.Checkpoint
	tries int
}

// note remembers a checkpoint in place of the same peer's last one. Without room the oldest is
// dropped.
func (a *aheadCheckpoints) note(origin string, h aheadCheckpoint) {
	a.mu.Lock()
	defer a.mu.Unlock()
	list, known := a.logs[origin]
	if !known && len(a.logs) >= maxAheadLogs {
		return
	}
	if a.logs == nil {
		a.logs = make(map[string][]aheadCheckpoint)
	}
	list = slices.DeleteFunc(list, func(old aheadCheckpoint) bool { return old.peer.Domain == h.peer.Domain })
	list = append(list, h)
	a.logs[origin] = list[max(0, len(list)-maxAhead):]
}

// reached removes and returns the checkpoints of up to size entries.
func (a *aheadCheckpoints) reached(origin string, size uint64) (list []aheadCheckpoint) {
	a.mu.Lock()
	defer a.mu.Unlock()
	var rest []aheadCheckpoint
	for _, h := range a.logs[origin] {
		if h.c.Size <= size {
			list = append(list, h)
		} else {
			rest = append(rest, h)
		}
	}
	if len(rest) == 0 {
		delete(a.logs, origin)
	} else {
		a.logs[origin] = rest
	}
	return list
}

// compareAhead compares the checkpoints that the mirror has reached with its history. It returns a
// *ForkError or nil. What cannot be compared now is compared after a later pull.
func (m *Mirror) compareAhead(ctx context.Context, origin protocol.Origin) error {
	name := origin.String()
	held, ok := m.store.LogStatus(name)
	key, known := m.key(name)
	if !ok || !known || held.Frozen {
		return nil
	}
	for _, h := range m.ahead.reached(name, held.Size) {
		err := m.compare(ctx, m.remote(h.peer, origin, key), held, h.c)
		if fork, forked := errors.AsType[*ForkError](err); forked {
			return fork
		}
		if h.tries++; err != nil && h.tries < maxAheadTries {
			m.ahead.note(name, h)
		}
	}
	return nil
}
