package mirror

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"mirnode/protocol"
	"mirnode/store"
	"mirnode/translog"
)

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
		appending = p.m.contained(p.name, func() error { return p.entries(ctx, grown) })
	})
	failed := p.m.noteBug(bugKey{origin: p.name}, p.process(ctx, grown))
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
		daily := m.dailyLimitAt(p.name, next, time.UnixMilli(previous))
		granted := m.budgets.take(p.name, int(end-next), m.now(), daily)
		if granted == 0 {
			return ErrBudget
		}
		end = next + uint64(granted)
		defer func() { m.budgets.refund(p.name, int(end-next), m.now(), daily) }()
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
