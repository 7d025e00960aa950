package sole

import (
	"context"
	"errors"
	"fmt"
	"time"

	"mirnode/internal/base/wait"
)

const (
	// aloneFor is how long a copy must be alone before it takes over by itself.
	aloneFor = time.Minute
	// listenFor is long enough for two challenges of an active process to arrive.
	listenFor = 2*askEvery + time.Second
)

// ErrOriginalAnswers refuses a takeover that would fork the log.
var ErrOriginalAnswers = errors.New("another process with this node's key is active, and still answers")

// takeOverIfAlone takes over if, for a minute, only this copy answers and no active process challenges
// it. It returns as soon as anything else happens. It counts rounds instead of reading the clock, because
// a process that was frozen has not been listening.
func (g *Guard) takeOverIfAlone(ctx context.Context) {
	before := g.others().fromActive
	alone := func() bool { return g.askThoroughly(ctx) == itself && g.others().fromActive == before }
	if !alone() {
		return
	}
	for range aloneFor / askEvery {
		if !wait.For(ctx, askEvery) || !g.Waiting() || !alone() {
			return
		}
	}
	if err := g.endWait(ctx); err != nil && ctx.Err() == nil {
		g.o.Logger.Error("this copy answers at the public address, but cannot take over", "error", err)
	}
}

// TakeOver goes from waiting to active, and reports whether the guard was waiting. It first looks for
// an active process, which takes up to 16 seconds. The error is ErrOriginalAnswers, that of ctx or
// the store, or that of Held at a copy for inspection.
func (g *Guard) TakeOver(ctx context.Context) (waited bool, _ error) {
	if !g.Waiting() {
		return false, g.Held()
	}
	before := g.others()
	last := g.seekActive(ctx)
	if last != anotherActive && (last != nobody || time.Since(before.challenged) < aloneFor) {
		wait.For(ctx, listenFor) // an original that gets no traffic shows itself only by its challenges
	}
	if g.others().fromActive != before.fromActive {
		return false, fmt.Errorf("%w or sends challenges at %s", ErrOriginalAnswers, g.o.Address)
	}
	if err := ctx.Err(); err != nil {
		return false, err
	}
	err := g.endWait(ctx)
	return err == nil, err
}

// endWait makes a waiting guard active without asking. The store then keeps the log closed until it
// has all the entries of which the guard has heard.
func (g *Guard) endWait(ctx context.Context) error {
	g.changing.Lock()
	defer g.changing.Unlock()
	if !g.Waiting() {
		return nil
	}
	if longest := g.others().longest; longest.Size > g.checkpoint().Size {
		if err := g.o.Store.RequireCheckpoint(ctx, longest, "another process with its key"); err != nil {
			return err
		}
	}
	if err := g.o.Store.PutState(ctx, space, waitingKey, nil); err != nil {
		return err
	}
	g.activate()
	g.o.Logger.Info("this copy has taken over as the node", "address", g.o.Address)
	return nil
}

// MayRecover must be called when a peer holds a longer copy of the log, before its entries are taken. If
// another active process answers, that one has written them, so the guard goes from active to waiting.
// It asks at most once a minute, for up to five seconds. The error is that of Held.
func (g *Guard) MayRecover(ctx context.Context) error {
	last := g.sought.Load()
	due := last == nil || time.Since(*last) >= aloneFor
	if due && g.o.Store != nil && g.state() == stateActive {
		g.sought.Store(new(time.Now()))
		if g.seekActive(ctx) == anotherActive {
			g.beginWait(ctx)
		}
	}
	return g.Held()
}
