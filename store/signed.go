package store

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"

	"mirnode/internal/format/signedfile"
	"mirnode/translog"
)

// signedSpace is the state that keeps, by the log's name, the longest checkpoint of the local log
// that others returned and that the log did not hold.
const signedSpace = "signed-elsewhere"

// unheld is a checkpoint that this node signed for its local log, and whose entries the log lacks:
// an older copy of the store's folder was restored, or the node has another key. A write would
// begin a second history.
type unheld struct {
	checkpoint translog.Checkpoint
	by         string // who returned it
	otherKey   bool
	inFile     bool // it comes from origin.signed_file
}

// unheldError returns why the local log takes no entries while it lacks a checkpoint.
func (s *Store) unheldError(local *originLog, u *unheld) error {
	if err := s.laterBegun(local); err != nil {
		return err
	}
	e := &StoppedError{Kind: ErrNotConfirmed}
	held := s.logs.snapshot(local).size
	// A disk that is not mounted usually takes the key with it, so empty data is not blamed on the key.
	if u.otherKey && held > 0 {
		return s.otherKeyError(local, u)
	}
	what := "an older copy of its data was restored"
	do := "Restore the newer copy, or " + s.nextCommand(local) +
		". Anything that the node accepted after the copy was made is then lost, and must be submitted again"
	if held == 0 {
		what, do = "its data is gone, or is on a disk that is not mounted", "Mount the disk or correct data_dir"
		if s.options.Shared != nil {
			what, do = "its data is gone, or store.url names another database or schema", "Correct store.url"
		}
		do += ", and restart the node. If the data is really gone, restore the newest backup. Only if there is none, " +
			s.nextCommand(local) + ". Whatever no peer has is then lost, and proofs stay incomplete without it"
	}
	e.Why = fmt.Sprintf("this node signed %d entries of its log %s, as %s shows, but holds %d of them: %s",
		u.checkpoint.Size, local.name, u.by, held, what)
	if s.options.Log.Confirm && !s.logs.asked.Load() && !u.otherKey {
		e.Why += ". Its peers are being asked for the rest"
		return e
	}
	e.Do = do
	return e
}

// otherKeyError is unheldError for a log that has entries, and a checkpoint that another key has signed.
// Anybody may see the error, so it has no paths.
func (s *Store) otherKeyError(local *originLog, u *unheld) error {
	e := &StoppedError{
		Why: fmt.Sprintf("the log %s was signed with another key, not this node's current one, up to %d entries",
			local.name, u.checkpoint.Size),
		Do:   "Restore the earlier node key, or " + s.nextCommand(local) + ". The earlier log stays readable",
		Kind: ErrNotConfirmed,
	}
	if u.inFile { // the data's own checkpoint was compared first, and has the current key
		e.Why += ", as the file of origin.signed_file shows, although the data has the current key"
		e.Do = "If that file is left from a trial start on this machine before you restored the real node, stop the " +
			"node, rename the file, and start the node again. Otherwise put back the data and the key that belong " +
			"to the file: /manual/guides/runbooks#a-restore-after-a-trial-start"
	}
	return e
}

// RequireCheckpoint keeps the local log closed until it holds a checkpoint that this node signed,
// also after a restart. The caller has verified its signature; by is who returned it, in words for
// users. A log with another history is frozen, and the fork proof is kept. Errors: ErrInvalid for
// another log's checkpoint, and those of writing.
func (s *Store) RequireCheckpoint(ctx context.Context, c translog.Checkpoint, by string) error {
	local := s.logs.local.Load()
	if local == nil || c.Origin != local.name {
		return fmt.Errorf("%w: a checkpoint of %s, which is not the local log", ErrInvalid, c.Origin)
	}
	if c.Size > s.logs.snapshot(local).size {
		_ = s.Refresh() // another process may just have signed it; if that cannot be read, the log closes
	}
	longer, err := s.requireCheckpoint(ctx, local, &unheld{checkpoint: c, by: by})
	if err != nil || !longer {
		return err
	}
	return s.keepRequired(ctx, c)
}

func (s *Store) keepRequired(ctx context.Context, c translog.Checkpoint) error {
	value, err := json.Marshal(signedfile.Checkpoint{Size: c.Size, Root: c.Root[:], Note: string(c.Note)})
	if err != nil {
		return err
	}
	return s.PutState(ctx, signedSpace, c.Origin, value)
}

// requireCheckpoint is RequireCheckpoint without keeping the checkpoint. It reports whether it is
// the longest that the log lacks.
func (s *Store) requireCheckpoint(ctx context.Context, local *originLog, u *unheld) (longest bool, err error) {
	state := s.logs.snapshot(local)
	if !u.otherKey && u.checkpoint.Size <= state.size {
		return false, s.compareSigned(ctx, local, &state, u.checkpoint)
	}
	for {
		before := s.logs.unheld.Load()
		if before != nil && (before.otherKey || before.checkpoint.Size >= u.checkpoint.Size) {
			return false, nil
		}
		if s.logs.unheld.CompareAndSwap(before, u) {
			s.logs.asked.Store(false)
			s.logger.Error("this node's local log is not accepting entries", "why", s.unheldError(local, u),
				"signed_file", s.options.Log.SignedFile)
			return true, nil
		}
	}
}

