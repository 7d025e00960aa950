package node

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"time"

	"mirnode/client"
	"mirnode/internal/serving/moderation/lost"
	"mirnode/internal/serving/moderation/restore"
	"mirnode/internal/serving/rules/private"
	"mirnode/internal/serving/services/backup"
	"mirnode/internal/serving/view"
	"mirnode/store"
	"mirnode/store/kv"
)

// refreshEvery is how often a process compares its journal of revocations with the store's.
const refreshEvery = time.Second

// lostCheckTimeout bounds how long a status request looks for records that peers have just returned.
const lostCheckTimeout = 5 * time.Second

// revoking has a node's journal of revocations, and what the node knew when it opened it.
type revoking struct {
	journal *restore.Journal
	lost    *lost.Finder // nil without a domain
	// knewEnd is set if the file of origin.signed_file showed that the log lacks entries. That file
	// is then newer than the data, so it was not put back together with it.
	knewEnd bool
	// untouched is set if nothing wrote to the data while the node was stopped.
	untouched bool
	applied   string  // the last restore whose revocations were applied
	corrected *string // the restore after which the issuers' records were last corrected; nil at first

	stopped bool // the journal has recorded a clean stop
}

// openRevocations opens the journal, which finds out whether the data is an older copy.
func (p *parts) openRevocations(ctx context.Context) (view.Part, error) {
	if err := p.recallSigned(ctx); err != nil {
		return view.Part{}, err
	}
	path, err := p.config.RevocationsFile()
	if err != nil {
		return view.Part{}, err
	}
	unseen, replaced, err := p.readMarks()
	if err != nil {
		return view.Part{}, err
	}
	logger := p.logger.With("package", "restore")
	if p.config.Inspect { // it is meant to be an older copy without the original's file
		logger = slog.New(slog.DiscardHandler)
	}
	p.revoking.knewEnd = p.lacksEntries()
	p.revoking.journal, err = restore.Open(ctx, restore.Options{
		Store: p.store, Path: path, Follower: p.sharing.follows(),
		Folder: p.dataFolder(), Untouched: p.revoking.untouched,
		Led: p.leader.hasStarted, CheckMark: p.sharing.checkMark,
		Restored: unseen || p.revoking.knewEnd && !p.sharing.follows(), Replaced: replaced,
		Now: p.now, Logger: logger,
	})
	if err != nil {
		return view.Part{}, err
	}
	if unseen {
		if err := errors.Join(p.marks().Remove(restore.ReplacedFile), p.marks().Remove(backup.UnseenFile)); err != nil {
			return view.Part{}, err
		}
	}
	return view.Part{
		Jobs: []view.Job{{
			Failure: "the journal of revocations cannot be brought up to date",
			Step:    view.Every(refreshEvery, p.keepRevocations), Delay: refreshEvery,
		}},
		Retire: p.stopJournal,
	}, nil
}

// marks returns what `mir restore` has left beside the data.
func (p *parts) marks() backup.Marks {
	return backup.Marks{Dir: p.config.DataDir, Server: p.sharing.db}
}

// readMarks reports whether the journal has yet to record a restore, and returns the journal of the data that this
// has replaced. Only the leader records it, and a follower waits for that.
func (p *parts) readMarks() (unseen bool, replaced []byte, _ error) {
	mark, err := p.marks().Read(backup.UnseenFile)
	switch {
	case mark == nil:
		return false, nil, err
	case p.sharing.follows():
		return true, nil, fmt.Errorf("%w: the leader has not yet recorded its restore", kv.ErrUnavailable)
	}
	replaced, err = p.marks().Read(restore.ReplacedFile)
	return true, replaced, err
}

// openReapplying repeats the journal's revocations, once the parts that hold the data are open.
func (p *parts) openReapplying(context.Context) (view.Part, error) {
	return view.Part{Load: p.reapplyRevocations}, nil
}

