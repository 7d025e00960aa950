package mirror

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"sort"
	"sync"
	"time"

	"golang.org/x/mod/sumdb/note"

	"mirnode/internal/serving/peers"
	"mirnode/protocol"
	"mirnode/store"
	"mirnode/translog"
)

// After a fork, peers hold different branches of a log, and a denial may be in any of them. A node
// keeps the entries of its own branch, and adopts the valid records of the others:
//
//  1. It reads the frozen log's checkpoint at each named peer, and at the log's own node once that has
//     begun its next log.
//  2. If that is not on its own branch, it finds where the two part, and reads the rest.
//  3. It verifies those records like any others. Those that have to wait are read again later.
//
// The log is merged once the node has read both branches of the fork proof, and lacks no issuer's
// record from any branch that it has seen.
//
// A fork must not be a way to backdate. An adopted record therefore counts as logged no earlier than
// the last entry of the node's own branch. If only the log's own node shows it, no peer saw it before
// the log was frozen, so it counts as logged now.

const (
	// maxBranches bounds the branches of one log that are read. A log with more is never merged.
	maxBranches = 16
	// maxMergePause is the longest pause between two looks at the peers' copies of a frozen log.
	maxMergePause = 10 * time.Minute
	// mergeTimeout bounds one look at one peer. The next look continues where it stopped.
	mergeTimeout = time.Minute
)

// merges has the progress of each frozen log. It is not saved, so a node reads the branches once more
// after a start. The zero value is ready.
type merges struct {
	mu   sync.Mutex        // held by MergeForks
	logs map[string]*merge // by origin
}

// merge is the progress of one frozen log.
type merge struct {
	retry
	branches map[translog.Hash]*branch // by the root of their checkpoints
	current  protocol.Origin           // the log that its node wrote at the last look
	overflow bool                      // there are more than maxBranches
}

// branch is the progress of one history that differs from the mirror's.
type branch struct {
	retry             // of waiting
	next, size uint64 // next is the first entry that was not read yet
	// waiting has the first index of each batch with records that have to wait, and whether a record of
	// an issuer is among them.
	waiting map[uint64]bool
	proves  []translog.Hash // the roots in the fork proofs that lie on this branch
}

// retry says when to try something again.
type retry struct {
	tries int
	due   time.Time
}

// complete reports whether the node has all the records of issuers in the branch.
func (b *branch) complete() bool {
	for _, ofIssuer := range b.waiting {
		if ofIssuer {
			return false
		}
	}
	return b.next >= b.size
}

// MergeForks adopts the records in the other branches of frozen logs, and notes in the store which logs
// are merged. Call it every second or so: it returns at once unless a log is due. A failure concerns
// only its own log and peer, and is tried again later.
func (m *Mirror) MergeForks(ctx context.Context) (err error) {
	m.merges.mu.Lock()
	defer m.merges.mu.Unlock()
	statuses, _ := m.store.LogStatuses(0, math.MaxInt)
	for _, held := range statuses {
		if !held.Frozen || held.Own {
			continue
		}
		progress := m.merges.logs[held.Origin]
		if progress == nil {
			if m.merges.logs == nil {
				m.merges.logs = make(map[string]*merge)
			}
			progress = &merge{branches: make(map[translog.Hash]*branch)}
			m.merges.logs[held.Origin] = progress
		}
		if home, _ := m.registry.Peer(domainOf(held.Origin)); home.Origin != progress.current {
			progress.current, progress.retry = home.Origin, retry{} // its node may have become a source
		}
		if !m.now().Before(progress.due) {
			err = errors.Join(err, m.mergeLog(ctx, held, progress))
			progress.due = m.now().Add(backoff(time.Second, 2, progress.tries, maxMergePause))
			progress.tries++
		}
	}
	return err
}

