package node

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/gofrs/flock"

	"mirnode/api"
	"mirnode/internal/base/wait"
	"mirnode/internal/serving/services/backup"
	"mirnode/node/internal/lease"
	"mirnode/node/internal/server"
	"mirnode/store"
	"mirnode/store/kv"
	"mirnode/store/kv/postgres"
	"mirnode/translog"
)

const (
	// beat is how often a process renews or reads the lease, and reads what others wrote.
	beat = 200 * time.Millisecond
	// startPatience is how long a start waits for the leader, or for the database to come back.
	startPatience = time.Minute
	// continueWithin is how long a process trusts that it knows where the log ends, which is longer
	// than a failover of the database. After that, as after a start, enough peers must answer before
	// it signs.
	continueWithin = 2 * time.Minute
	// handOverWithin is how long a new leader's earlier role answers readers at most.
	handOverWithin = time.Minute
	// How long a role that is closed waits for its requests. The next role waits for the end of the
	// open one, whereas nothing waits for a retired one.
	rolePatience, retiredPatience = time.Second, 30 * time.Second
)

// process is one of the processes of a node on a database. It keeps the role open that fits the
// lease. The package comment describes its states and its loops.
type process struct {
	environment
	name    string // its host and data_dir
	db      *postgres.Server
	backups *backup.Database
	folder  *flock.Flock // data_dir, locked
	lease   *lease.Keeper
	relay   *server.Relay

	streams    context.Context // ends the streams that the process forwards
	endStreams context.CancelFunc

	replicationLoop, leaseLoop, roleLoop, errandLoop loop
	errands                                          errands
	closing                                          sync.WaitGroup // for retired roles

	contactLoop loop
	contact     contact
	followers   followers
	contactLost bool // the fault has been logged; only the contact loop uses it

	// signed is the newest checkpoint of the local log in any earlier role. Only the role loop uses it.
	signed translog.Checkpoint
	// opened is when the open role was opened. Only the role loop uses it.
	opened time.Time

	// Only the role loop changes these, in enter and setRetired. Others read them through current,
	// readers and routes.
	mu      sync.Mutex
	state   state
	role    *role
	retired *role    // the follower's role that answers readers while the process takes the lead
	lastAPI *api.API // of the role that was opened last
}

// state is one of the states in the package comment.
type state int

const (
	opening   state = iota // no role is open yet
	following              // a follower's role is open
	leading                // the role for the epoch that the process holds is open
	outdated               // the open role does not fit the lease
	failed                 // the last attempt to open a role failed
)

// current returns the state of the process and its role, which is nil in the states opening and failed.
func (p *process) current() (state, *role) {
	p.mu.Lock()
	s, r := p.state, p.role
	p.mu.Unlock()
	if r != nil && r.epoch != p.lease.Epoch() { // the lease loop causes this transition
		return outdated, r
	}
	return s, r
}

// readers returns the roles that may answer a reader, in the order in which to try them. Either may be nil.
func (p *process) readers() [2]*role {
	p.mu.Lock()
	defer p.mu.Unlock()
	return [2]*role{p.retired, p.role}
}

// routes returns an API that can say who serves a request. Its role may have been closed, so it must
// not serve the request itself. There is one as soon as start has succeeded.
func (p *process) routes() *api.API {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.lastAPI
}

func (p *process) enter(s state, r *role) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.state, p.role = s, r
	if r != nil {
		p.lastAPI = r.parts.api
	}
}

// start joins the other processes, which reach this one at address, and opens the first role. The
// caller must call close even after an error.
func (p *process) start(ctx context.Context, address string) error {
	if err := p.lease.Join(address); err != nil {
		return fmt.Errorf("store.url: %w", err)
	}
	p.replicationLoop.start(ctx, p.logger, func(context.Context) error { return p.checkReplication() })
	p.leaseLoop.start(ctx, p.logger, func(context.Context) error { return p.lease.Step() })
	deadline := time.Now().Add(startPatience)
	err := p.keepRole(ctx)
	if errors.Is(err, kv.ErrUnavailable) {
		p.logger.Info("waiting for the leader or the database", "why", err, "patience", startPatience)
	}
	for errors.Is(err, kv.ErrUnavailable) && time.Now().Before(deadline) && wait.For(ctx, beat) {
		err = p.keepRole(ctx)
	}
	if err != nil {
		return err
	}
	p.roleLoop.start(ctx, p.logger, p.keepRole)
	p.errandLoop.start(ctx, p.logger, p.runErrands)
	p.contactLoop.start(ctx, p.logger, p.callLeader)
	return nil
}

// checkReplication is the step of the replication loop. It finds out whether the database can take
// writes safely.
func (p *process) checkReplication() error {
	if err := p.db.CheckReplication(); err != nil {
		return err
	}
	return p.db.Diagnose()
}

