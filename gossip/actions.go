package gossip

import (
	"context"
	"encoding/hex"
	"encoding/json"
	"time"

	"mirnode/gossip/planner"
	"mirnode/internal/base/contain"
	"mirnode/internal/serving/peers"
)

// actionKind is a kind of planner action.
type actionKind int

const (
	polling actionKind = iota
	pulling
	hinting
)

// Bounds of the running actions of each kind, and of the time of one.
const (
	pollsAtOnce = 16
	pullsAtOnce = 32
	hintsAtOnce = 32
	pollTimeout = 30 * time.Second
	pullTimeout = 5 * time.Minute // up to 16,384 entries, with their bodies and look-ups
	hintTimeout = 5 * time.Second
	// maxHintAnswer bounds the answer to a hint, which is ignored.
	maxHintAnswer = 4 << 10
)

func newSlots() map[actionKind]chan struct{} {
	return map[actionKind]chan struct{}{
		polling: make(chan struct{}, pollsAtOnce), pulling: make(chan struct{}, pullsAtOnce),
		hinting: make(chan struct{}, hintsAtOnce),
	}
}

// start runs an action. Each action but Broadcast reports its end to the planner exactly once. The
// planner bounds the actions that wait: one poll and one hint for each peer, and MaxPulls pulls.
func (f *Federation) start(ctx context.Context, action planner.Action) {
	switch a := action.(type) {
	case planner.Poll:
		f.run(ctx, polling, pollTimeout, func(ctx context.Context) func(*driver) { return f.poll(ctx, a) })
	case planner.Pull:
		f.run(ctx, pulling, pullTimeout, func(ctx context.Context) func(*driver) { return f.pull(ctx, a) })
	case planner.SendHint:
		f.run(ctx, hinting, hintTimeout, func(ctx context.Context) func(*driver) { return f.sendHint(ctx, a) })
	case planner.Broadcast:
		if c := f.channel.Load(); c != nil {
			c.send(a.Hints)
		}
	}
}

// run waits for a slot, calls do, and passes the result to the planner's goroutine.
func (f *Federation) run(
	ctx context.Context, kind actionKind, timeout time.Duration, do func(context.Context) func(*driver),
) {
	f.workers.Go(func() {
		select {
		case f.slots[kind] <- struct{}{}:
		case <-ctx.Done():
			return // the planner's goroutine ends too
		}
		bounded, cancel := context.WithTimeout(ctx, timeout)
		outcome := do(bounded)
		cancel()
		<-f.slots[kind]
		f.do(ctx, outcome)
	})
}

func (f *Federation) poll(ctx context.Context, a planner.Poll) func(*driver) {
	p, ok := f.registry.Peer(string(a.Peer))
	if !ok {
		return func(d *driver) { d.planner.PollFailed(d.now(), a.Peer) }
	}
	began := f.o.Now()
	var logs []planner.Hint
	var next string
	err := contain.Call(f.log, func() (err error) {
		logs, next, err = f.mirror.LogStatuses(ctx, p, a.Since)
		return err
	})
	if err != nil {
		f.log.Debug("a poll failed", "peer", p.Domain, "error", err)
		return func(d *driver) { d.planner.PollFailed(d.now(), a.Peer) }
	}
	if size, known := f.shown.polled(p, logs, a.Since == ""); known {
		f.coverage.Saw(p.Origin, size, began)
	}
	return func(d *driver) { d.planner.LogsAnswered(d.now(), a.Peer, logs, next) }
}

func (f *Federation) pull(ctx context.Context, a planner.Pull) func(*driver) {
	p, admitted := f.registry.Peer(string(a.Peer))
	origin, known := f.registry.OriginByHash(a.Origin)
	if !admitted || !known {
		held, _ := f.o.Store.LogStatus(origin.String())
		result := planner.PullResult{Size: held.Processed, Outcome: planner.Unreachable}
		return func(d *driver) { d.planner.PullEnded(d.now(), a.Peer, a.Origin, result) }
	}
	result, err := f.mirror.PullWithin(ctx, p, origin, a.To, a.Patience)
	if err != nil {
		f.log.Debug("a pull failed", "peer", p.Domain, "origin", origin.String(), "error", err)
	}
	return func(d *driver) { d.planner.PullEnded(d.now(), a.Peer, a.Origin, result) }
}

func (f *Federation) sendHint(ctx context.Context, a planner.SendHint) func(*driver) {
	err := f.post(ctx, a)
	if err != nil {
		f.log.Debug("a hint was not accepted", "peer", string(a.Peer), "error", err)
	}
	return func(d *driver) { d.planner.HintEnded(d.now(), a.Peer, err == nil) }
}

func (f *Federation) post(ctx context.Context, a planner.SendHint) error {
	if f.o.OnlyReads != nil {
		return nil // no peer could fetch anything from this node
	}
	p, ok := f.registry.Peer(string(a.Peer))
	if !ok {
		return peers.ErrUnknown
	}
	body := planner.HintsBody{From: f.o.Origin.Domain, Hints: make([]planner.HintBody, len(a.Hints))}
	for i, h := range a.Hints {
		body.Hints[i] = planner.HintBody{
			Origin: hex.EncodeToString(h.Origin[:]), Size: h.Size, Root: hex.EncodeToString(h.Root[:]),
		}
	}
	document, err := json.Marshal(body)
	if err != nil {
		return err
	}
	_, err = f.client.Post(ctx, p, "/hint", "application/json", document, maxHintAnswer)
	return err
}
