package node

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"sync/atomic"
	"time"

	"github.com/gofrs/flock"

	"mirnode/internal/serving/rules/problems"
	"mirnode/node/internal/crashes"
	"mirnode/node/internal/server"
	"mirnode/node/internal/settings"
)

// Node is a running node: its listeners, and the backend that they serve. New opens it; Run serves
// and closes it.
type Node struct {
	environment
	listeners  server.Listeners
	backend    backend
	readyLock  *flock.Flock // the ready file, once it is written
	signedLock *flock.Flock // see lockSignedFile
}

// environment is what stays the same for as long as a node runs.
type environment struct {
	config       settings.Effective
	logger       *slog.Logger
	certificates *server.Certificates       // nil for plain HTTP
	stopBegan    *atomic.Pointer[time.Time] // holds nil until the node begins to stop
	problems     *problems.Log
	crashes      *crashes.Counter
}

// backend is what stands behind the listeners: the parts of a node on files, or a process on a
// database.
type backend interface {
	// work starts what the backend does by itself while the listeners serve.
	work(ctx context.Context) (stop func())
	settled() bool // see AwaitStart
	gossipAddress() string
	close() error
}

// New opens the store, binds the listeners and assembles the node. The configuration must have been
// checked. After an error nothing is left open. ctx is only used until New returns.
func New(ctx context.Context, c Config, logger *slog.Logger) (*Node, error) {
	n := &Node{environment: environment{config: settings.Effective{Config: &c}, logger: logger}}
	n.stopBegan = new(atomic.Pointer[time.Time])
	n.crashes = new(crashes.Counter)
	if err := n.open(ctx); err != nil {
		return nil, errors.Join(n.config.Attribute(err), n.Close())
	}
	if err := n.crashes.Start(c.DataDir, n.config.Now()); err != nil {
		logger.Warn("the start cannot be recorded, so crashes may go unnoticed", "error", err)
	}
	return n, nil
}

func (n *Node) open(ctx context.Context) (err error) {
	c := n.config
	if err := c.SetApart(); err != nil {
		return err
	}
	if err := n.lockSignedFile(); err != nil {
		return err
	}
	removeStaleReady(c.ReadyFile)
	if warning := c.UnexpandedWarning(); warning != "" {
		n.logger.Warn(warning)
	}
	if err := c.CheckVariables(); err != nil {
		return err
	}
	if warning := c.ProxyWarning(); warning != "" {
		n.logger.Warn(warning)
	}
	if n.certificates, err = c.Certificates(n.logger); err != nil {
		return err
	}
	if err := os.MkdirAll(c.DataDir, 0o700); err != nil {
		return fmt.Errorf("data_dir: %w", err)
	}
	if err := c.CheckRestored(); err != nil {
		return fmt.Errorf("data_dir: %w", err)
	}
	if err := c.SettleNetwork(ctx); err != nil {
		return err
	}
	n.problems = problems.NewLog(n.logger.With("package", "problems"))
	if c.Store.URL != "" {
		return n.openOnDatabase(ctx)
	}
	return n.openOnFiles(ctx)
}

func (n *Node) openOnFiles(ctx context.Context) error {
	p, err := openParts(ctx, n.environment, sharing{})
	if err != nil {
		return err
	}
	n.backend = p
	return n.listen(ctx, p.api)
}

// openOnDatabase binds the listeners before the process starts, because the lease announces the
// relay's address, and a process that cannot listen must not take the lease.
func (n *Node) openOnDatabase(ctx context.Context) error {
	p, err := connect(n.environment)
	if err != nil {
		return err
	}
	n.backend = p
	unbound := n.listen(ctx, p)
	address, err := n.listeners.BindRelay(ctx, p.relay, p.receiver())
	if err := errors.Join(unbound, err); err != nil {
		return err
	}
	return p.start(ctx, address)
}

func (n *Node) listen(ctx context.Context, routes server.Routes) error {
	options, err := n.config.Listeners()
	if err != nil {
		return err
	}
	options.Certificates, options.Logger = n.certificates, n.logger
	return n.listeners.Bind(ctx, options, routes)
}

// URL returns the URL of the public API on this machine.
func (n *Node) URL() string { return n.listeners.URL() }

// Operator returns the address of the operator's routes: http://ADDR:PORT, unix:PATH, or "" if
// there is none.
func (n *Node) Operator() string { return n.listeners.Operator() }

// GossipAddress returns the address for hints from other nodes, or "".
func (n *Node) GossipAddress() string { return n.backend.gossipAddress() }

// Reload reads the certificate files again, or repeats a failed order of a certificate. It may be called from any goroutine.
func (n *Node) Reload() {
	if n.certificates != nil {
		n.certificates.Reload()
	}
}

// Run serves until ctx ends or a listener fails. Then it stops: it accepts no new connections,
// waits for running requests until the deadline, and closes the store last. It returns nil after a
// stop without errors. It must be called once.
func (n *Node) Run(ctx context.Context) error {
	failed := n.listeners.Serve()
	if n.certificates != nil {
		watching, stop := context.WithCancel(ctx)
		defer stop()
		go n.watchCertificates(watching)
	}
	stopWork := n.backend.work(ctx)
	var fault error
	select {
	case <-ctx.Done():
		n.logger.Info("stopping", "deadline", n.config.ShutdownTimeout)
	case fault = <-failed:
		n.logger.Error("a listener failed", "error", fault)
	}
	n.stopBegan.Store(new(time.Now()))
	stopWork()
	return errors.Join(fault, n.stop(context.WithoutCancel(ctx)))
}

// stop shuts the listeners down, then closes the backend.
func (n *Node) stop(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, n.config.ShutdownTimeout)
	defer cancel()
	for _, err := range n.listeners.Shutdown(ctx) {
		n.logger.Warn("aborted requests at the deadline", "error", err)
	}
	err := n.Close()
	if err == nil {
		n.logger.Info("stopped")
	}
	return err
}

// Close closes a node whose Run was not called. Run does it itself.
func (n *Node) Close() error {
	if n.signedLock != nil {
		defer n.signedLock.Unlock() //nolint:errcheck // the end of the process unlocks it too
		n.signedLock = nil
	}
	n.listeners.Close()
	if err := n.crashes.Stop(); err != nil { // while the backend still has data_dir locked
		n.logger.Warn("the stop cannot be recorded, so it will count as a crash", "error", err)
	}
	if n.backend == nil { // New failed early
		return nil
	}
	return n.backend.close()
}