// mergeLog reads the peers' branches of one log, and decides whether it is merged.
func (m *Mirror) mergeLog(ctx context.Context, held store.LogStatus, progress *merge) (failed error) {
	origin, err := protocol.ParseOrigin(held.Origin)
	key, known := m.originKey(origin)
	if err != nil || !known {
		return err
	}
	if held.Processed < held.Size { // the fork was found before the node had processed its own branch
		failed = m.finishFrozen(ctx, origin, key)
	}
	lacking, err := m.provenElsewhere(ctx, held, key)
	if err != nil {
		return err
	}
	for _, p := range m.branchSources(origin) {
		err := m.contained(held.Origin, func() error {
			return m.readBranch(ctx, m.remote(p, origin, key), held, progress, lacking)
		})
		if err != nil {
			failed = errors.Join(failed, fmt.Errorf("reading the branch of %s at %s: %w", origin, p.Domain, err))
		}
	}
	merged := !progress.overflow
	for _, b := range progress.branches {
		merged = merged && b.complete()
		lacking = slices.DeleteFunc(lacking, func(c translog.Checkpoint) bool {
			return slices.Contains(b.proves, c.Root)
		})
	}
	// A retired key may be a thief's, whose branch nobody will ever serve.
	merged = merged && (len(lacking) == 0 || held.Merged || m.isRetired(held.Origin))
	if merged == held.Merged {
		return failed
	}
	m.log.Info("checked the branches of a frozen log", "origin", held.Origin, "has_all_records", merged)
	return errors.Join(failed, storeFailure("noting a merged log", m.store.SetMerged(ctx, held.Origin, merged)))
}

// finishFrozen processes the entries that a frozen mirror holds and has not processed.
func (m *Mirror) finishFrozen(ctx context.Context, origin protocol.Origin, key note.Verifier) error {
	ctx, cancel := context.WithTimeout(ctx, mergeTimeout)
	defer cancel()
	release, err := m.origins.lock(ctx, origin.String())
	if err != nil {
		return err
	}
	defer release()
	held, _ := m.store.LogStatus(origin.String())
	// Without a checkpoint, the pull appends nothing.
	return m.newPull(m.remote(peers.Peer{}, origin, key), translog.Checkpoint{}, held).run(ctx)
}

// provenElsewhere returns the checkpoints in a log's fork proofs that are not on the mirror's branch.
func (m *Mirror) provenElsewhere(
	ctx context.Context, held store.LogStatus, key note.Verifier,
) (list []translog.Checkpoint, _ error) {
	forks, err := m.store.Forks(ctx)
	if err != nil {
		return nil, storeFailure("reading fork proofs", err)
	}
	for _, f := range forks {
		if f.Proof.Origin != held.Origin {
			continue
		}
		for _, signed := range [][]byte{f.Proof.First, f.Proof.Second} {
			c, err := translog.ParseCheckpoint(signed, key)
			if err != nil {
				return nil, err
			}
			if !m.holdsHistory(ctx, held, c) {
				list = append(list, c)
			}
		}
	}
	return list, nil
}

// holdsHistory reports whether a checkpoint is known to be on the mirror's branch.
func (m *Mirror) holdsHistory(ctx context.Context, held store.LogStatus, c translog.Checkpoint) bool {
	if c.Size == 0 || c.Size > held.Size {
		return c.Size == 0
	}
	root, err := m.heldRoot(ctx, held, c.Size)
	return err == nil && root == c.Root
}

// branchSources returns the named peers, and last the log's own node if that has left the log and its key
// is not retired. A stranger must not be able to keep a fork open by showing a branch and withholding it.
func (m *Mirror) branchSources(origin protocol.Origin) []peers.Peer {
	sources := slices.DeleteFunc(slices.Clone(m.registry.Admitted()), func(p peers.Peer) bool {
		return !p.Configured || p.Domain == origin.Domain
	})
	home, admitted := m.registry.Peer(origin.Domain)
	if admitted && home.Origin != origin && !m.isRetired(origin.String()) {
		sources = append(sources, home)
	}
	return sources
}

// readBranch adopts the records of one peer's branch, as far as that is still to do.
func (m *Mirror) readBranch(
	ctx context.Context, remote *remoteLog, held store.LogStatus, progress *merge, proven []translog.Checkpoint,
) error {
	ctx, cancel := context.WithTimeout(ctx, mergeTimeout)
	defer cancel()
	c, err := remote.checkpoint(ctx)
	if errors.Is(err, ErrBehind) || err == nil && m.holdsHistory(ctx, held, c) {
		return nil
	}
	if err != nil {
		return err
	}
	p := m.newPull(remote, c, held)
	p.lock, p.adopts = make(chan struct{}, 1), true
	if p.floor, err = p.earliestAdopted(ctx); err != nil {
		return err
	}
	b := progress.branches[c.Root]
	if b == nil {
		if len(progress.branches) >= maxBranches {
			progress.overflow = true
			return nil
		}
		b = &branch{size: c.Size, waiting: make(map[uint64]bool)}
		progress.branches[c.Root] = b
	}
	if b.next == 0 {
		if err := p.locate(ctx, b, proven); err != nil {
			return err
		}
	}
	return p.adoptRest(ctx, b)
}