// keepRole is the step of the role loop. It keeps a role that fits the lease, and replaces any other.
func (p *process) keepRole(ctx context.Context) error {
	s, r := p.current()
	switch s {
	case following, leading:
		p.keepRetired(r)
		err := r.catchUp(ctx)
		if errors.Is(err, store.ErrBehind) {
			p.lease.ForgetLog()
			p.logger.Error("the database is behind this process: it was restored, or an asynchronous standby " +
				"was promoted")
		} else if !errors.Is(err, store.ErrStale) {
			return err // the role stays, even while the database is away
		}
	case outdated, opening, failed: // the process needs a new role
	}
	if s == outdated && r.epoch == 0 {
		p.retireRole(r)
	} else if err := p.closeRole(); err != nil {
		p.logger.Warn("closing the last role", "error", err)
	}
	return p.openRole(ctx)
}

// retireRole goes from outdated to opening, and keeps the follower's role for readers.
func (p *process) retireRole(r *role) {
	r.parts.leader.hear(lease.News{Closed: lease.Starting}, p.config.Now())
	p.setRetired(r)
	p.enter(opening, nil)
	r.parts.runtime.Retire()
	p.remember(r)
}

// keepRetired closes the retired role once the open one answers readers just as well. A new leader
// needs a moment to open its log and to build the index for proofs.
func (p *process) keepRetired(open *role) {
	retired := p.readers()[0]
	if retired == nil {
		return
	}
	warm := open.parts.store.Ready() == nil && !open.parts.index.CatchingUp()
	if warm || time.Since(p.opened) > handOverWithin || retired.prepareRead() != nil {
		p.setRetired(nil)
		return
	}
	retired.parts.leader.hear(lease.News{Closed: p.Closed(open.epoch)}, p.config.Now())
}

// setRetired replaces the retired role, and closes the earlier one in the background.
func (p *process) setRetired(r *role) {
	p.mu.Lock()
	earlier := p.retired
	p.retired = r
	p.mu.Unlock()
	if earlier != nil {
		p.closing.Go(func() {
			if err := earlier.close(retiredPatience); err != nil {
				p.logger.Warn("closing the last role", "error", err)
			}
		})
	}
}

// openRole goes from opening or failed to the role that fits the lease, or to failed.
func (p *process) openRole(ctx context.Context) error {
	epoch := p.lease.Epoch()
	r, err := p.newRole(ctx, epoch)
	switch {
	case err != nil:
		p.enter(failed, nil)
		if !errors.Is(err, kv.ErrUnavailable) {
			p.lease.Resign(epoch) // another process may do better
		}
		return err
	case epoch == 0:
		p.enter(following, r)
	default:
		p.enter(leading, r)
	}
	p.opened = time.Now()
	p.logger.Info("this process has its role", "leads", epoch != 0, "lease", epoch)
	return nil
}

// closeRole goes to opening if a role is open.
func (p *process) closeRole() error {
	_, r := p.current()
	if r == nil {
		return nil
	}
	p.enter(opening, nil)
	defer p.remember(r)
	return r.close(rolePatience)
}

// remember notes how far a role saw the log.
func (p *process) remember(r *role) {
	if own, _ := r.parts.store.LogStatus(p.config.LogOrigin().String()); own.Checkpoint.Size > p.signed.Size {
		p.signed = own.Checkpoint
	}
}

// Closed tells the lease loop what to announce to the followers. See [lease.Process].
func (p *process) Closed(epoch int64) string {
	_, r := p.current()
	if r == nil || r.epoch != epoch || p.stopsSlowly() {
		return lease.Starting
	}
	switch err := r.parts.store.Ready(); {
	case errors.Is(err, store.ErrClosed): // the role has been closed meanwhile
		return lease.Starting
	case r.parts.writesStalled():
		return lease.ErrNoWrites.Error()
	case errors.Is(err, store.ErrReadOnly): // followers show this to the public, so it must not have the cause
		return store.ErrReadOnly.Error()
	case err != nil:
		return err.Error()
	}
	return ""
}

// cannotWrite reports whether the database has taken no writes for 30 seconds. Asking it anything may then take long.
func (p *process) cannotWrite() bool {
	_, r := p.current()
	return p.lease.Lapsed() != nil || (r != nil && r.parts.writesStalled())
}

// Hear passes the leader's news from the lease loop to the open role. See [lease.Process].
func (p *process) Hear(news lease.News) bool {
	p.contact.hear(news)
	_, r := p.current()
	if r == nil {
		return false
	}
	r.parts.leader.hear(news, p.config.Now())
	return true
}

// work has nothing to start, since each role works from the moment that it is open.
func (p *process) work(context.Context) (stop func()) { return func() {} }

func (p *process) gossipAddress() string {
	_, r := p.current()
	if r == nil {
		return ""
	}
	return r.parts.gossipAddress()
}

// close closes the role while the lease is still being renewed, so that the role's last writes
// succeed. If the database does not answer within shutdown_timeout, close cuts the connections.
func (p *process) close() error {
	impatient := time.AfterFunc(p.config.ShutdownTimeout, p.db.Close)
	defer impatient.Stop()
	p.contactLoop.stop()
	p.errandLoop.stop()
	p.roleLoop.stop()
	p.setRetired(nil)
	err := p.closeRole()
	p.closing.Wait()
	p.leaseLoop.stop()
	p.replicationLoop.stop()
	p.lease.Release()
	p.db.Close()
	_ = p.folder.Unlock()
	return err
}
