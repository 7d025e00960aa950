// Package sole keeps a copy of a node from acting in the node's name.
//
// Two processes that sign for one log fork it. A starting node therefore asks its own public address
// to sign these three lines, each of which ends with a line feed:
//
//	mirnode process challenge v1
//	NONCE
//	ID OF THE ANSWERING PROCESS
//
// Only a fresh signature by the node's own key counts as an answer, so neither a cache nor a stranger
// can keep a node down. Challenges and answers also carry a signed report with the sender's state and
// its checkpoint. An active process repeats the challenge, to learn whether the address still leads to
// it ([Guard.Address]). It does so more often for ten minutes after it has heard from another process,
// so that a copy hears it even if the copy gets all the traffic.
//
// A [Guard] has these states:
//
//	asking      → active    Nobody has answered, or the process itself has.
//	asking      → waiting   Another process has answered. The store remembers this state.
//	waiting     → active    For a minute, only the process itself has answered, and no active one has
//	                        challenged it. Or the operator calls for a takeover, and no active one is heard.
//	active      → waiting   A peer holds more of the log, and another active process answers.
//	inspecting              The operator has chosen this state, and it never ends.
//
// Until the guard is active, the node runs no jobs ([Guard.Active]), signs nothing ([Guard.Held]) and
// contacts nobody ([Guard.MayContact]). If it goes back to waiting, its jobs go on within those limits.
//
// On PostgreSQL, only the leader asks and answers. The other processes forward the challenge to it
// and append only while its log is open, so all processes of one database count as one.
package sole

import (
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"mirnode/internal/base/wait"
	"mirnode/store"
	"mirnode/translog"
)

const (
	briefTimeout    = 2 * time.Second // an ordinary start must not wait long for an unreachable address
	thoroughTimeout = 5 * time.Second
	thoroughRounds  = 4
	seekRounds      = 16
	askEvery        = 5 * time.Second
	watchFor        = 10 * time.Minute // how long an active process asks often after it has heard from another

	space      = "copy"    // in the store's state
	waitingKey = "waiting" // while the node waits: the time at which it met the original
	heardKey   = "heard"   // a keptHeard
	reachedKey = "reached" // the public address, once it has led to the node
)

var (
	errClosed = errors.New("the node is stopping")
	errAsking = errors.New("this process is still checking whether it is a copy of a running node")
)

// Store has the node's log, and keeps a copy waiting across its restarts. [*store.Store] implements it.
type Store interface {
	LogStatus(origin string) (store.LogStatus, bool)
	RequireCheckpoint(ctx context.Context, c translog.Checkpoint, by string) error
	State(space string) (map[string][]byte, error)
	PutState(ctx context.Context, space, key string, value []byte) error
}

// Options describe the node that a Guard protects.
type Options struct {
	Key     ed25519.PrivateKey
	Origin  string // the name of the node's log
	Address string // the node's public URL, without a final slash
	Fetch   Fetch
	// Store is nil for a process that never asks, because it has no log or follows a leader.
	Store Store

	Inspect   bool // the process is a copy for inspection
	Restored  bool // the data comes from a backup
	Continues bool // the process succeeds a leader whose log was open, and so need not ask

	Now    func() time.Time
	Logger *slog.Logger
}

// Guard decides whether a process may act in its node's name. It is safe for concurrent use once
// Open has returned. Held and MayContact may be called before that.
type Guard struct {
	o    Options
	id   string
	held atomic.Pointer[store.StoppedError] // nil while it is asking or active

	active, decided chan struct{}
	allow, decide   func()                    // close active and decided, once
	changing        sync.Mutex                // keeps the stored state and the one in memory in step
	sought          atomic.Pointer[time.Time] // when MayRecover last asked

	unsavedReach chan struct{} // tells keepReach that reach may have changed
	savedReach   string        // the value of reachedKey; after Open, only keepReach uses it

	wake, unsaved chan struct{} // tell Run and keepHeard that heard has changed
	hearing       sync.Mutex    // guards the fields below
	heard         heard
	reach         reach
	nonces        map[string]time.Time // of other processes' recent challenges, with their times
}

// New returns a guard in the state asking, which the parts that are opened before the store can use.
func New() *Guard {
	g := &Guard{
		id: rand.Text(), active: make(chan struct{}), decided: make(chan struct{}),
		wake: make(chan struct{}, 1), unsaved: make(chan struct{}, 1), nonces: make(map[string]time.Time),
		unsavedReach: make(chan struct{}, 1),
	}
	g.allow = sync.OnceFunc(func() { close(g.active) })
	g.decide = sync.OnceFunc(func() { close(g.decided) })
	return g
}

