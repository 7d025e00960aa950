package store

import (
	"context"
	"errors"
	"runtime"
	"time"

	"golang.org/x/sync/semaphore"

	"mirnode/protocol"
	"mirnode/store/internal/index"
)

// request is work for the committer: records of this node to append, or anything else.
type request struct {
	ctx   context.Context // the caller's; a request whose caller has gone before it is begun is dropped
	items []item
	// work is anything else that is done within a transaction. If it refuses, it must have changed
	// nothing, and the caller gets that error. If it fails, the transaction ends. It must not read
	// the index: lookups and relations name before what it looks up there.
	work    func(t *transaction) (refused, failed error)
	lookups []*index.Lookup
	// mirrored are the claims that work may store: see expectEvents.
	mirrored []*protocol.Claim
	// relations are those of items, or of the items that work appends: see relate.
	relations []*relation
	allOrNone bool // all items are appended, or none
	// waitForResult makes the caller wait for the answer even if its context ends: a caller that
	// holds a lock meanwhile must know whether the records are written.
	waitForResult bool
	// about are the artifacts of records with CheckPreconditions. Of two such requests about one
	// artifact, the second is checked after the first is written.
	about  [][32]byte
	mirror bool // it comes from a mirror, after clients' requests
	weight int  // its share of a transaction, in claims
	bytes  int64
	answer chan answer // capacity 1
}

type answer struct {
	appended   []Appended
	treeAppend *treeAppend // of the transaction; nil: the local log got no entries
	err        error
}

// queueFor returns the queue that a request waits in, and the quota of bytes for it.
func (s *Store) queueFor(r *request) (*semaphore.Weighted, chan *request) {
	if r.mirror {
		return s.mirrorQuota, s.mirrored
	}
	return s.queued, s.queue
}

// Ready returns nil if the store takes this node's own records. Else it returns ErrClosed;
// ErrReadOnly with the cause while the disk takes no writes, which is a *StalledError once commits
// have failed or hung for 30 seconds; ErrReadOnly with a *CorruptError after damage in log.db, until
// the store is closed; ErrIndexing with one while a damaged index is rebuilt; ErrNotConfirmed before
// StartWriting; ErrFrozen if the local log is frozen. In the last two cases mirrors go on.
func (s *Store) Ready() error {
	if err := s.writable(); err != nil {
		return err
	}
	return s.localReady()
}

// writable returns nil if the store takes writes at all.
func (s *Store) writable() error {
	if s.stopping() {
		return ErrClosed
	}
	return errors.Join(s.index().Healthy(), s.db.Healthy(), s.fault.err(), s.refusal())
}

// commitLoop is the committer: it takes the requests that wait, writes them in one transaction,
// answers, and begins again. It needs no timer: while one transaction syncs, the requests of the
// next one gather.
func (s *Store) commitLoop() {
	defer s.routines.Done()
	defer close(s.stopped)
	var probe <-chan time.Time // set while a write fault lasts
	for {
		mirrored := s.mirrored
		if s.crowded() {
			mirrored = nil // the rest of the room is for this node's own clients
			notify(s.flushWanted)
		}
		var first *request
		select {
		case <-s.quit:
			s.refuseWaiting()
			return
		case <-probe:
			probe = nil
			s.probe()
			s.fault.probed = time.Now()
		case <-s.flushed: // there is room for mirrors again
		case <-s.fault.changed: // requests are refused from now on
		case first = <-s.queue:
		case first = <-mirrored:
		}
		if first != nil {
			if !first.mirror && first.weight <= MaxAppendRecords { // batches fill a commit by themselves
				s.letArrive()
			}
			requests := s.gather(first)
			s.fault.commits.begin() // a flush that hangs holds the requests up just as a commit would
			s.throttle(requests)
			s.commit(requests)
			s.fault.commits.idle()
		}
		if probe == nil {
			probe = s.nextProbe()
		}
	}
}

