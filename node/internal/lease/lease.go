// Package lease decides which process of a node leads.
//
// The database has one lease, which names its holder and has an epoch. Each process has a [Keeper],
// which is in one of two states. [Keeper.Step] does the work of the current state:
//
//	watching  Epoch() == 0  reads the lease, and passes on what its holder announces
//	holding   Epoch() != 0  renews the lease, and announces whether the log takes entries
//
//	watching → holding   The lease has expired, and this process was the first to take it. At the
//	                     start, a process also takes the lease that it held before a crash.
//	holding → watching   A renewal shows that the epoch has ended or that the database has lost
//	                     commits, or the process calls [Keeper.Resign].
//
// A keeper can be wrong about holding the lease, for example after its process was frozen. No
// promise rests on it: the database refuses the writes of an epoch that has ended, and the lease's
// time only decides when another process tries to take over.
package lease

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"sync"
	"time"

	"mirnode/store/kv/postgres"
)

// Starting is why the log takes no entries while the holder has no open parts. That is the case
// while the holder starts, reopens its store or stops. Other processes compare this text.
const Starting = "the process that leads this node is starting"

// Process is the process for which a Keeper acts. Step calls its methods without holding a lock.
type Process interface {
	// Closed returns why the log takes no entries in an epoch that the process holds, or "" if it
	// does. The answer is Starting while the process has no open parts for that epoch.
	Closed(epoch int64) string
	// Hear receives the news of each renewal by another process. It returns false if the process
	// has no open parts that could use the news.
	Hear(News) bool
}

// News is what a process learns when the leader renews the lease.
type News struct {
	Closed string    // why this process must not append to the log, or "" if it may
	Clock  time.Time // the leader's time, or zero if the leader did not announce it
}

// Options describe the process to the others.
type Options struct {
	Name   string           // is for people, and need not be unique
	Lock   string           // identifies a lock that no two running processes can hold; may be ""
	Shared postgres.Shared  // the settings in which the processes must not differ
	Now    func() time.Time // the node's clock
}

// Keeper keeps the lease, or watches it, for one process. Join, Step and Release must be called one
// at a time, and Join first. They may wait for the database's standby. The other methods never wait
// for the database, and are safe for concurrent use.
type Keeper struct {
	db      *postgres.Server
	process Process
	self    postgres.Holder
	now     func() time.Time
	last    postgres.Lease // as it was last read; only Join and Step use it
	taken   int64          // the last epoch that this process took; only Join, Step and Release use it

	mu      sync.Mutex // guards the rest, and is never held while the database is asked
	epoch   int64      // of the lease that this process holds; 0 while it is watching
	leader  Leader
	endTerm context.CancelFunc // ends leader.Term
	logOpen time.Time          // when a renewal last showed that the log takes entries; zero if none did
	// takeover is when a change of leader closed a log that had just been open. It is zero once the
	// log is open again.
	takeover time.Time
	renewed  time.Time // when the lease was last seen to be renewed or taken, by any process
	fault    error     // of the last step
}

// Leader is the process that held the lease when it was last read.
type Leader struct {
	Address string // where the other processes reach it
	// Term ends when the keeper sees another epoch begin. Requests should stop waiting for this
	// leader then, because it may be frozen.
	Term context.Context
}

// NewKeeper returns a keeper that has not yet read the lease.
func NewKeeper(db *postgres.Server, process Process, o Options) *Keeper {
	k := &Keeper{db: db, process: process, now: o.Now, renewed: time.Now(), self: postgres.Holder{
		Name: o.Name, Lock: o.Lock, Shared: o.Shared, Closed: Starting,
	}}
	k.leader.Term, k.endTerm = context.WithCancel(context.Background())
	return k
}

// Join takes the first step for a process that the others reach at address. It returns an error if
// a leader with other settings is running.
func (k *Keeper) Join(address string) error {
	k.self.Address = address
	current, _, err := k.read()
	if err != nil {
		return err
	}
	crashed := current.Lock != "" && current.Lock == k.self.Lock // the holder would still have its lock
	if !current.Live || (crashed && current.Name == k.self.Name) {
		return k.take(current)
	}
	_, err = k.compare(current)
	return err
}

