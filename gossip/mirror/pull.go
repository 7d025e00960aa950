package mirror

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/mod/sumdb/note"

	"mirnode/gossip/peers"
	"mirnode/gossip/planner"
	"mirnode/protocol"
	"mirnode/store"
	"mirnode/translog"
)

// Pull updates the mirror of an origin from one peer. It appends up to MaxPullEntries entries, each
// proven first, and fetches, verifies and processes their records. It also processes what an
// earlier pull left. to is the size that the peer is thought to hold; Behind in the result compares
// with it.
//
// The result's Size is the number of processed entries. It counts progress also when there is an
// error. Pulls of one origin run one at a time; others wait.
func (m *Mirror) Pull(
	ctx context.Context, from peers.Peer, origin protocol.Origin, to uint64,
) (planner.PullResult, error) {
	return m.PullWithin(ctx, from, origin, to, 0)
}

// PullWithin is Pull, but ends with the outcome Late if the peer's first answer takes longer than
// patience. 0 is no such bound.
func (m *Mirror) PullWithin(
	ctx context.Context, from peers.Peer, origin protocol.Origin, to uint64, patience time.Duration,
) (planner.PullResult, error) {
	return m.pullTo(ctx, from, origin, goal{size: to, patience: patience})
}

// goal says how far a pull goes.
type goal struct {
	size       uint64               // that the peer is thought to hold
	checkpoint *translog.Checkpoint // which the origin signed; nil: the newest that the peer has
	patience   time.Duration        // for that newest one; 0: CallTimeout
}

// upTo is the goal of a checkpoint that the origin signed.
func upTo(c translog.Checkpoint) goal { return goal{size: c.Size, checkpoint: &c} }

// pullTo is Pull with any goal.
func (m *Mirror) pullTo(
	ctx context.Context, from peers.Peer, origin protocol.Origin, to goal,
) (planner.PullResult, error) {
	name := origin.String()
	release, err := m.origins.lock(ctx, name)
	if err != nil {
		return planner.PullResult{Size: m.processed(name), Outcome: planner.Local}, err
	}
	defer release()
	size, err := m.pullLocked(ctx, from, origin, to)
	if err == nil {
		err = m.compareAhead(ctx, origin)
	}
	m.noteInvalid(err)
	result := planner.PullResult{Size: m.processed(name), Outcome: outcome(err)}
	result.Behind = result.Outcome == planner.Pulled && size < to.size
	m.noteHeldUp(from, origin, err, result.Behind || result.Size < size)
	return result, err
}

// processed returns how many entries of an origin are processed.
func (m *Mirror) processed(origin string) uint64 {
	logStatus, _ := m.store.LogStatus(origin)
	return logStatus.Processed
}

// pullLocked is pullTo under the origin's lock. It returns the checkpoint's size.
func (m *Mirror) pullLocked(
	ctx context.Context, from peers.Peer, origin protocol.Origin, to goal,
) (uint64, error) {
	key, ok := m.originKey(origin)
	if !ok {
		return 0, ErrNotAdmitted
	}
	held, opened := m.store.LogStatus(origin.String())
	if held.Frozen {
		return 0, store.ErrFrozen
	}
	remote := m.remote(from, origin, key)
	if retired, ok := m.retired(origin.String()); ok {
		end, err := retiredEnd(ctx, remote, held, retired.Checkpoint)
		if err != nil {
			return 0, err
		}
		to.checkpoint = &end
	}
	if to.checkpoint == nil {
		newest, err := m.newestCheckpoint(ctx, remote, held, to.patience)
		if errors.Is(err, ErrBehind) {
			return 0, nil
		}
		if err != nil {
			return 0, err
		}
		to.checkpoint = &newest
	}
	if !opened { // only after a signed checkpoint: a log that nobody shows costs nothing
		if err := m.store.OpenMirror(ctx, origin); err != nil {
			return 0, storeFailure("opening a mirror", err)
		}
		if held, _ = m.store.LogStatus(origin.String()); held.Frozen {
			return 0, store.ErrFrozen
		}
	}
	c := m.verifiedSignatures(*to.checkpoint, key)
	m.signed.note(c.Origin, c.Size)
	if c.Size <= held.Size {
		if err := m.compare(ctx, remote, held, c); err != nil {
			return c.Size, err
		}
	}
	return c.Size, m.newPull(remote, c, held).run(ctx)
}

