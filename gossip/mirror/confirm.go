package mirror

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"mirnode/internal/serving/peers"
	"mirnode/protocol"
	"mirnode/store"
)

// ErrUnconfirmed means that too few peers have answered what they hold of the local log, or that
// they hold more of it than they return. A write now might sign a second history.
var ErrUnconfirmed = errors.New("it is not known yet where this node's local log ends")

// Confirm makes sure, before the first write after a start, that no peer holds more of the local
// log than this node does: the data may come from an older backup. It asks all admitted peers for
// the checkpoint of their copy. It recovers entries and bodies from longer copies, which this
// node's key signed. Then the store takes writes, if the peers that confirmation requires have
// answered.
//
// It makes one attempt. On ErrUnconfirmed the caller waits and tries again. With alone set, because
// the operator says so or no peers are configured, it asks nobody. In either case the local log
// must hold what this node is known to have signed (store.Unheld). During the short wait after a
// clean stop, the error is a *store.StoppedError whose Kind is ErrUnconfirmed.
//
// A *ForkError means that a peer holds another history of the local log. The log is then frozen,
// and the next epoch must begin. A peer that sends invalid data, is slow or goes away does not keep
// others from being used.
func (m *Mirror) Confirm(ctx context.Context, own protocol.Origin, alone bool) error {
	name := own.String()
	release, err := m.origins.lock(ctx, name)
	if err != nil {
		return err
	}
	defer release()
	logStatus, ok := m.store.LogStatus(name)
	if !ok {
		return storeFailure("reading our local log", store.ErrNotFound)
	}
	if logStatus.Frozen {
		return &ForkError{Origin: name}
	}
	if alone || m.store.OtherKey() { // then honest copies would look forged
		return m.startWriting(ctx)
	}
	needed, err := m.needed(logStatus)
	if err != nil {
		return err
	}
	copies := m.ownCopies(ctx, own, needed)
	if err := m.doubtStop(ctx, logStatus, copies); err != nil {
		return err
	}
	if err := m.recoverLog(ctx, name, copies); err != nil {
		return err
	}
	if err := needed.check(copies, m.now()); err != nil && !needed.optional {
		why := m.whyUnaided()
		if why == "" {
			return fmt.Errorf("%w%s", err, needed.silent(m.registry.Admitted(), copies))
		}
		if m.now().Before(needed.patience) {
			return &store.StoppedError{
				Why:  "the node is comparing its log with its peers' copies, and will accept records in a few seconds",
				Kind: ErrUnconfirmed,
			}
		}
		m.log.Info("the local log opens although too few peers have answered, because " + why)
	}
	return m.startWriting(ctx)
}

// startWriting lets the local log take entries if it holds what this node signed.
func (m *Mirror) startWriting(ctx context.Context) error {
	if err := m.store.Relearned(ctx); err != nil {
		return storeFailure("comparing our local log with what this node signed", err)
	}
	if err := m.store.Unheld(); err != nil {
		return fmt.Errorf("%w: %w", ErrUnconfirmed, err)
	}
	if err := m.forgetStop(ctx); err != nil {
		return err
	}
	m.collect.confirming = time.Time{}
	m.store.StartWriting()
	return nil
}

// confirmation is the set of peers that must answer before the local log takes entries. It is fixed
// at the start of an attempt.
//
// If peers have cosigned the log, these witnesses must answer: a cosignature says that the entries
// are held there. A valid answer is a copy of at least the size that the witness cosigned. All
// witnesses must answer, or after ConfirmPatience half of them, one of them with a copy as long as
// the local log. So a peer that is away for long does not block writes.
//
// If nobody has cosigned the log, and it has all that this machine signed, nobody has anything to
// confirm. Else it may be an old copy on a new machine: half of the peers must answer, and may hold
// nothing. If the log is empty, one is enough after ConfirmPatience.
//
// Nobody has to answer a process that takes over from another one either (Options.Continues).
// After a recent clean stop, nobody has to once ConfirmPatience is over; see cleanstop.go. The same goes
// for an intact log whose named peers have all closed.
//
// Only peers that the operator named are required; if none are named, all are. Under open admission
// one person may run a hundred peers.
type confirmation struct {
	size uint64 // of the local log, before anything was recovered
	// by log key, since one key is one witness: the smallest size that is a valid answer
	required map[string]uint64
	witness  bool        // the required peers are witnesses
	optional bool        // nobody has to answer
	otherKey atomic.Bool // a copy is not signed by the key that this node has
	patience time.Time   // when fewer answers are enough
}