// Step renews the lease, takes it if it has expired, or reads what its holder announces. It should
// be called several times within postgres.LeaseTime.
func (k *Keeper) Step() (err error) {
	if epoch := k.Epoch(); epoch != 0 {
		err = k.renew(epoch)
	} else {
		err = k.watch()
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	k.fault = err
	return err
}

func (k *Keeper) watch() error {
	current, renewed, err := k.read()
	if err != nil {
		return err
	}
	if !current.Live {
		return k.take(current)
	}
	closed, err := k.compare(current)
	if !renewed { // a lease that nobody renews may be that of a restored database
		return err
	}
	if heard := k.process.Hear(News{Closed: closed, Clock: current.Clock}); heard && closed == "" {
		k.setLogOpen(time.Now())
	}
	return err
}

// read reads the lease, and reports whether it was renewed since the last time.
func (k *Keeper) read() (current postgres.Lease, renewed bool, err error) {
	if current, err = k.db.Lease(); err != nil {
		return current, false, err
	}
	before := k.last
	k.last = current
	k.mu.Lock()
	defer k.mu.Unlock()
	k.leader.Address = current.Address
	newTerm := current.Epoch != before.Epoch
	if newTerm {
		k.beginTerm()
	}
	if current.Closed == Starting || newTerm && current.Closed != "" {
		k.beginTakeover()
	}
	renewed = !current.Until.Equal(before.Until)
	if renewed {
		k.renewed = time.Now()
	}
	return current, renewed, nil
}

// compare returns why this process must not append under another holder's lease, or "". Differing
// settings are also an error.
func (k *Keeper) compare(current postgres.Lease) (closed string, _ error) {
	differ := differences(current.Shared, k.self.Shared)
	if differ == "" {
		return current.Closed, nil
	}
	closed = "processes must not differ, and " + differ + ": correct the wrong one. To change the value, stop all " +
		"processes first"
	return closed, fmt.Errorf("%s. The leader is %s", closed, current.Name)
}

// take goes from watching to holding, unless another process is faster.
func (k *Keeper) take(current postgres.Lease) error {
	k.self.Notes = cmp.Or(current.Notes, rand.Text())
	epoch, err := k.db.Take(current, k.self)
	if epoch == 0 {
		return err
	}
	k.taken = epoch
	k.mu.Lock()
	defer k.mu.Unlock()
	k.epoch, k.leader.Address = epoch, k.self.Address
	k.renewed = time.Now()
	k.beginTerm()
	k.beginTakeover()
	return nil
}

// beginTakeover notes that a change of leader has closed the log. It does nothing if a takeover has
// already begun, or if the log was not open recently. The caller holds mu.
func (k *Keeper) beginTakeover() {
	if k.takeover.IsZero() && time.Since(k.logOpen) < takeoverWithin {
		k.takeover = time.Now()
	}
}

// beginTerm ends the last leader's term. The caller holds mu.
func (k *Keeper) beginTerm() {
	k.endTerm()
	k.leader.Term, k.endTerm = context.WithCancel(context.Background())
}

// renew extends the lease, or goes from holding to watching if the epoch has ended. After any other
// error the keeper keeps its epoch, since the database may be back before another process takes it.
func (k *Keeper) renew(epoch int64) error {
	self := k.self
	self.Clock, self.Closed = k.now(), k.process.Closed(epoch)
	err := k.db.Renew(epoch, self, postgres.LeaseTime)
	if err == nil {
		k.mu.Lock()
		k.renewed = time.Now()
		k.mu.Unlock()
	}
	switch {
	case err == nil && self.Closed == "":
		k.setLogOpen(time.Now())
	case errors.Is(err, postgres.ErrRewound):
		k.ForgetLog() // first, so that the next role cannot rely on it
		k.Resign(epoch)
	case errors.Is(err, postgres.ErrDeposed):
		k.Resign(epoch)
	}
	return err
}

// Resign goes from holding to watching, if the keeper still holds that epoch. The lease then expires.
func (k *Keeper) Resign(epoch int64) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.epoch == epoch {
		k.epoch = 0
	}
}

// Release is the last step. It ends a lease that the process holds or has resigned, so that another process can
// take over at once. A process that was refused the data of another node must not keep that node from starting.
func (k *Keeper) Release() {
	if k.taken != 0 {
		_ = k.db.Renew(k.taken, k.self, 0) // if this fails, the lease expires or has a new holder
	}
}

// Epoch returns the epoch of the lease that the process holds, or 0 if it holds none.
func (k *Keeper) Epoch() int64 {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.epoch
}

// Leader returns the process to which a follower forwards requests.
func (k *Keeper) Leader() Leader {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.leader
}

// SawLogOpen reports whether a renewal, by this process or by another, showed within that time that
// the log takes entries.
func (k *Keeper) SawLogOpen(within time.Duration) bool {
	k.mu.Lock()
	defer k.mu.Unlock()
	return !k.logOpen.IsZero() && time.Since(k.logOpen) < within
}

// takeoverWithin is how long a takeover may last before it counts as an outage.
const takeoverWithin = 30 * time.Second

// TakingOver reports whether a leader that was stopping or starting has closed the log within the
// last 30 seconds, and the log has not been open since.
func (k *Keeper) TakingOver() bool {
	k.mu.Lock()
	defer k.mu.Unlock()
	return time.Since(k.takeover) < takeoverWithin
}

// ForgetLog makes SawLogOpen false until the next such renewal. A process calls it when it finds
// that the database has lost commits.
func (k *Keeper) ForgetLog() { k.setLogOpen(time.Time{}) }

func (k *Keeper) setLogOpen(at time.Time) {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.logOpen, k.takeover = at, time.Time{}
}
