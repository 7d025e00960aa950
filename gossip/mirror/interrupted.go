package mirror

import (
	"bytes"
	"context"
	"errors"

	"mirnode/gossip/peers"
	"mirnode/protocol"
)

// An interrupted pull keeps every whole entry and body that has arrived. Records are stored in log
// order, so the bodies behind the first gap wait in memory for the next pull.

// maxSpare bounds those bodies, over all logs. It is what one pull can have under way.
const maxSpare = bodiesAhead * batchBodies

// spareKey names a body that waits for the next pull of a log.
type spareKey struct {
	origin protocol.Origin
	wanted
}

// isInterruption reports whether a request ended early without the peer having sent anything wrong.
func isInterruption(err error) bool {
	_, unreachable := errors.AsType[*peers.UnreachableError](err)
	return unreachable || errors.Is(err, context.DeadlineExceeded) || errors.Is(err, context.Canceled)
}

// usableLines returns what can be used of an answer that has one item on each line and ended with err.
func usableLines(data []byte, err error) []byte {
	switch {
	case err == nil:
		return data
	case isInterruption(err):
		return data[:bytes.LastIndexByte(data, '\n')+1]
	}
	return nil
}

// keepSpare keeps the bodies of a batch for the next pull.
func (p *activePull) keepSpare(want []wanted, all []found) {
	for i := range all {
		if all[i].record != nil {
			p.m.spare.Add(spareKey{p.origin, want[i]}, all[i].record)
		}
	}
}

// takeSpare adds the bodies that earlier pulls have left to all.
func (p *activePull) takeSpare(want []wanted, all []found) {
	if p.m.spare.Len() == 0 {
		return
	}
	for i := range want {
		key := spareKey{p.origin, want[i]}
		if record, kept := p.m.spare.Peek(key); kept {
			all[i] = found{record: record, answered: true}
			p.m.spare.Remove(key)
		}
	}
}
