package node

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"mirnode/internal/base/wait"
	"mirnode/internal/serving/services/backup"
	"mirnode/internal/serving/services/observer"
	"mirnode/protocol"
	"mirnode/store"
)

// role is a set of parts that a process has opened for one epoch of the lease, or for following.
type role struct {
	epoch    int64 // 0 for a follower
	parts    *parts
	requests sync.RWMutex // each request holds the read lock; close takes the write lock and keeps it

	// notes is the lease's Notes from before a follower's parts were opened. Their memory is complete
	// for as long as the lease has the same.
	notes  string
	taking sync.Mutex    // held by takeIn
	taken  atomic.Uint64 // one more than the store's Taken when takeIn last succeeded

	ctx      context.Context // ends with close
	cancel   context.CancelFunc
	stopWork func()

	// observer is set last, because the store may call observe while the parts are being opened.
	observer  atomic.Pointer[observer.Observer]
	observing sync.Map // the domains and fingerprints that observe is looking up
}

// newRole opens the parts of a leader or of a follower, and starts their work.
func (p *process) newRole(ctx context.Context, epoch int64) (_ *role, err error) {
	if err := backup.CheckCurrent(p.db); err != nil {
		return nil, err
	}
	r := &role{epoch: epoch}
	s := sharing{
		db: p.db, epoch: epoch, process: p.name, lease: p.lease, backups: p.backups,
		signed: p.signed, continues: p.lease.SawLogOpen(continueWithin),
	}
	if s.follows() {
		current, err := p.db.Lease()
		if err != nil {
			return nil, err
		}
		r.notes, s.askLeader = current.Notes, p.errands.add
		s.contact = &p.contact
	} else {
		s.appended = r.observe
		s.followers = &p.followers
	}
	if r.parts, err = openParts(ctx, p.environment, s); err != nil {
		return nil, err
	}
	r.ctx, r.cancel = context.WithCancel(context.WithoutCancel(ctx))
	r.observer.Store(r.parts.observer)
	r.stopWork = r.parts.work(r.ctx)
	return r, nil
}

// catchUp reads what the other processes wrote. After store.ErrBehind or store.ErrStale, the role
// must be replaced.
func (r *role) catchUp(ctx context.Context) error {
	if err := r.refresh(); err != nil || !r.parts.sharing.follows() {
		return err
	}
	if err := r.takeIn(); err != nil {
		return err
	}
	return r.parts.store.Relearned(ctx)
}

// prepareRead returns nil once the role can answer a reader as the node's leader would.
func (r *role) prepareRead() error {
	if err := r.refresh(); err != nil {
		return err
	}
	if err := r.takeIn(); err != nil || !r.parts.sharing.follows() {
		return err
	}
	return r.parts.answersLikeLeader()
}

// takeIn does nothing unless the store has found commits of other processes. They may be those of a
// new leader, so it then asks the database who leads. A leader's role fails if it has been replaced,
// and a follower's passes the news to its services.
func (r *role) takeIn() error {
	wanted := r.parts.store.Taken()
	if r.taken.Load() > wanted {
		return nil
	}
	r.taking.Lock()
	defer r.taking.Unlock()
	if r.taken.Load() > wanted {
		return nil
	}
	taken, db := r.parts.store.Taken(), r.parts.sharing.db
	var err error
	if r.parts.sharing.follows() {
		err = r.follow()
	} else {
		err = db.Holds(r.epoch)
	}
	if err == nil {
		r.taken.Store(taken + 1)
	}
	return err
}

func (r *role) follow() error {
	current, err := r.parts.sharing.db.Lease()
	if err != nil {
		return err
	}
	if current.Notes != r.notes {
		return store.ErrStale // the lease was replaced, so things may have changed without a note
	}
	return r.parts.runtime.Follow(r.ctx)
}

// refresh makes every acknowledged write of the other processes visible.
func (r *role) refresh() error { return r.parts.store.Refresh() }

// confirmLead is refresh for a request that only the leader may answer. It first asks the database
// whether the epoch still holds, since a leader that was frozen has missed what its successor revoked.
func (r *role) confirmLead() error {
	if err := r.parts.sharing.db.Holds(r.epoch); err != nil {
		return err
	}
	return r.refresh()
}

// close ends the role's work, gives running requests some time to finish, and closes the parts. A
// request that takes longer is answered with 503.
func (r *role) close(patience time.Duration) error {
	r.parts.api.EndStreams()
	if r.epoch != 0 { // a leader's work must not go on meanwhile, whereas a follower's serves its readers
		r.cancel()
	}
	// This polls because Lock would wait for a slow client without a bound.
	for end := time.Now().Add(patience); !r.requests.TryLock() && time.Now().Before(end); {
		time.Sleep(5 * time.Millisecond)
	}
	r.cancel()
	r.stopWork()
	return r.parts.close()
}

// observe makes the leader look up the key of a claim that another process accepted, since only the
// leader logs observations. Peers need them to accept the claim once that key is withdrawn.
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
			if _, err := r.parts.discoverer.FindKey(r.ctx, key[0], key[1]); err == nil {
				return
			}
		}
	}()
}
