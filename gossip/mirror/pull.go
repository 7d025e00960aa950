package mirror

import (
	"context"
	"errors"
	"time"

	"golang.org/x/mod/sumdb/note"

	"mirnode/gossip/planner"
	"mirnode/internal/base/contain"
	"mirnode/internal/serving/peers"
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
	m.learnHistory(ctx, from)
	name := origin.String()
	release, err := m.origins.lock(ctx, name)
	if err != nil {
		return planner.PullResult{Size: m.processed(name), Outcome: planner.Local}, err
	}
	defer release()
	before := m.processed(name)
	size, err := m.pullLocked(ctx, from, origin, to)
	if err == nil {
		err = m.contained(name, func() error { return m.compareAhead(ctx, origin) })
	}
	m.noteInvalid(err)
	result := planner.PullResult{Size: m.processed(name), Outcome: outcome(err)}
	result.Behind = result.Outcome == planner.Pulled && size < to.size
	m.noteHeldUp(from, origin, err, result.Behind || result.Size < size)
	isComplete := err == nil && result.Size >= m.SignedSize(name)
	if isComplete || (result.Size > before && !contain.IsBug(err)) {
		m.forgetBug(bugKey{origin: name})
	}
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
	var pull *activePull
	err := m.contained(origin.String(), func() (err error) {
		pull, err = m.beginPull(ctx, from, origin, to)
		return err
	})
	if pull == nil {
		return 0, err
	}
	return pull.checkpoint.Size, pull.run(ctx)
}

// beginPull finds the checkpoint to pull to, and compares it with the mirror. It returns nil and no error
// if the peer has none.
func (m *Mirror) beginPull(ctx context.Context, from peers.Peer, origin protocol.Origin, to goal) (*activePull, error) {
	key, ok := m.originKey(origin)
	if !ok {
		return nil, ErrNotAdmitted
	}
	held, opened := m.store.LogStatus(origin.String())
	if held.Frozen {
		return nil, store.ErrFrozen
	}
	remote := m.remote(from, origin, key)
	if retired, ok := m.registry.Retired(origin.String()); ok {
		end, err := retiredEnd(ctx, remote, held, retired.Checkpoint)
		if err != nil {
			return nil, err
		}
		to.checkpoint = &end
	}
	if to.checkpoint == nil {
		newest, err := m.newestCheckpoint(ctx, remote, held, to.patience)
		if errors.Is(err, ErrBehind) {
			return nil, nil //nolint:nilnil // as documented
		}
		if err != nil {
			return nil, err
		}
		to.checkpoint = &newest
	}
	if !opened { // only after a signed checkpoint: a log that nobody shows costs nothing
		if err := m.store.OpenMirror(ctx, origin); err != nil {
			return nil, storeFailure("opening a mirror", err)
		}
		if held, _ = m.store.LogStatus(origin.String()); held.Frozen {
			return nil, store.ErrFrozen
		}
	}
	c := m.verifiedSignatures(*to.checkpoint, key)
	m.signed.note(c.Origin, c.Size)
	if c.Size <= held.Size {
		if err := m.compare(ctx, remote, held, c); err != nil {
			return nil, err
		}
	}
	return m.newPull(remote, c, held), nil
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
	if c == nil || m.cosigner == nil {
		return m.store.AppendEntries(ctx, origin, start, entries, root, c)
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
