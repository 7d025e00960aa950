package node

import (
	"context"
	"errors"
	"fmt"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"mirnode/api"
	"mirnode/internal/masterkey"
	"mirnode/internal/secret"
	"mirnode/observer"
	"mirnode/protocol"
	"mirnode/store"
	"mirnode/store/kv"
	"mirnode/store/kv/postgres"
)

func (c *Config) databaseSettings() []Setting {
	return []Setting{
		text("store.url", "URL", "a PostgreSQL database for all data, which several processes may share", &c.Store.URL),
		text("store.listen", "ADDR:PORT", "with store.url: where the node's other processes reach this one",
			&c.Store.Listen),
		toggle("store.synchronous", "your word that a failover loses no commit, if the database hides its standbys",
			&c.Store.Synchronous),
	}
}

// ErrInDatabase is returned for work on the files of a node that has none.
var ErrInDatabase = errors.New("with store.url the data is in PostgreSQL: use its own tools")

func (c *Config) checkDatabase() error {
	if c.Store.URL == "" {
		return nil
	}
	if err := postgres.CheckURL(c.Store.URL); err != nil {
		return fmt.Errorf("store.url: %w", err)
	}
	host, _, _ := net.SplitHostPort(c.Store.Listen)
	switch {
	case c.Domain == "" || c.NodeKey == "" || c.Accounts.KeyFile == "":
		return errors.New("store.url needs domain, node_key and accounts.key_file, with the same keys for all processes")
	case host == "" || net.ParseIP(host).IsUnspecified():
		return errors.New("store.listen: write an address that the other processes reach, as in 10.0.0.5:7947")
	case c.Backup.Dir != "":
		return fmt.Errorf("backup.dir: %w", ErrInDatabase)
	}
	if _, err := masterkey.Read(c.Accounts.KeyFile, false); err != nil {
		return fmt.Errorf("accounts.key_file: %w; `openssl rand -hex 32` makes one for all processes", secret.File(err))
	}
	return nil
}

// role is a node's parts as a process has opened them on a database: all of them as the leader, and as a follower those
// for claims.
type role struct {
	*Node
	epoch    int64 // of the lease; 0 for a follower
	db       *postgres.Server
	handlers *api.API
	stop     func() error
	requests sync.RWMutex           // read-locked by each request
	closed   atomic.Pointer[string] // why the log takes no entries, as the leader said last
	observer atomic.Pointer[observer.Observer]
}

const starting = "the process that leads this node is starting"

func (p *process) openRole(ctx context.Context, epoch int64) (_ *role, err error) {
	r := &role{epoch: epoch, db: p.db}
	r.Node = &Node{config: p.node.config, logger: p.node.logger, tls: p.node.tls, role: r}
	r.closed.Store(new(starting))
	if r.handlers, err = r.openParts(ctx); err != nil {
		return nil, errors.Join(err, r.Close())
	}
	r.observer.Store(r.Node.observer)
	stopWork := r.work(context.WithoutCancel(ctx))
	r.stop = func() error {
		r.handlers.EndStreams()
		stopWork()
		for end := time.Now().Add(time.Second); !r.requests.TryLock() && time.Now().Before(end); {
			time.Sleep(5 * time.Millisecond) // later answers are 503
		}
		return r.Close()
	}
	return r, nil
}

func (r *role) follows() bool { return r != nil && r.epoch == 0 }

// open returns one of the node's DBs; nil without a database, for a file.
func (r *role) open(name string) kv.Shared {
	if r == nil {
		return nil
	}
	return r.db.DB(name, r.epoch)
}

// share changes the options of the store for this role.
func (r *role) share(o *store.Options) {
	o.Shared = &store.SharedOptions{DB: r.open, Follower: r.follows(), Appended: func(domain string) {
		r.observer.Load().Accepted(&protocol.FoundKey{Domain: domain})
	}}
	o.ProbeInterval, o.Log.Confirm = beat, !r.follows()
	o.Log.Ready = func() error {
		if err := r.db.Unsafe(); err != nil {
			return &store.StoppedError{Why: err.Error(), Kind: store.ErrNotConfirmed}
		}
		if why := *r.closed.Load(); r.follows() && why != "" {
			return &store.StoppedError{Why: why, After: time.Second, Kind: store.ErrNotConfirmed}
		}
		return r.clocks.Ready()
	}
}