// newestCheckpoint reads the peer's checkpoint. It notes when an origin shows fewer entries of its
// own log than before.
func (m *Mirror) newestCheckpoint(
	ctx context.Context, remote *remoteLog, held store.LogStatus, patience time.Duration,
) (translog.Checkpoint, error) {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	if patience > 0 { // cancelled, and no deadline, which would count as a failure of the peer
		defer time.AfterFunc(patience, func() { cancel(errLate) }).Stop()
	}
	c, err := remote.checkpointAndTail(ctx, held.Size)
	if errors.Is(err, context.Canceled) && errors.Is(context.Cause(ctx), errLate) {
		return c, errLate
	}
	if err == nil && remote.peer.Domain == remote.origin.Domain && c.Size < held.Checkpoint.Size {
		m.noteRollback(remote.origin, held.Checkpoint.Size, c.Size)
	}
	return c, err
}

// newPull returns a pull of what a checkpoint has beyond the held entries.
func (m *Mirror) newPull(remote *remoteLog, c translog.Checkpoint, held store.LogStatus) *activePull {
	p := &activePull{
		m: m, name: held.Origin, origin: remote.origin, remote: remote, tiles: cacheTiles(remote), checkpoint: c,
		status: held, append: m.appendMirror,
	}
	if remote.origin.Domain == m.own.Origin.Domain {
		p.append, p.unlimited = m.store.AppendEntries, true // a node does not cosign its own logs
	}
	return p
}

// appender stores proven entries: in a mirror, or in the local log while it is recovered.
type appender func(ctx context.Context, origin string, start uint64, entries []protocol.Entry, root translog.Hash,
	c *translog.Checkpoint) error

// appendMirror appends to a mirror. A checkpoint that is then wholly held gets this node's
// cosignature, which becomes durable together with the entries, before anybody sees it.
func (m *Mirror) appendMirror(
	ctx context.Context, origin string, start uint64, entries []protocol.Entry, root translog.Hash,
	c *translog.Checkpoint,
) error {
	if c == nil {
		return m.store.AppendEntries(ctx, origin, start, entries, root, nil)
	}
	release, err := m.witness.logLocks.lock(ctx, origin)
	if err != nil {
		return err
	}
	defer release()
	signed := m.cosigned(ctx, *c)
	return m.store.AppendEntries(ctx, origin, start, entries, root, &signed)
}

// cosigned adds this node's cosignature to a checkpoint. It returns the checkpoint unchanged if
// there is no room, or if it is not known to extend the one that was cosigned last. The caller
// holds the log's witness lock.
func (m *Mirror) cosigned(ctx context.Context, c translog.Checkpoint) translog.Checkpoint {
	last, err := m.cosignedLast(c.Origin)
	held, _ := m.store.LogStatus(c.Origin)
	if err != nil || last.Size > held.Size {
		return c
	}
	if root, err := m.heldRoot(ctx, held, last.Size); err != nil || last.Size > 0 && root != last.Root {
		return c
	}
	line, err := m.cosigner.Cosign(c)
	if err != nil {
		return c
	}
	if signed, err := translog.AddSignatures(c, line); err == nil {
		return signed
	}
	return c
}

// verifiedSignatures removes all signatures from a checkpoint but the log's own and verified
// cosignatures of peers. The mirror serves the checkpoint, and readers refuse one with an invalid
// signature.
func (m *Mirror) verifiedSignatures(c translog.Checkpoint, log note.Verifier) translog.Checkpoint {
	verifiers := c.CosignerVerifiers(m.peerKey)
	if kept, err := translog.KeepSignatures(c, append(verifiers, log)); err == nil {
		return kept
	}
	return c
}

// activePull is one pull in progress. One goroutine appends entries, others fetch and verify their
// bodies, and the calling one processes them in order.
type activePull struct {
	m          *Mirror
	name       string
	origin     protocol.Origin
	remote     *remoteLog
	tiles      *tileCache // used by the appending goroutine
	checkpoint translog.Checkpoint
	status     store.LogStatus // of the mirror before the pull
	append     appender
	unlimited  bool // no budget applies: it is a log of this node
	pinned     bool // the checkpoint is kept; used by the appending goroutine
	bad        badPeers
	adopts     bool          // the checkpoint is on another branch of a frozen log; see branches.go
	floor      time.Time     // the earliest time at which an adopted record counts as logged
	lock       chan struct{} // holds one token while a batch is verified
	fetched    atomic.Int64  // entries of the batches whose requests have ended
}