// letArrive lets the goroutines run that are ready to, for as long as they add requests. On a fast disk
// a commit would else begin after a few claims, and it costs the processor as much as several claims.
// An idle node loses no time by it.
func (s *Store) letArrive() {
	const maxYields = 4
	for range maxYields {
		before := len(s.queue)
		if runtime.Gosched(); len(s.queue) == before {
			return
		}
	}
}

// refuseWaiting answers requests that were not begun.
func (s *Store) refuseWaiting() {
	for {
		select {
		case r := <-s.queue:
			s.reply(r, answer{err: ErrClosed})
		case r := <-s.mirrored:
			s.reply(r, answer{err: ErrClosed})
		default:
			return
		}
	}
}

const (
	// mirrorShare and mirrorBytes are what mirrors' requests may take of a transaction. They bound
	// how long a client's request waits for them.
	mirrorShare = maxCommitClaims / 2
	mirrorBytes = maxCommitBytes / 4
	// crowdedShare: while the memtables are crowded, one of so many transactions takes one request
	// of a mirror, so that mirrors do not starve.
	crowdedShare = 16
)

// gather takes further requests that wait, up to the bounds of a transaction: those of clients
// first, then those of mirrors up to their share.
func (s *Store) gather(first *request) []*request {
	requests, claims, bytes := []*request{first}, first.weight, first.bytes
	take := func(from chan *request, claimsTo int, bytesTo int64) {
		for claims < claimsTo && bytes < bytesTo {
			select {
			case r := <-from:
				requests = append(requests, r)
				claims += r.weight
				bytes += r.bytes
			default:
				return
			}
		}
	}
	take(s.queue, maxCommitClaims, maxCommitBytes)
	s.rounds++
	switch {
	case !s.crowded():
		local := claims
		if first.mirror {
			local -= first.weight
		}
		take(s.mirrored, max(min(local+mirrorShare, maxCommitClaims), claims+1), mirrorBytes+bytes)
	case s.rounds%crowdedShare == 0:
		take(s.mirrored, claims+1, bytes+1)
	}
	return requests
}

// join adds the requests of clients that arrived while a batch waited for the database's lock. That
// takes a round trip, or the commits of other processes. Preconditions are checked before a
// transaction, so requests that have some wait for the next.
func (s *Store) join(b *batch) {
	claims, bytes := 0, int64(0)
	for _, r := range b.requests {
		claims, bytes = claims+r.weight, bytes+r.bytes
	}
	for claims < maxCommitClaims && bytes < maxCommitBytes && len(s.queue) > 0 {
		r := <-s.queue
		if claims, bytes = claims+r.weight, bytes+r.bytes; r.about == nil && r.ctx.Err() == nil {
			b.requests = append(b.requests, r)
		} else {
			b.later = append(b.later, r)
		}
	}
}

// crowded reports whether a flush lags behind, so that appends must be slowed. While there is a
// fault they are refused instead.
func (s *Store) crowded() bool {
	s.state.RLock()
	full := s.state.Active.Size() >= s.options.FlushClaims
	s.state.RUnlock()
	return full && s.writable() == nil
}

// slowest is the delay for a claim when the active memtable is almost full. It lets the flush catch
// up before appends must stop.
const slowest = 100 * time.Microsecond

// throttle keeps the active memtable within twice FlushClaims. While a flush lags behind, appends
// are slowed the more the fuller the memtable is, and at the bound they wait.
func (s *Store) throttle(requests []*request) {
	claims := 0
	for _, r := range requests {
		claims += r.weight
	}
	began := time.Now()
	for {
		s.state.RLock()
		over := s.state.Active.Size() - s.options.FlushClaims
		s.state.RUnlock()
		if over < 0 || s.writable() != nil { // commit refuses the requests
			break
		}
		notify(s.flushWanted)
		var wait <-chan time.Time
		if bound := s.options.FlushClaims; over < bound {
			wait = time.After(slowest * time.Duration(claims) * time.Duration(over) / time.Duration(bound))
		}
		select {
		case <-s.flushed:
			continue
		case <-wait:
		case <-s.fault.changed:
		case <-s.quit:
		}
		break
	}
	s.counts.slowed.Add(int64(time.Since(began)))
}
