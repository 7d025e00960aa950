package node

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"time"

	"mirnode/backup"
	"mirnode/client"
	"mirnode/internal/revocation"
	"mirnode/internal/wait"
	"mirnode/store"
	"mirnode/store/kv"
)

// refreshEvery is how often a process compares its journal of revocations with the store's.
const refreshEvery = time.Second

// revoking has a node's journal of revocations, and what the node knew when it opened it.
type revoking struct {
	journal *revocation.Journal
	// knewEnd is set if the file of origin.signed_file showed that the log lacks entries. That file
	// is then newer than the data, so it was not put back together with it.
	knewEnd bool
	applied string // the last restore whose revocations were applied
}

// RevocationsFile returns the file in which the node keeps its revocations, deletions and erasures.
// It is next to the file of origin.signed_file, outside the data folder.
func (c *Config) RevocationsFile() (string, error) {
	signed, err := c.signedFile()
	return signed + ".revocations", err
}

// openRevocations opens the journal, which finds out whether the data is an older copy.
func (n *Node) openRevocations(ctx context.Context) error {
	path, err := n.config.RevocationsFile()
	if err != nil {
		return err
	}
	marker := filepath.Join(n.config.DataDir, backup.UnseenFile)
	_, missing := os.Stat(marker)
	n.revoking.knewEnd = n.lacksEntries()
	n.revoking.journal, err = revocation.Open(ctx, revocation.Options{
		Store: n.store, Path: path, Follower: n.role.follows(),
		Led:      func() bool { return *n.role.closed.Load() != starting },
		Restored: missing == nil || n.revoking.knewEnd && !n.role.follows(),
		Now:      n.now, Logger: n.logger.With("package", "revocation"),
	})
	if err != nil {
		return err
	}
	if err := os.Remove(marker); missing == nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}

// lacksEntries reports whether the node is known to have signed entries that its log does not hold.
func (n *Node) lacksEntries() bool { return n.store.Unheld() != nil && !n.store.OtherKey() }

// rolledBack is called when others show that the local log was longer. If the node did not know
// that, its files outside the data folder are as old as the data.
func (n *Node) rolledBack(ctx context.Context) error {
	if n.revoking.knewEnd {
		return nil
	}
	return n.revoking.journal.RolledBack(ctx)
}

// recordErasure is the store's hook for erased claims.
func (n *Node) recordErasure(ctx context.Context, record [32]byte, trace store.ErasureTrace) error {
	key := revocation.Key{Kind: revocation.Erasure, Hash: record}
	if n.revoking.journal.State(key) != "" { // it is being repeated, and the first trace says more
		return nil
	}
	state, err := json.Marshal(trace)
	if err != nil {
		return err
	}
	return n.revoking.journal.Record(ctx, revocation.States{key: string(state)})
}

// reapplyRevocations removes from the data whatever the journal says is gone. It runs before the
// first request of every start, so it also covers a single file that was put back, and a crash between
// the journal's write and the data's.
func (n *Node) reapplyRevocations(ctx context.Context) error {
	restore := n.revoking.journal.LastRestore()
	steps := []struct {
		what    string
		present bool
		run     func() (int, error)
	}{
		{"claims", true, func() (int, error) { return n.reapplyErasures(ctx) }},
		{"issuers", n.issuing.hosted != nil, func() (int, error) { return n.issuing.hosted.ReapplyRevocations(ctx) }},
		{"event keys", n.events != nil, func() (int, error) { return n.events.ReapplyRevocations(ctx) }},
		{"webhooks", n.feed != nil, func() (int, error) { return n.feed.ReapplyRevocations() }},
		{"accounts", n.accounts != nil, func() (int, error) {
			return n.accounts.ReapplyRevocations(func(id string) error { return n.releaseIssuers(ctx, id) })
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
		n.logReapplied(step.what, changed)
	}
	n.revoking.applied = restore
	return nil
}

func (n *Node) logReapplied(what string, changed int) {
	if changed > 0 {
		n.logger.Warn("repeated revocations, deletions or erasures that the data lacked", "of", what, "count", changed)
	}
}

func (n *Node) releaseIssuers(ctx context.Context, organisation string) (err error) {
	if n.issuing.hosted != nil {
		for _, id := range n.issuing.hosted.OfOrganisation(organisation) {
			err = errors.Join(err, n.issuing.hosted.SetOrganisation(ctx, id, ""))
		}
	}
	return err
}

// reapplyErasures erases claims again. A claim that is not held gets a tombstone, so that no peer or
// client can bring it back.
func (n *Node) reapplyErasures(ctx context.Context) (erased int, _ error) {
	traces := n.revoking.journal.All(revocation.Erasure)
	for keys := range slices.Chunk(slices.Collect(maps.Keys(traces)), store.MaxEntries) {
		hashes := make([][32]byte, len(keys))
		for i, key := range keys {
			hashes[i] = key.Hash
		}
		have, err := n.store.Have(ctx, hashes)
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
			err := n.store.RepeatErasure(ctx, key.Hash, trace)
			switch _, before := errors.AsType[*store.ErasedError](err); {
			case err == nil:
				erased++
			case errors.Is(err, store.ErrFull):
				n.logger.Error("an erased claim cannot be kept from coming back", "error", err)
			case !before && !errors.Is(err, store.ErrInvalid): // a peer's notice may name a record that is no claim
				return erased, err
			}
		}
	}
	return erased, nil
}

// keepRevocations runs until ctx ends. It copies entries between the processes of a node, applies a
// restore that comes to light after the start, and corrects issuers' records once the log is open.
func (n *Node) keepRevocations(ctx context.Context) {
	journal, said := n.revoking.journal, ""
	if journal == nil { // on a database, each role has its own
		return
	}
	var corrected *string // the restore after which the issuers' records were last corrected
	step := func() error {
		if err := journal.Refresh(ctx); err != nil || n.role.follows() {
			return err
		}
		if n.lacksEntries() {
			if err := n.rolledBack(ctx); err != nil {
				return err
			}
		}
		if journal.LastRestore() != n.revoking.applied {
			if err := n.reapplyRevocations(ctx); err != nil {
				return err
			}
		}
		if n.issuing.hosted == nil || corrected != nil && *corrected == n.revoking.applied || n.store.Ready() != nil {
			return nil
		}
		changed, err := n.issuing.hosted.ReapplyToRecords(ctx)
		if n.logReapplied("issuers' records", changed); err == nil {
			corrected = new(n.revoking.applied)
		}
		return err
	}
	for wait.For(ctx, refreshEvery) {
		err := step()
		if err != nil && ctx.Err() == nil && err.Error() != said && !errors.Is(err, kv.ErrUnavailable) {
			said = err.Error()
			n.logger.Warn("the journal of revocations cannot be brought up to date", "error", err)
		}
	}
	last, cancel := context.WithTimeout(context.WithoutCancel(ctx), time.Second)
	defer cancel()
	journal.Mark(last)
}

// describeRevocations adds what the operator has to know about the journal.
func (n *Node) describeRevocations(m *client.Machine) {
	if err := n.revoking.journal.Fault(); err != nil {
		m.RevocationsError = err.Error()
	}
	m.Restore = (*client.Restore)(n.revoking.journal.Review())
}