// earliestAdopted returns the earliest time at which the records of the branch count as logged. A
// mirror without entries has seen nothing that the branch could be dated before.
func (p *activePull) earliestAdopted(ctx context.Context) (time.Time, error) {
	if p.status.Size > 0 && p.remote.peer.Domain == p.origin.Domain {
		return p.m.now().Truncate(time.Millisecond), nil
	}
	last, err := p.lastTime(ctx)
	return time.UnixMilli(last), err
}

// locate finds where the branch leaves the mirror's history, and which proven checkpoints lie on it.
func (p *activePull) locate(ctx context.Context, b *branch, proven []translog.Checkpoint) (failed error) {
	rootAt := func(size uint64) translog.Hash {
		root, err := p.rootUnder(ctx, size)
		failed = errors.Join(failed, err)
		return root
	}
	common := sort.Search(int(min(p.status.Size, b.size)), func(i int) bool {
		size := uint64(i) + 1
		return failed != nil || !p.m.holdsHistory(ctx, p.status, translog.Checkpoint{Size: size, Root: rootAt(size)})
	})
	var proves []translog.Hash
	for _, c := range proven {
		if failed == nil && c.Size <= b.size && rootAt(c.Size) == c.Root {
			proves = append(proves, c.Root)
		}
	}
	if failed == nil {
		b.next, b.proves = uint64(common), proves
	}
	return failed
}

// adoptRest reads the entries that were not read yet, and again those that wait if they are due.
func (p *activePull) adoptRest(ctx context.Context, b *branch) error {
	if now := p.m.now(); len(b.waiting) > 0 && !now.Before(b.due) {
		b.due = now.Add(p.m.missingWait(b.tries))
		b.tries++
		for _, start := range slices.Sorted(maps.Keys(b.waiting)) {
			if err := p.adoptBatch(ctx, b, start); err != nil {
				return err
			}
		}
	}
	for ; b.next < b.size; b.next += batchBodies {
		if err := p.adoptBatch(ctx, b, b.next); err != nil {
			return err
		}
	}
	return nil
}

// adoptBatch reads, proves, verifies and stores the batch of entries that begins at start.
func (p *activePull) adoptBatch(ctx context.Context, b *branch, start uint64) error {
	count := int(min(batchBodies, b.size-start))
	if !p.unlimited && p.m.budgets.take(p.name, count, p.m.now(), withDaily) < count {
		return ErrBudget
	}
	entries, err := p.provenEntries(ctx, start, count)
	if err != nil {
		return err
	}
	read := batch{start: start, entries: entries, outcomes: make([]store.Outcome, count)}
	if err := p.fetchAndVerify(ctx, &read); err != nil {
		return err
	}
	var effects effects
	if err := p.processParts(ctx, &read, &effects); err != nil {
		return err
	}
	effects.note(read.outcomes, p.m)
	p.m.carryOut(ctx, effects)
	delete(b.waiting, start)
	for i, o := range read.outcomes {
		ofIssuer := store.HomeLogOnly(entries[i].Kind)
		// The two branches may disagree about an issuer's keys, so such a record may be valid in its own.
		disputed := o.State == store.Refused && ofIssuer && o.Code != protocol.InvalidSchema
		if o.State == store.Missing || o.State == store.Quarantined || disputed {
			b.waiting[start] = b.waiting[start] || ofIssuer
		}
	}
	return nil
}

// provenEntries reads entries of the branch, and proves that each lies under its checkpoint.
func (p *activePull) provenEntries(ctx context.Context, start uint64, count int) (entries []protocol.Entry, _ error) {
	for len(entries) < count {
		more, err := p.remote.entries(ctx, start+uint64(len(entries)), start+uint64(count))
		if err != nil {
			return nil, err
		}
		entries = append(entries, more...)
	}
	for i := range entries {
		if err := p.proveEntry(ctx, &entries[i], start+uint64(i)); err != nil {
			return nil, err
		}
	}
	_, err := p.checkTimes(ctx, entries, start, 0)
	return entries, err
}

// adopt stores the valid records of a batch from another branch.
func (p *activePull) adopt(ctx context.Context, b *batch) error {
	entries := slices.Clone(b.entries)
	for i := range entries {
		if entries[i].IngestedAt.Before(p.floor) {
			entries[i].IngestedAt = p.floor
		}
	}
	return p.m.store.Adopt(ctx, p.name, entries, b.outcomes)
}