func (p *activePull) run(ctx context.Context) error {
	p.lock = make(chan struct{}, 1)
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	// sizes of the mirror as it grows; buffered, so that the appender never waits
	grown := make(chan uint64, maxRanges)
	var appending error
	var wait sync.WaitGroup
	wait.Go(func() {
		defer close(grown)
		appending = p.entries(ctx, grown)
	})
	failed := p.process(ctx, grown)
	if failed != nil {
		cancel() // append no entries whose bodies cannot be fetched
	}
	wait.Wait()
	if failed == nil {
		failed = p.bad.of(p.remote.peer.Domain) // report invalid bodies although other peers had valid ones
	}
	// Invalid data or a fork explains more than the error that followed from it.
	for _, err := range []error{appending, failed} {
		if err != nil && !errors.Is(err, context.Canceled) {
			return err
		}
	}
	return errors.Join(appending, failed)
}

// entries reads, proves and appends ranges of entries, up to the checkpoint or the bounds.
func (p *activePull) entries(ctx context.Context, grown chan<- uint64) error {
	m, next := p.m, p.status.Size
	end := min(p.checkpoint.Size, next+MaxPullEntries)
	if next >= end {
		return p.takeCheckpoint(ctx)
	}
	previous, err := p.lastTime(ctx)
	if err != nil {
		return err
	}
	if !p.unlimited {
		granted := m.budgets.take(p.name, int(end-next), m.now())
		if granted == 0 {
			return ErrBudget
		}
		end = next + uint64(granted)
		defer func() { m.budgets.refund(p.name, int(end-next), m.now()) }()
	}
	for range maxRanges {
		if next == end {
			return nil
		}
		if m.entryPortions.isSlow(p.remote.peer.Domain) && m.processed(p.name) < next {
			return nil // leave the link to the bodies; the next pull reads on
		}
		entries, err := p.remote.entries(ctx, next, end)
		if err != nil {
			return err
		}
		// Entries before one of the future are taken: the origin's next log does not repeat them all.
		timely, untimely := p.checkTimes(ctx, entries, next, previous)
		if timely > 0 {
			if err := p.keep(ctx, next, entries[:timely]); err != nil {
				return err
			}
			next, previous = next+uint64(timely), entries[timely-1].IngestedAt.UnixMilli()
			grown <- next
		}
		if untimely != nil {
			return untimely
		}
	}
	return nil
}

// keep proves that entries belong under the checkpoint and appends them. The store computes the
// root and compares it.
func (p *activePull) keep(ctx context.Context, start uint64, entries []protocol.Entry) error {
	size := start + uint64(len(entries))
	root, checkpoint := p.checkpoint.Root, &p.checkpoint
	if size < p.checkpoint.Size {
		var err error
		if root, err = p.rootUnder(ctx, size); err != nil {
			return err
		}
		checkpoint = nil
	}
	err := p.append(ctx, p.name, start, entries, root, checkpoint)
	if _, ok := errors.AsType[*store.RootError](err); ok {
		return p.contradiction(ctx, start)
	}
	if err != nil {
		return storeFailure("keeping entries", err)
	}
	p.arrived(ctx, start, entries)
	if checkpoint == nil && !p.pinned {
		p.pinned = true
		return p.m.pin(ctx, p.checkpoint)
	}
	return nil
}

// contradiction finds out why a peer's entries do not lead to the signed root: they are altered, or
// the origin signed another history than the one that is held.
func (p *activePull) contradiction(ctx context.Context, start uint64) error {
	prefix, err := p.rootUnder(ctx, start)
	if err != nil {
		return err
	}
	held, _ := p.m.store.LogStatus(p.name)
	if start > 0 && (held.Size != start || held.Root != prefix) {
		return p.m.fork(ctx, p.remote, p.checkpoint)
	}
	return p.remote.invalid("the entries of %s from %d on are not those under the checkpoint of %d entries",
		p.name, start, p.checkpoint.Size)
}

