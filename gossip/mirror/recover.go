package mirror

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"mirnode/internal/base/contain"
	"mirnode/internal/serving/peers"
	"mirnode/protocol"
	"mirnode/translog"
)

const (
	// confirmGrace is how long slower peers are waited for once enough have answered.
	confirmGrace = 2 * time.Second
	// recoverTimeout bounds the time that one peer may take to return one piece of the log, of
	// MaxPullEntries entries.
	recoverTimeout = 2 * time.Minute
)

// ownCopy is a peer's copy of the local log. The size is 0 if it holds nothing.
type ownCopy struct {
	remote     *remoteLog
	checkpoint translog.Checkpoint
	failed     bool // not used again in this attempt
}

// ownCopies asks all peers in parallel. It returns the answers once enough peers have answered and
// confirmGrace is over, or all answers after ConfirmPatience.
func (m *Mirror) ownCopies(ctx context.Context, own protocol.Origin, needed *confirmation) (copies []*ownCopy) {
	ctx, cancel := context.WithTimeout(ctx, m.limits.ConfirmPatience)
	defer cancel()
	all := m.registry.Admitted()
	answers := make(chan *ownCopy, len(all))
	var wait sync.WaitGroup
	for _, p := range all {
		wait.Go(func() { answers <- m.ownCopy(ctx, p, own, needed) })
	}
	go func() {
		wait.Wait()
		close(answers)
	}()
	var grace <-chan time.Time
	for {
		select {
		case answer, open := <-answers:
			if !open {
				return copies
			}
			if answer != nil {
				copies = append(copies, answer)
			}
			if grace == nil && needed.enough(copies) {
				grace = time.After(confirmGrace)
			}
		case <-grace:
			return copies
		case <-ctx.Done():
			return copies
		}
	}
}

// ownCopy asks one peer. nil means no answer.
func (m *Mirror) ownCopy(ctx context.Context, p peers.Peer, own protocol.Origin, needed *confirmation) *ownCopy {
	remote := m.remote(p, own, m.ownKey)
	c, err := contain.Value(m.log, func() (translog.Checkpoint, error) { return remote.checkpoint(ctx) })
	switch {
	case err == nil:
		return &ownCopy{remote: remote, checkpoint: c}
	case errors.Is(err, ErrBehind):
		return &ownCopy{
			remote: remote, checkpoint: translog.Checkpoint{Origin: own.String(), Root: translog.EmptyRoot()},
		}
	case errors.Is(err, translog.ErrSignature) && (needed.size == 0 || m.store.OtherKey()): // this node may have lost the key of its log
		needed.otherKey.Store(true)
		return nil
	case isInvalidData(err): // not signed by this node: it says nothing about the log
		m.noteInvalid(err)
		return nil
	}
	m.log.Debug("a peer did not say how much of the local log it holds", "peer", p.Domain, "error", err)
	return nil
}

// recoverLog appends what the copies have beyond the local log, and compares all copies with it. It
// takes one piece from each copy in turn, the longest first, so that a slow peer delays the others
// little. The error is ErrUnconfirmed if this node has signed more than any peer returns.
func (m *Mirror) recoverLog(ctx context.Context, name string, copies []*ownCopy) error {
	slices.SortStableFunc(copies, func(a, b *ownCopy) int { return cmp.Compare(b.checkpoint.Size, a.checkpoint.Size) })
	for grown := true; grown; {
		before, _ := m.store.LogStatus(name)
		for _, c := range copies {
			if c.failed {
				continue
			}
			err := m.recoverFrom(ctx, name, c)
			if _, forked := errors.AsType[*ForkError](err); forked || isStore(err) || ctx.Err() != nil {
				return err
			}
			if err != nil {
				c.failed = true // the next copy may be good; proven entries stay
				m.noteInvalid(err)
				m.log.Warn("a peer's copy of the local log cannot be used", "peer", c.remote.peer.Domain, "size",
					c.checkpoint.Size, "error", err)
			}
		}
		after, _ := m.store.LogStatus(name)
		grown = after.Size > before.Size || after.Processed > before.Processed
	}
	logStatus, _ := m.store.LogStatus(name)
	if len(copies) > 0 && copies[0].checkpoint.Size > logStatus.Size {
		if err := m.store.RequireCheckpoint(ctx, copies[0].checkpoint, copies[0].remote.peer.Domain); err != nil {
			return storeFailure("keeping what this node signed", err)
		}
		return fmt.Errorf("%w, and no peer returns more: %w", ErrUnconfirmed, m.store.Unheld())
	}
	if logStatus.Processed < logStatus.Size {
		return fmt.Errorf("%w: no peer returns the records of its entries from %d to %d",
			ErrUnconfirmed, logStatus.Processed, logStatus.Size)
	}
	return nil
}

// recoverFrom compares one copy with the local log. It takes one piece of what the copy has beyond
// it, and the bodies that are missing.
func (m *Mirror) recoverFrom(ctx context.Context, name string, c *ownCopy) error {
	logStatus, _ := m.store.LogStatus(name)
	if c.checkpoint.Size <= logStatus.Size {
		err := m.contained(name, func() error { return m.compare(ctx, c.remote, logStatus, c.checkpoint) })
		if err != nil || logStatus.Processed == logStatus.Size {
			return err
		}
	} else {
		m.log.Warn("the local log is shorter than a peer's copy of it, and is being recovered",
			"origin", logStatus.Origin,
			"peer", c.remote.peer.Domain, "held", logStatus.Size, "size", c.checkpoint.Size)
	}
	ctx, cancel := context.WithTimeout(ctx, recoverTimeout)
	defer cancel()
	pull := m.newPull(c.remote, c.checkpoint, logStatus)
	pull.append = m.appendOwn
	return pull.run(ctx)
}

// appendOwn is the appender for the local log.
func (m *Mirror) appendOwn(
	ctx context.Context, _ string, start uint64, entries []protocol.Entry, root translog.Hash, c *translog.Checkpoint,
) error {
	return m.store.RelearnEntries(ctx, start, entries, root, c)
}