// compareSigned compares the local log with a checkpoint of at most its size. It keeps the proof of
// a fork, which freezes the log.
func (s *Store) compareSigned(ctx context.Context, local *originLog, state *logState, c translog.Checkpoint) error {
	if c.Size == 0 {
		return nil
	}
	proof, err := translog.ProveFork(ctx, s.Tiles(local.name), c, state.checkpoint)
	if errors.Is(err, translog.ErrConsistent) {
		return nil
	}
	if err == nil && !state.Frozen {
		err = s.SaveFork(ctx, proof, local.origin.Domain)
		s.logger.Error("this node's local log has two histories, and accepts no more entries", "why", s.localReady())
	}
	return err
}

// Unheld returns a *StoppedError if this node is known to have signed entries that its local log
// lacks, else nil. Peers may have them: see RelearnEntries.
func (s *Store) Unheld() error {
	local, u := s.logs.local.Load(), s.logs.unheld.Load()
	if local == nil || u == nil {
		return nil
	}
	return s.unheldError(local, u)
}

// Relearned is called after the local log was fetched again from all peers that count, or if there
// are none. If the log holds what this node signed, it may take entries again. Else Unheld returns
// from then on what its operator can do.
func (s *Store) Relearned(ctx context.Context) error {
	local, u := s.logs.local.Load(), s.logs.unheld.Load()
	if local == nil || u == nil || u.otherKey {
		return nil
	}
	state := s.logs.snapshot(local)
	if state.size < u.checkpoint.Size {
		s.logs.asked.Store(true)
		return nil
	}
	if err := s.compareSigned(ctx, local, &state, u.checkpoint); err != nil {
		return err
	}
	s.logs.unheld.CompareAndSwap(u, nil)
	return nil
}

// recallSigned compares the local log, when the store opens, with the checkpoints that are kept of
// it: outside of the folder, and in the log itself.
func (s *Store) recallSigned(ctx context.Context) error {
	local := s.logs.local.Load()
	if local == nil {
		return nil
	}
	kept, err := s.State(signedSpace)
	if err != nil {
		return err
	}
	var elsewhere signedfile.Checkpoint
	if value := kept[local.name]; value != nil && json.Unmarshal(value, &elsewhere) == nil {
		shown := &unheld{checkpoint: elsewhere.Of(local.name), by: "a signature that was shown to it"}
		if _, err := s.requireCheckpoint(ctx, local, shown); err != nil {
			return err
		}
	}
	list := []*unheld{{checkpoint: s.logs.snapshot(local).checkpoint}}
	if c, ok := s.signed.Known[local.name]; ok {
		list = append(list, &unheld{checkpoint: c.Of(local.name), by: "the file of origin.signed_file", inFile: true})
	}
	for _, u := range list {
		if u.otherKey, err = s.signedWithOtherKey(u.checkpoint); err == nil {
			_, err = s.requireCheckpoint(ctx, local, u)
		}
		if err != nil {
			return err
		}
	}
	if u := s.logs.unheld.Load(); u != nil && !u.otherKey && s.options.Shared != nil {
		return s.keepRequired(ctx, u.checkpoint) // for the other processes
	}
	if state := s.logs.snapshot(local); !state.Frozen && s.logs.unheld.Load() == nil {
		// Until peers have answered, a missing file stays empty: the next start must not take it for a witness.
		if _, known := s.signed.Known[local.name]; known || !s.options.Log.Confirm && !s.options.follower() {
			s.logs.unbroken.Store(known)
			s.keepSigned(state.checkpoint)
		} else {
			s.keepSigned(translog.Checkpoint{})
		}
	}
	return nil
}

// Unbroken reports whether, at the start, the local log had all that the file outside of the folder says was signed.
// It is false without that file, as on a new machine.
func (s *Store) Unbroken() bool { return s.logs.unbroken.Load() }

// OtherKey reports whether the local log was signed with another key than the node has now.
func (s *Store) OtherKey() bool {
	u := s.logs.unheld.Load()
	return u != nil && u.otherKey
}

// signedWithOtherKey reports whether a checkpoint of the local log is signed with another key than
// the node has now. An Ed25519 signature of one text is always the same.
func (s *Store) signedWithOtherKey(c translog.Checkpoint) (bool, error) {
	if c.Size == 0 {
		return false, nil
	}
	again, err := translog.SignCheckpoint(s.options.Log.Signer, c.Size, c.Root)
	if err != nil {
		return false, err
	}
	_, signature, _ := bytes.Cut(again.Note, []byte("\n\n"))
	return !bytes.Contains(c.Note, signature), nil
}

// SignedUnkept reports that checkpoints cannot be kept outside of the data folder, so that an older
// copy of it may go unnoticed.
func (s *Store) SignedUnkept() bool { return s.logs.unkept.Load() }

// keepSigned keeps a checkpoint outside of the folder, before anybody sees it. It logs the first
// failure.
func (s *Store) keepSigned(c translog.Checkpoint) {
	err := s.signed.Keep(c)
	if err == nil || s.logs.unkept.Swap(true) {
		return
	}
	s.logger.Warn("the node cannot record what it signs outside its data folder, so it may not notice when an older "+
		"copy of that folder is restored: set origin.signed_file to a file that the node can write", "error", err)
}