// openLost withholds the assertions whose revocations a restore has lost, before the first request.
func (p *parts) openLost(context.Context) (view.Part, error) {
	journal := p.revoking.journal
	finder := &lost.Finder{Journal: journal, Store: p.store, Changed: func(records []client.LostRecord) {
		since := p.now()
		if review := journal.Review(); review != nil {
			since = review.Noticed
		}
		p.issuing.withheld.SetLost(records, since)
	}}
	p.revoking.lost = finder
	return view.Part{Load: finder.Check, Jobs: []view.Job{{
		Failure: "cannot check which revocations the restore has lost",
		Step:    view.Every(refreshEvery, finder.Check), Delay: refreshEvery,
	}}}, nil
}

// dataFolder returns the folder with the node's data, or "" if the data is in a database.
func (p *parts) dataFolder() restore.Folder {
	if p.sharing.onDatabase() {
		return ""
	}
	return restore.Folder(p.config.DataDir)
}

// closeStore records a clean stop in the journal, and closes the store. All other parts are closed.
func (p *parts) closeStore() error {
	if p.revoking.journal == nil {
		return p.store.Close()
	}
	p.stopJournal()
	if err := p.store.Close(); err != nil || p.dataIsMissing() { // the seal must not vouch for other files
		return err
	}
	if err := p.dataFolder().Seal(); err != nil {
		p.logger.Warn("the clean stop cannot be recorded, so a restore would ask for a full review", "error", err)
	}
	return nil
}

// stopJournal records a clean stop, once.
func (p *parts) stopJournal() {
	if p.revoking.stopped {
		return
	}
	p.revoking.stopped = true
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	p.revoking.journal.Stop(ctx)
}

// lacksEntries reports whether the node is known to have signed entries that its log does not hold.
func (p *parts) lacksEntries() bool { return p.store.Unheld() != nil && !p.store.OtherKey() }

// restoreEndedLog reports whether a restore awaits its review, and the node has begun its next log since
// the backup. That is what a node does if nobody can return the end of its log, so it may lack records.
func (p *parts) restoreEndedLog(ctx context.Context) bool {
	review, origin := p.revoking.journal.Review(), p.config.LogOrigin()
	if review == nil || origin.Epoch <= 1 {
		return false
	}
	first, err := p.store.Entries(ctx, origin.String(), 0, 1)
	return err != nil || len(first) == 0 || !first[0].IngestedAt.Before(review.Since)
}

// rolledBack is called when others show that the local log was longer. If the node did not know
// that, its files outside the data folder are as old as the data.
func (p *parts) rolledBack(ctx context.Context) error {
	if p.revoking.knewEnd {
		return nil
	}
	return p.revoking.journal.RolledBack(ctx)
}

// recordErasure is the store's hook for erased claims.
func (p *parts) recordErasure(ctx context.Context, record [32]byte, trace store.ErasureTrace) error {
	key := restore.Key{Kind: restore.Erasure, Hash: record}
	if p.revoking.journal.State(key) != "" { // it is being repeated, and the first trace says more
		return nil
	}
	state, err := json.Marshal(trace)
	if err != nil {
		return err
	}
	states := restore.States{key: string(state)}
	maps.Copy(states, private.TimeState(trace.Time))
	return p.revoking.journal.Record(ctx, states)
}

// reapplyRevocations removes from the data whatever the journal says is gone. It runs before the
// first request of every start, so it also covers a single file that was put back, and a crash between
// the journal's write and the data's.
func (p *parts) reapplyRevocations(ctx context.Context) error {
	last := p.revoking.journal.LastRestore()
	steps := []struct {
		what    string
		present bool
		run     func() (int, error)
	}{
		{"claims", true, func() (int, error) { return p.reapplyErasures(ctx) }},
		{"private events", p.events != nil, func() (int, error) { return p.privateEvents().ReapplyRemovals(ctx) }},
		{"erased times", true, func() (int, error) { return 0, p.erasedTimes().ReapplyTimes(ctx) }},
		{"issuers", p.issuing.hosted != nil, func() (int, error) { return p.issuing.hosted.ReapplyRevocations(ctx) }},
		{"event keys", p.events != nil, func() (int, error) { return p.events.ReapplyRevocations(ctx) }},
		{"webhooks", p.feed != nil, func() (int, error) { return p.feed.ReapplyRevocations() }},
		{"accounts", p.accounts != nil, func() (int, error) {
			return p.accounts.ReapplyRevocations(func(id string) error { return p.releaseIssuers(ctx, id) })
		}},
	}
	for _, step := range steps {
		if !step.present {
			continue
		}
		changed, err := step.run()
		if err != nil {
			return fmt.Errorf("repeating revocations of %s: %w", step.what, err)
		}
		p.logReapplied(step.what, changed)
	}
	if err := p.reportLostEvents(ctx, last); err != nil {
		return fmt.Errorf("telling issuers about the restore: %w", err)
	}
	p.revoking.applied = last
	return nil
}