// rootUnder returns the root that the checkpoint's tree has at a smaller size.
func (p *activePull) rootUnder(ctx context.Context, size uint64) (translog.Hash, error) {
	root, err := translog.AuthenticatedRoot(ctx, p.tiles, p.checkpoint, size)
	if errors.Is(err, translog.ErrProof) {
		return root, p.remote.invalid("its tiles of %s do not belong to the checkpoint of %d entries",
			p.name, p.checkpoint.Size)
	}
	return root, err
}

// takeCheckpoint stores a checkpoint of exactly the entries that are held, if the stored one is
// older.
func (p *activePull) takeCheckpoint(ctx context.Context) error {
	c := p.checkpoint
	if c.Size != p.status.Size || p.status.Checkpoint.Size >= c.Size {
		return nil
	}
	return storeFailure("keeping a checkpoint", p.append(ctx, p.name, c.Size, nil, c.Root, &c))
}

// lastTime returns ingestedAt of the last held entry in Unix milliseconds, and 0 for an empty
// mirror.
func (p *activePull) lastTime(ctx context.Context) (int64, error) {
	if p.status.Size == 0 {
		return 0, nil
	}
	last, err := p.m.store.Entries(ctx, p.name, p.status.Size-1, p.status.Size)
	if err != nil || len(last) != 1 {
		return 0, storeFailure("reading the last entry",
			errors.Join(err, fmt.Errorf("%d entries instead of one", len(last))))
	}
	return last[0].IngestedAt.UnixMilli(), nil
}

// checkTimes refuses entries whose times go backwards or lie too far in the future. It returns how
// many may be taken, with ErrFuture too.
func (p *activePull) checkTimes(
	ctx context.Context, entries []protocol.Entry, start uint64, previous int64,
) (int, error) {
	latest := p.m.now().Add(p.m.limits.Ahead).UnixMilli()
	for i := range entries {
		at := entries[i].IngestedAt.UnixMilli()
		if at < previous {
			return 0, p.remote.invalid("entry %d of %s is older than the one before it", start+uint64(i), p.name)
		}
		if at > latest {
			err := p.ahead(ctx, &entries[i], start+uint64(i))
			if errors.Is(err, ErrFuture) {
				return i, err
			}
			return 0, err
		}
		previous = at
	}
	return len(entries), nil
}

// ahead returns the error for an entry in the future. Its time is the origin's if the entry is
// under the signed checkpoint; else the peer altered it.
func (p *activePull) ahead(ctx context.Context, entry *protocol.Entry, index uint64) error {
	if err := p.proveEntry(ctx, entry, index); err != nil {
		return err
	}
	p.m.noteFuture(p.origin, futureEntry{index, entry.IngestedAt})
	return fmt.Errorf("entry %d of %s: %w", index, p.name, ErrFuture)
}

// proveEntry checks that an entry is the one that the checkpoint has at an index.
func (p *activePull) proveEntry(ctx context.Context, entry *protocol.Entry, index uint64) error {
	proof, err := translog.InclusionProof(ctx, p.tiles, index, p.checkpoint.Size)
	if err != nil {
		return err
	}
	if translog.CheckInclusion(translog.LeafHash(entry.Canonical()), index, p.checkpoint.Size, p.checkpoint.Root,
		proof) != nil {
		return p.remote.invalid("entry %d of %s is not that under the checkpoint of %d entries",
			index, p.name, p.checkpoint.Size)
	}
	return nil
}

// outcome translates a pull's error for the planner.
func outcome(err error) planner.Outcome {
	status, answered := errors.AsType[*peers.StatusError](err)
	_, forked := errors.AsType[*ForkError](err)
	switch {
	case err == nil || errors.Is(err, ErrBehind):
		return planner.Pulled
	case isInvalidData(err):
		return planner.Refused
	case forked || errors.Is(err, store.ErrFrozen):
		return planner.Frozen
	case answered && (status.Code == 429 || status.Code == 503):
		return planner.Busy
	case errors.Is(err, errLate):
		return planner.Late
	case isLocal(err), errors.Is(err, ErrBudget), errors.Is(err, ErrFuture), errors.Is(err, ErrNotAdmitted):
		return planner.Local
	case errors.Is(err, peers.ErrSlow):
		return planner.Slow
	}
	return planner.Unreachable
}