// Open decides what it can without asking. The error is that of the store.
func (g *Guard) Open(o Options) error {
	g.o = o
	if o.Inspect {
		g.hold("this node is a copy for inspection (--inspect), so it signs nothing and contacts nobody", "")
		return nil
	}
	if o.Store == nil {
		g.activate()
		return nil
	}
	kept, err := o.Store.State(space)
	if err != nil {
		return fmt.Errorf("reading whether the node is a waiting copy: %w", err)
	}
	g.recallHeard(kept[heardKey])
	g.recallReach(kept[reachedKey])
	if since, waiting := kept[waitingKey]; waiting {
		g.waitSince(string(since))
	} else if o.Continues {
		g.activate()
	}
	return nil
}

// Waits reports whether a store is that of a waiting copy. It is for a process that follows a leader.
// The error is that of the store.
func Waits(s Store) (bool, error) {
	kept, err := s.State(space)
	return kept[waitingKey] != nil, err
}

// Run sends the challenges until ctx ends. The node's listeners must be bound, because the address
// may lead to them.
func (g *Guard) Run(ctx context.Context) {
	if g.o.Inspect || g.o.Store == nil {
		return
	}
	var saving sync.WaitGroup
	defer saving.Wait()
	saving.Go(func() { g.keepHeard(ctx) })
	saving.Go(func() { g.keepReach(ctx) })
	if g.state() == stateAsking {
		g.askFirst(ctx)
	}
	for ctx.Err() == nil {
		next := time.Now().Add(askEvery)
		switch {
		case g.Waiting():
			g.takeOverIfAlone(ctx)
		case time.Since(g.others().last) < watchFor:
			g.askWithin(ctx, askEvery)
		default:
			select {
			case <-time.After(checkEvery):
				g.askWithin(ctx, askEvery)
			case <-g.wake:
			case <-ctx.Done():
			}
		}
		wait.For(ctx, time.Until(next))
	}
}

// askFirst goes from asking to active or waiting. Even a waiting copy's answer holds the process, which
// may be a second copy of an original that gets no traffic.
func (g *Guard) askFirst(ctx context.Context) {
	var who responder
	if g.o.Restored {
		who = g.askThoroughly(ctx)
	} else {
		who = g.askWithin(ctx, briefTimeout)
	}
	if who == anotherIdle || who == anotherActive {
		g.beginWait(ctx)
	} else if ctx.Err() == nil {
		g.activate()
	}
}

// beginWait goes from asking or active to waiting.
func (g *Guard) beginWait(ctx context.Context) {
	g.changing.Lock()
	defer g.changing.Unlock()
	since := g.o.Now().UTC().Format(time.RFC3339)
	if err := g.o.Store.PutState(ctx, space, waitingKey, []byte(since)); err != nil {
		g.o.Logger.Warn("cannot record that this node is a copy, so its next start will ask again", "error", err)
	}
	g.waitSince(since)
}

func (g *Guard) waitSince(since string) {
	g.hold(
		fmt.Sprintf("another process with this node's key answered at %s (%s), so this copy signs nothing and "+
			"contacts nobody", g.o.Address, since),
		"To keep that process, stop this copy. Replacing it loses whatever only that process has, such as newer "+
			"accounts. To replace it, stop it permanently and point the address at this copy, which then continues by "+
			"itself after a minute. If this copy cannot reach itself at that address, as behind a load balancer's "+
			"probe, run `mir admin take-over`")
}

func (g *Guard) hold(why, do string) {
	stopped := &store.StoppedError{Why: why, Do: do, After: askEvery, Kind: store.ErrNotConfirmed}
	g.held.Store(stopped)
	g.decide()
	g.o.Logger.Warn("the local log is not accepting entries", "why", stopped)
}

func (g *Guard) activate() {
	g.allow() // first, so that MayContact never finds the guard neither active nor held
	g.held.Store(nil)
	g.decide()
}

// Waiting reports whether the process is a copy that may still replace its original.
func (g *Guard) Waiting() bool { return !g.o.Inspect && g.Held() != nil }

// Active returns a channel that is closed once the process may act in the node's name.
func (g *Guard) Active() <-chan struct{} { return g.active }

func (g *Guard) state() string {
	if g.Held() != nil {
		return stateWaiting
	}
	select {
	case <-g.active:
		return stateActive
	default:
		return stateAsking
	}
}

// Ready returns why the process is not active, in words that anybody may read, or nil. It never waits.
func (g *Guard) Ready() error {
	if g.state() == stateAsking {
		return errAsking
	}
	return g.Held()
}

// Held returns a *store.StoppedError if the process is known to be a copy, and never waits. While the
// guard is asking, it returns nil. The log is closed then too, because it takes a job to open it.
func (g *Guard) Held() error {
	if stopped := g.held.Load(); stopped != nil {
		return stopped
	}
	return nil
}

// MayContact returns why the process must not connect to another server, or nil. While the guard is
// asking, it waits for the result, which takes a few seconds at most.
func (g *Guard) MayContact(ctx context.Context) error {
	select {
	case <-g.decided:
	case <-ctx.Done():
		return ctx.Err()
	}
	if g.state() == stateAsking {
		return errClosed
	}
	return g.Held()
}

// Close ends the calls of MayContact that still wait. It may be called more than once.
func (g *Guard) Close() { g.decide() }
