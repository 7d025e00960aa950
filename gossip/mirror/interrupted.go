package mirror

import (
	"bytes"
	"context"
	"errors"
	"time"

	"mirnode/internal/serving/peers"
	"mirnode/protocol"
	"mirnode/store"
)

// An interrupted pull keeps every whole entry and body that has arrived. Records are stored in log
// order, so the bodies behind the first gap wait in memory for the next pull.

// maxSpare bounds those bodies, over all logs. It is what one pull can have under way.
const maxSpare = bodiesAhead * batchBodies

// relayPatience is the age of an entry at which a relay that is stuck no longer holds up the log.
const relayPatience = time.Hour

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

// firstGap returns how many of a batch's wanted bodies can be processed now, and why the pull ends after
// them. A body that is only late must not be stored as missing, because missing bodies are asked for at
// ever longer intervals. indexes has each body's place in the batch, and failed is the error of gather.
func (p *activePull) firstGap(b *batch, indexes []int, failed error) (int, error) {
	if err := p.bad.of(p.remote.peer.Domain); failed == nil && isInterruption(err) && lacking(b.bodies) > 0 {
		failed = err // other peers have answered, but they may be behind
	}
	for n, i := range indexes {
		switch {
		case b.bodies[n].done():
		case failed != nil:
			return n, failed
		case p.awaitsRelay(p.positionIn(b, i)):
			return n, ErrBehind
		}
	}
	return len(indexes), failed
}

// awaitsRelay reports whether a relay is still fetching an entry's body, and the log's own node has
// not answered either.
func (p *activePull) awaitsRelay(at store.LogPosition) bool {
	if from := p.remote.tail.pendingFrom; from == nil || at.Index < *from {
		return false
	}
	_, homeAsked := p.m.registry.Peer(p.origin.Domain)
	homeAnswered := homeAsked && p.bad.of(p.origin.Domain) == nil
	return !homeAnswered && p.m.now().Sub(at.IngestedAt) < relayPatience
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
