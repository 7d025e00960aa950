package mirror

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"time"

	"mirnode/internal/serving/peers"
	"mirnode/protocol"
	"mirnode/translog"
)

// Most pulls are for a few entries. Their first request, GET /mirror/{origin}/tail, brings these and
// their bodies with the checkpoint. They are then checked like those that were asked for one after the other.

const (
	// TailEntries is the most entries of a tail.
	TailEntries = 32
	// TailBytes is the size of a tail's answer from which on it gets no further body.
	TailBytes = 32 << 10

	maxTailBytes = 2*translog.MaxNoteBytes + TailBytes + maxBodyLine
	// noTailFor is how long a peer without the route is not asked for it.
	noTailFor = time.Hour
)

// tail is what came with a checkpoint. Nothing of it is proven yet.
type tail struct {
	start   uint64
	entries []protocol.Entry
	bodies  map[[32]byte][]byte // each as a line of POST /records/fetch
	// pendingFrom is the first entry whose body the peer has yet to fetch itself; nil without a tail.
	pendingFrom *uint64
}

// checkpointAndTail is checkpoint, and keeps what the peer sends of the log from start on.
func (r *remoteLog) checkpointAndTail(ctx context.Context, start uint64) (translog.Checkpoint, error) {
	if since, lacks := r.m.noTail.Get(r.peer.Domain); lacks && r.m.now().Sub(since).Abs() < noTailFor {
		return r.checkpoint(ctx)
	}
	data, err := r.m.get(ctx, r.peer, fmt.Sprintf("%s/tail?start=%d", hashPath(r.origin), start), maxTailBytes)
	if status, ok := errors.AsType[*peers.StatusError](err); ok && status.Code/100 == 4 &&
		status.Code != http.StatusTooManyRequests {
		r.m.noTail.Add(r.peer.Domain, r.m.now())
		return r.checkpoint(ctx)
	}
	if err != nil {
		return translog.Checkpoint{}, fmt.Errorf("reading the end of %s at %s: %w", r.origin, r.peer.Domain, err)
	}
	var answer struct {
		Checkpoint  string            `json:"checkpoint"`
		Entries     []string          `json:"entries"`
		Records     []json.RawMessage `json:"records"`
		PendingFrom *uint64           `json:"pendingFrom"`
	}
	if json.Unmarshal(data, &answer) != nil || len(answer.Entries) > TailEntries ||
		len(answer.Records) > len(answer.Entries) {
		return translog.Checkpoint{}, r.invalid("its tail of %s is malformed or too long", r.origin)
	}
	if answer.Checkpoint == "" {
		return translog.Checkpoint{}, ErrBehind
	}
	r.tail = tail{start, make([]protocol.Entry, len(answer.Entries)), make(map[[32]byte][]byte), answer.PendingFrom}
	for i, text := range answer.Entries {
		if r.tail.entries[i], err = protocol.ParseEntry([]byte(text)); err != nil {
			return translog.Checkpoint{}, r.invalid("entry %d of %s is malformed: %v", start+uint64(i), r.origin, err)
		}
	}
	for i, line := range answer.Records {
		r.tail.bodies[r.tail.entries[i].Record] = line
	}
	c, err := r.parseCheckpoint([]byte(answer.Checkpoint))
	if r.tail.pendingFrom == nil {
		r.tail.pendingFrom = &c.Size // this node may already have later entries from another peer
	}
	return c, err
}

// tailBodies returns what the tail has of the wanted records.
func (p *activePull) tailBodies(want []wanted) []found {
	all := make([]found, len(want))
	for i := range want {
		line, sent := p.remote.tail.bodies[want[i].hash]
		if !sent {
			continue
		}
		if err := p.m.readBody(p.remote.peer, p.origin, want[i], line, &all[i]); err != nil {
			p.m.noteInvalid(err)
			p.bad.add(p.remote.peer.Domain, err)
		}
	}
	return all
}