func (p *parts) logReapplied(what string, changed int) {
	if changed > 0 {
		p.logger.Warn("repeated revocations, deletions or erasures that the data lacked", "of", what, "count", changed)
	}
}

func (p *parts) releaseIssuers(ctx context.Context, organisation string) (err error) {
	if p.issuing.hosted != nil {
		for _, id := range p.issuing.hosted.OfOrganisation(organisation) {
			err = errors.Join(err, p.issuing.hosted.SetOrganisation(ctx, id, ""))
		}
	}
	return err
}

// reapplyErasures erases claims again. A claim that is not held gets a tombstone, so that no peer or
// client can bring it back.
func (p *parts) reapplyErasures(ctx context.Context) (erased int, _ error) {
	traces := p.revoking.journal.All(restore.Erasure)
	for keys := range slices.Chunk(slices.Collect(maps.Keys(traces)), store.MaxEntries) {
		hashes := make([][32]byte, len(keys))
		for i, key := range keys {
			hashes[i] = key.Hash
		}
		have, err := p.store.Have(ctx, hashes)
		if err != nil {
			return erased, err
		}
		for i, key := range keys {
			if have[i] == store.Erased {
				continue
			}
			var trace store.ErasureTrace
			if err := json.Unmarshal([]byte(traces[key]), &trace); err != nil {
				return erased, err
			}
			err := p.store.RepeatErasure(ctx, key.Hash, trace)
			switch _, before := errors.AsType[*store.ErasedError](err); {
			case err == nil:
				erased++
			case errors.Is(err, store.ErrFull):
				p.logger.Error("an erased claim cannot be kept from coming back", "error", err)
			case !before && !errors.Is(err, store.ErrInvalid): // a peer's notice may name a record that is no claim
				return erased, err
			}
		}
	}
	return erased, nil
}

// keepRevocations is the step of the journal's job. The process reports a database that is away.
func (p *parts) keepRevocations(ctx context.Context) error {
	if err := p.refreshRevocations(ctx); !errors.Is(err, kv.ErrUnavailable) {
		return err
	}
	return nil
}

// refreshRevocations copies entries between the processes of a node, applies a restore that comes to
// light after the start and the removals that peers return, and corrects issuers' records once the log is open.
func (p *parts) refreshRevocations(ctx context.Context) error {
	r := &p.revoking
	if err := r.journal.Refresh(ctx); err != nil || p.sharing.follows() {
		return err
	}
	if p.lacksEntries() {
		if err := p.rolledBack(ctx); err != nil {
			return err
		}
	}
	if r.journal.LastRestore() != r.applied {
		if err := p.reapplyRevocations(ctx); err != nil {
			return err
		}
	}
	if events := p.privateEvents(); events != nil {
		removed, err := events.Settle(ctx)
		p.logReapplied("private events", removed)
		if err != nil {
			return err
		}
	}
	if p.issuing.hosted == nil || r.corrected != nil && *r.corrected == r.applied || p.store.Ready() != nil {
		return nil //nolint:nilerr // the next step tries again, once the log is open
	}
	changed, err := p.issuing.hosted.ReapplyToRecords(ctx)
	if p.logReapplied("issuers' records", changed); err == nil {
		r.corrected = new(r.applied)
	}
	return err
}

// describeRevocations adds what the operator has to know about the journal.
func (p *parts) describeRevocations(m *client.Machine) {
	if err := p.revoking.journal.Fault(); err != nil {
		m.RevocationsError = err.Error()
	}
	if m.Restore = (*client.Restore)(p.revoking.journal.Review()); m.Restore != nil {
		ctx, cancel := context.WithTimeout(context.Background(), lostCheckTimeout)
		defer cancel()
		m.Lost = p.revoking.lost.Current(ctx)
	}
}
