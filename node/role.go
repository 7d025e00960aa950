package node

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"mirnode/api"
	"mirnode/backup"
	"mirnode/internal/wait"
	"mirnode/observer"
	"mirnode/protocol"
	"mirnode/store"
	"mirnode/store/kv"
	"mirnode/store/kv/postgres"
	"mirnode/translog"
)

// role is a node's parts as a process has opened them on a database: all of them as the leader, and as a follower those
// for claims.
type role struct {
	*Node
	epoch    int64 // of the lease; 0 for a follower
	db       *postgres.Server
	name     string // of the process
	handlers *api.API
	ctx      context.Context // ends with stop
	stop     func() error
	requests sync.RWMutex           // read-locked by each request
	closed   atomic.Pointer[string] // why the log takes no entries, as the leader said last
	skew     atomic.Int64           // by how much a follower's clock is ahead of the leader's, as a time.Duration

	signed    translog.Checkpoint // the newest that this process saw in earlier roles
	continues bool                // it saw the log take entries, within continueWithin
	observer  atomic.Pointer[observer.Observer]
	observing sync.Map // domains and fingerprints that observe is looking up
}

const starting = "the process that leads this node is starting"

const (
	// continueWithin is how long a process trusts that it knows where the log ends: longer than a failover of the
	// database. After that, as after a start, enough peers must answer before it signs.
	continueWithin = 2 * time.Minute
	// maxSkew bounds the difference between a follower's clock and the leader's, which peers check. One entry from the
	// future would close the log for all processes until then.
	maxSkew = time.Minute
)

func (p *process) openRole(ctx context.Context, epoch int64) (_ *role, err error) {
	if err := backup.CheckCurrent(p.db); err != nil {
		return nil, err
	}
	r := &role{epoch: epoch, db: p.db, name: p.self.Name, signed: p.signed}
	if open := p.open.Load(); open != nil {
		r.continues = time.Since(*open) < continueWithin
	}
	r.Node = &Node{config: p.node.config, logger: p.node.logger, tls: p.node.tls, role: r}
	r.closed.Store(new(starting))
	if r.handlers, err = r.openParts(ctx); err != nil {
		return nil, errors.Join(err, r.Close())
	}
	var cancel context.CancelFunc
	r.ctx, cancel = context.WithCancel(context.WithoutCancel(ctx))
	r.observer.Store(r.Node.observer)
	stopWork := r.work(r.ctx)
	r.stop = func() error {
		r.handlers.EndStreams()
		cancel()
		stopWork()
		// It polls, since Lock would wait without a bound for a slow client.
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
	if o.Shared = (&store.SharedOptions{DB: r.open, Follower: r.follows()}); !r.follows() {
		o.Shared.Appended = r.observe
	}
	o.ProbeInterval, o.Log.Confirm = beat, !r.follows()
	o.Log.Ready = func() error {
		if r.db.Silent() {
			return kv.ErrUnavailable
		}
		if err := r.db.Unsafe(); err != nil {
			return &store.StoppedError{Why: err.Error(), Kind: store.ErrNotConfirmed}
		}
		if why := *r.closed.Load(); r.follows() && why != "" {
			return &store.StoppedError{Why: why, After: time.Second, Kind: store.ErrNotConfirmed}
		}
		return cmp.Or(r.clockDiffers(), r.clocks.Ready())
	}
}

// recall keeps the log closed if it lacks what this process saw in earlier roles. The file of origin.signed_file
// does the same, but may not be writable.
func (r *role) recall(ctx context.Context) error {
	if r == nil || r.signed.Size == 0 {
		return nil
	}
	return r.store.RequireCheckpoint(ctx, r.signed, "this process's memory")
}

// clockDiffers returns an error while a follower's clock is not the leader's.
func (r *role) clockDiffers() error {
	if r == nil {
		return nil
	}
	skew := time.Duration(r.skew.Load()).Abs()
	if skew <= maxSkew {
		return nil
	}
	return &store.StoppedError{
		Why:   fmt.Sprintf("the clocks of this process and of the node's leader differ by %s", skew.Round(time.Second)),
		Do:    "Set the wrong one right; the process goes on by itself then",
		After: 5 * time.Second, Kind: store.ErrNotConfirmed,
	}
}

// observe has the leader look up the key of a claim that another process accepted, since it alone logs observations.
// Peers need them to take the claim once that key is withdrawn.
func (r *role) observe(claim *protocol.Claim) {
	o, domain := r.observer.Load(), claim.Host()
	if o == nil {
		return
	}
	o.Accepted(&protocol.FoundKey{Domain: domain})
	key := [2]string{domain, claim.KeyFingerprint}
	if _, running := r.observing.LoadOrStore(key, true); running {
		return
	}
	go func() { // discovery has a cache, bounds the look-ups, and passes their results to the observer
		defer r.observing.Delete(key)
		for _, pause := range []time.Duration{0, 2 * time.Second, time.Minute} { // it may have just cached the old keys
			if pause > 0 && !wait.For(r.ctx, pause) {
				return
			}
			if _, err := r.discoverer.FindKey(r.ctx, key[0], key[1]); err == nil {
				return
			}
		}
	}()
}
