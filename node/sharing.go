package node

import (
	"context"
	"fmt"
	"sync"
	"time"

	"mirnode/internal/serving/services/backup"
	"mirnode/internal/serving/view"
	"mirnode/node/internal/lease"
	"mirnode/protocol"
	"mirnode/store"
	"mirnode/store/kv"
	"mirnode/store/kv/postgres"
	"mirnode/translog"
	"mirnode/verifier"
)

// maxSkew bounds the difference between a follower's clock and the leader's, which peers check. One
// entry from the future would close the log for all processes until that time.
const maxSkew = time.Minute

// sharing says how a set of parts shares a database with other processes. The zero value is for a
// node on files.
type sharing struct {
	db      *postgres.Server
	epoch   int64  // of the lease under which the parts lead; 0 for a follower
	process string // the name of the process
	lease   *lease.Keeper
	backups *backup.Database // db, as their source

	signed    translog.Checkpoint   // the newest that the process saw in earlier roles
	continues bool                  // the process saw the log take entries within continueWithin
	appended  func(*protocol.Claim) // is told of the claims that other processes append; may be nil
	askLeader func(id string)       // has the leader look up an issuer or an assertion; nil unless following
	contact   *contact              // with the leader; nil unless following
	followers *followers            // nil unless leading
}

func (s sharing) onDatabase() bool { return s.db != nil }

func (s sharing) follows() bool { return s.onDatabase() && s.epoch == 0 }

func (s sharing) role() view.Role {
	if s.follows() {
		return view.Follower
	}
	return view.Leader
}

// open returns one of the node's DBs. On files it returns nil, and the caller opens its file.
func (s sharing) open(name string) kv.Shared {
	if !s.onDatabase() {
		return nil
	}
	return s.db.DB(name, s.epoch)
}

// checkMark reports whether the data is in a database that shows that it has not been restored.
func (s sharing) checkMark() (unchanged bool, renew func()) {
	if !s.onDatabase() {
		return false, func() {}
	}
	return s.db.CheckMark(s.epoch)
}

// shareStore changes the options of the store for a database. Only the leader has the peers confirm
// where the log ends; a follower waits for the leader instead.
func (p *parts) shareStore(o *store.Options) {
	s := p.sharing
	o.Shared = &store.SharedOptions{
		DB: s.open, Follower: s.follows(), Refuses: p.refuseRevoked,
		Followed: p.runtime.Follows, Changed: p.runtime.Changed,
	}
	if s.appended != nil {
		o.Shared.Appended = func(claim *protocol.Claim) {
			p.runtime.Appended(claim)
			s.appended(claim)
		}
	}
	o.ProbeInterval = beat
	o.Log.Confirm, o.Log.Ready = !s.follows(), p.mayAppend
}

// refuseRevoked checks a claim's key once more when a follower commits the claim. The follower has
// verified it without asking the database, so it may not have known of a revocation.
func (p *parts) refuseRevoked(claim *protocol.Claim) error {
	if p.keyFacts.Status.Revoked(claim.Host(), claim.KeyFingerprint) {
		return verifier.RevokedKey(claim.Host())
	}
	return nil
}

// mayAppend returns why a process on a database must not append to the log now, or nil.
func (p *parts) mayAppend() error {
	if p.sharing.db.Silent() {
		return kv.ErrUnavailable
	}
	if err := p.sharing.db.Unsafe(); err != nil {
		return &store.StoppedError{Why: err.Error(), Kind: store.ErrNotConfirmed}
	}
	if why := p.leader.closed(); p.sharing.follows() && why != "" {
		return &store.StoppedError{Why: why, After: time.Second, Kind: store.ErrNotConfirmed}
	}
	if err := p.leader.clockDiffers(); err != nil {
		return err
	}
	return p.clocks.Ready()
}

// recallSigned keeps the log closed if it lacks what the process saw in earlier roles. The file of
// origin.signed_file does the same, but may not be writable.
func (p *parts) recallSigned(ctx context.Context) error {
	if p.sharing.signed.Size == 0 {
		return nil
	}
	return p.store.RequireCheckpoint(ctx, p.sharing.signed, "this process's memory")
}

// leaderNews is what a follower last heard from the leader. The zero value has heard nothing. It is
// safe for concurrent use.
type leaderNews struct {
	mu    sync.Mutex
	heard bool
	why   string        // the log takes no entries; "" if it does
	skew  time.Duration // by how much this process's clock is ahead of the leader's
}

func (l *leaderNews) hear(news lease.News, now time.Time) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.heard, l.why = true, news.Closed
	if !news.Clock.IsZero() {
		l.skew = now.Sub(news.Clock)
	}
}

// closed returns why the log takes no entries, or "" if the leader said that it does.
func (l *leaderNews) closed() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	if !l.heard {
		return lease.Starting
	}
	return l.why
}

// hasStarted reports whether the leader was heard after it had opened its parts.
func (l *leaderNews) hasStarted() bool { return l.closed() != lease.Starting }

// clockDiffers returns an error while this process's clock is too far from the leader's.
func (l *leaderNews) clockDiffers() error {
	l.mu.Lock()
	skew := l.skew.Abs()
	l.mu.Unlock()
	if skew <= maxSkew {
		return nil
	}
	return &store.StoppedError{
		Why:   fmt.Sprintf("the clocks of this process and of the node's leader differ by %s", skew.Round(time.Second)),
		Do:    "Correct the wrong clock, and the process will continue by itself",
		After: 5 * time.Second, Kind: store.ErrNotConfirmed,
	}
}