// needed returns the peers that must answer.
func (m *Mirror) needed(logStatus store.LogStatus) (*confirmation, error) {
	if m.collect.confirming.IsZero() {
		m.collect.confirming = m.now()
	}
	c := &confirmation{
		size: logStatus.Size, required: make(map[string]uint64),
		patience: m.collect.confirming.Add(m.limits.ConfirmPatience),
	}
	cosigned, err := m.cosignedBy(logStatus)
	if err != nil {
		return nil, err
	}
	c.optional = len(cosigned) == 0 && m.store.Unbroken() || m.continues && m.store.Unheld() == nil
	m.continues = false
	all := m.registry.Admitted()
	named := false
	for _, p := range all {
		named = named || p.Configured
	}
	for _, p := range all {
		if (named && !p.Configured) || m.registry.Closed(p.Domain) {
			continue
		}
		least := cosigned[p.Domain]
		if least > 0 && !c.witness {
			c.witness = true
			clear(c.required)
		}
		if least > 0 || !c.witness {
			c.required[string(p.LogKey)] = max(c.required[string(p.LogKey)], least)
		}
	}
	return c, nil
}

// answered counts the required peers that have answered.
func (c *confirmation) answered(copies []*ownCopy) int {
	answered := make(map[string]bool)
	for _, one := range copies {
		if least, counts := c.required[one.logKey()]; counts && one.checkpoint.Size >= least {
			answered[one.logKey()] = true
		}
	}
	return len(answered)
}

// silent names the required peers that have not answered, to follow an error.
func (c *confirmation) silent(all []peers.Peer, copies []*ownCopy) (text string) {
	var names []string
	for _, p := range all {
		least, counts := c.required[string(p.LogKey)]
		if counts && !slices.ContainsFunc(copies, func(one *ownCopy) bool {
			return one.logKey() == string(p.LogKey) && one.checkpoint.Size >= least
		}) {
			names = append(names, p.Domain)
		}
	}
	if slices.Sort(names); names != nil {
		text = "; it is waiting for " + strings.Join(names, ", ")
	}
	if c.otherKey.Load() {
		text += ". One copy is not signed by this node's key. Check that the data's disk is mounted, and that data_dir " +
			"and node_key are right. If the key was lost, restore it, or else raise origin.epoch: " +
			"/manual/guides/runbooks#a-lost-key"
	}
	return text
}

// enough reports whether enough peers have answered for recovery to begin.
func (c *confirmation) enough(copies []*ownCopy) bool {
	if c.witness {
		return c.answered(copies) == len(c.required)
	}
	return len(c.required) > 0 && 2*c.answered(copies) >= len(c.required)
}

// check returns, after recovery, why the local log may not take entries yet; nil if it may.
func (c *confirmation) check(copies []*ownCopy, now time.Time) error {
	if c.enough(copies) {
		return nil
	}
	if len(c.required) == 0 {
		return fmt.Errorf("%w: no peer has been admitted yet", ErrUnconfirmed)
	}
	count, late := c.answered(copies), !now.Before(c.patience)
	if !c.witness {
		if late && c.size == 0 && count > 0 {
			return nil
		}
		return fmt.Errorf("%w: %d of %d peers have answered", ErrUnconfirmed, count, len(c.required))
	}
	for _, one := range copies {
		_, counts := c.required[one.logKey()]
		if counts && late && 2*count >= len(c.required) && one.checkpoint.Size >= c.size {
			return nil
		}
	}
	return fmt.Errorf("%w: not all the peers that cosigned it have shown their copy (%d of %d)",
		ErrUnconfirmed, count, len(c.required))
}

func (o *ownCopy) logKey() string { return string(o.remote.peer.LogKey) }
