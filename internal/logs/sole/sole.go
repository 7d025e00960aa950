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
// can keep a node down. A [Guard] has these states:
//
//	asking      → active    Nobody has answered, or the process itself has.
//	asking      → waiting   Another process has answered. The store remembers this state.
//	waiting     → active    The process itself has answered, or the operator calls for a takeover
//	                        and no other process answers.
//	inspecting              The operator has chosen this state, and it never ends.
//
// Until the guard is active, the node runs no jobs ([Guard.Active]), signs nothing ([Guard.Held]) and
// contacts nobody ([Guard.MayContact]).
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
)

const (
	briefTimeout    = 2 * time.Second
	thoroughTimeout = 5 * time.Second
	thoroughRounds  = 4
	askEvery        = 5 * time.Second // at a waiting copy

	// The store's state has this value while the node waits: the time at which it met the original.
	space, waitingKey = "copy", "waiting"
)

// ErrOriginalAnswers refuses a takeover that would fork the log.
var ErrOriginalAnswers = errors.New("another process with this node's key still answers")

var errClosed = errors.New("the node is stopping")

// State keeps a waiting copy waiting across its restarts. [*store.Store] implements it.
type State interface {
	State(space string) (map[string][]byte, error)
	PutState(ctx context.Context, space, key string, value []byte) error
}

// Options describe the node that a Guard protects.
type Options struct {
	Key     ed25519.PrivateKey
	Address string // the node's public URL, without a final slash
	// Fetch returns the bounded body at a URL. It must use a new connection each time.
	Fetch func(ctx context.Context, url string) ([]byte, error)
	// State is nil for a process that never asks, because it has no log or follows a leader.
	State State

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
	decide          func()     // closes decided, once
	changing        sync.Mutex // keeps the stored state and the one in memory in step
}

// New returns a guard in the state asking, which the parts that are opened before the store can use.
func New() *Guard {
	g := &Guard{id: rand.Text(), active: make(chan struct{}), decided: make(chan struct{})}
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
	if o.State == nil {
		g.activate()
		return nil
	}
	kept, err := o.State.State(space)
	if err != nil {
		return fmt.Errorf("reading whether the node is a waiting copy: %w", err)
	}
	if since, waiting := kept[waitingKey]; waiting {
		g.waitSince(string(since))
	} else if o.Continues {
		g.activate()
	}
	return nil
}

// Run asks the public address until the guard is active or ctx ends. The node's listeners must be
// bound, because the address may lead to them.
func (g *Guard) Run(ctx context.Context) {
	if g.o.Inspect || g.isActive() {
		return
	}
	if g.Held() == nil {
		g.askFirst(ctx)
	}
	for pause := time.Duration(0); !g.isActive() && wait.For(ctx, pause); pause = askEvery {
		if g.askThoroughly(ctx) != itself {
			continue
		}
		if err := g.endWait(ctx); err != nil && ctx.Err() == nil {
			g.o.Logger.Error("this copy answers at the public address, but cannot take over", "error", err)
		}
	}
}

// askFirst goes from asking to active or waiting.
func (g *Guard) askFirst(ctx context.Context) {
	ask := g.askBriefly
	if g.o.Restored {
		ask = g.askThoroughly
	}
	if ask(ctx) != another {
		if ctx.Err() == nil {
			g.activate()
		}
		return
	}
	since := g.o.Now().UTC().Format(time.RFC3339)
	if err := g.o.State.PutState(ctx, space, waitingKey, []byte(since)); err != nil {
		g.o.Logger.Warn("cannot record that this node is a copy, so its next start will ask again", "error", err)
	}
	g.waitSince(since)
}

func (g *Guard) waitSince(since string) {
	g.hold(
		fmt.Sprintf("another process with this node's key answered at %s (%s), so this copy signs nothing and "+
			"contacts nobody", g.o.Address, since),
		"To replace that process, stop it permanently and point the address at this copy, which then continues by "+
			"itself. If this copy cannot reach its own address, also run `mir admin take-over`")
}

func (g *Guard) hold(why, do string) {
	stopped := &store.StoppedError{Why: why, Do: do, After: askEvery, Kind: store.ErrNotConfirmed}
	g.held.Store(stopped)
	g.decide()
	g.o.Logger.Warn("the local log is not accepting entries", "why", stopped)
}

func (g *Guard) activate() {
	close(g.active) // first, so that MayContact never finds the guard neither active nor held
	g.held.Store(nil)
	g.decide()
}

// TakeOver goes from waiting to active, and reports whether the guard was waiting. It repeats the
// challenge first, which takes up to five seconds. The error is ErrOriginalAnswers, that of ctx or
// the store, or that of Held at a copy for inspection.
func (g *Guard) TakeOver(ctx context.Context) (waited bool, _ error) {
	if !g.Waiting() {
		return false, g.Held()
	}
	if g.askThoroughly(ctx) == another {
		return false, fmt.Errorf("%w at %s", ErrOriginalAnswers, g.o.Address)
	}
	if err := ctx.Err(); err != nil {
		return false, err
	}
	err := g.endWait(ctx)
	return err == nil, err
}

// endWait makes a waiting guard active without asking.
func (g *Guard) endWait(ctx context.Context) error {
	g.changing.Lock()
	defer g.changing.Unlock()
	if !g.Waiting() {
		return nil
	}
	if err := g.o.State.PutState(ctx, space, waitingKey, nil); err != nil {
		return err
	}
	g.activate()
	g.o.Logger.Info("this copy has taken over as the node", "address", g.o.Address)
	return nil
}

// Waiting reports whether the process is a copy that may still replace its original.
func (g *Guard) Waiting() bool { return !g.o.Inspect && g.Held() != nil }

// Active returns a channel that is closed once the process may act in the node's name.
func (g *Guard) Active() <-chan struct{} { return g.active }

func (g *Guard) isActive() bool {
	select {
	case <-g.active:
		return true
	default:
		return false
	}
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
	if err := g.Held(); err != nil || g.isActive() {
		return err
	}
	return errClosed
}

// Close ends the calls of MayContact that still wait. It may be called more than once.
func (g *Guard) Close() { g.decide() }
