package store

import (
	"fmt"
	"time"

	"mirnode/internal/format/damage"
	"mirnode/internal/format/signedfile"
	"mirnode/protocol"
	"mirnode/store/internal/dbfile"
	"mirnode/store/kv"
	"mirnode/translog"
)

// StartWriting lets the local log take entries, if Options.Log.Confirm keeps it closed. The caller
// has asked the peers whether they hold a longer one. It cannot be undone.
func (s *Store) StartWriting() { s.logs.writing.Store(true) }

// Await says what the local log waits for until StartWriting, and what its operator can do.
func (s *Store) Await(why, do string) {
	s.logs.awaited.Store(&StoppedError{Why: why, Do: do, After: 5 * time.Second, Kind: ErrNotConfirmed})
}

// openLocalLog opens the local log of the options, and creates it if it is new. It runs before the
// goroutines.
func (s *Store) openLocalLog() error {
	if s.options.Log == nil {
		return nil
	}
	name := s.options.Log.Origin.String()
	if signer := s.options.Log.Signer; signer == nil || signer.Name() != name {
		return fmt.Errorf("%w: the signer of the log is not that of %s", ErrInvalid, name)
	}
	local, known := s.logs.find(name)
	if !known && s.options.follower() {
		return dbfile.ErrNoLeader
	}
	s.signed = signedfile.Open(s.options.Log.SignedFile, name)
	if !known {
		if err := s.refuseSkip(); err != nil {
			return err
		}
		err := s.db.Write(func(tx kv.Tx) (err error) {
			local, err = s.createLog(tx, s.options.Log.Origin, 0)
			return err
		})
		if err != nil {
			return err
		}
		s.logs.add(local)
	}
	s.logs.local.Store(local)
	s.logs.writing.Store(!s.options.Log.Confirm)
	if err := s.keepTime(); err != nil {
		return err
	}
	return s.signCheckpoint(local)
}

// keepTime keeps the local log's time from stepping back behind its last entry.
func (s *Store) keepTime() error {
	local := s.logs.local.Load()
	if local == nil || local.state.size == 0 {
		return nil
	}
	last, err := s.entries(local, local.state.size-1, local.state.size)
	if err == nil {
		s.lastIngested.Store(max(s.lastIngested.Load(), last[0].IngestedAt.UnixMilli()))
	}
	return err
}

// signCheckpoint signs the local log's checkpoint in memory: that of an empty log, and one that was
// damaged on disk. A signature is the same each time, while one with another key differs in nearly
// all bytes.
func (s *Store) signCheckpoint(local *originLog) error {
	state := &local.state
	if state.checkpoint.Size != state.size {
		return nil
	}
	again, err := translog.SignCheckpoint(s.options.Log.Signer, state.size, state.root)
	if held := state.checkpoint.Note; err == nil &&
		(state.size == 0 && held == nil || damage.SameNote(held, again.Note)) {
		state.checkpoint = again
	}
	return err
}

// StoppedError is why the local log takes no entries now, and what its operator can do, in words
// for users.
type StoppedError struct {
	Why   string
	Do    string        // "" if it goes on by itself
	After time.Duration // when it may take entries again; 0: not known
	Kind  error         // ErrNotConfirmed or ErrFrozen
}

// Error says why, and what to do.
func (e *StoppedError) Error() string {
	if e.Do == "" {
		return e.Why
	}
	return e.Why + ". " + e.Do
}

// Unwrap returns the kind.
func (e *StoppedError) Unwrap() error { return e.Kind }

// localReady returns nil if the local log takes entries, or if there is none.
func (s *Store) localReady() error {
	local := s.logs.local.Load()
	if local == nil {
		return nil
	}
	if held := s.options.Log.Held; held != nil {
		if err := held(); err != nil {
			return err
		}
	}
	if err := s.laterBegun(local); err != nil {
		return err
	}
	if state := s.logs.snapshot(local); state.Frozen {
		return &StoppedError{
			Why: fmt.Sprintf("the log %s is frozen: %s", local.name, state.FrozenWhy), Kind: ErrFrozen,
			Do: "Find out how this happened (GET /log/forks has the proof), then " + s.nextCommand(local),
		}
	}
	if u := s.logs.unheld.Load(); u != nil {
		return s.unheldError(local, u)
	}
	if !s.logs.writing.Load() {
		if awaited := s.logs.awaited.Load(); awaited != nil {
			return awaited
		}
		return fmt.Errorf("%w: %s is waiting for its peers' answers", ErrNotConfirmed, local.name)
	}
	if err := s.aheadOfTime(local); err != nil {
		return err
	}
	if s.options.Log.Ready != nil {
		return s.options.Log.Ready()
	}
	return nil
}

// laterBegun returns an error if this node has begun a later log than the local one. It must go on
// with that, whatever is wrong with the local log.
func (s *Store) laterBegun(local *originLog) error {
	latest := s.logs.latest
	if latest <= local.origin.Epoch {
		return nil
	}
	return &StoppedError{
		Why:  fmt.Sprintf("this node has since started its log %d, and cannot write to an earlier one", latest),
		Do:   fmt.Sprintf("Start it with --origin-epoch %d (origin.epoch: %d in its file)", latest, latest),
		Kind: ErrNotConfirmed,
	}
}

// aheadOfTime returns an error while the local log's last entry lies too far in the future. Time
// never steps back in a log, so the next entries would lie there too, and no peer takes them.
func (s *Store) aheadOfTime(local *originLog) error {
	if s.options.Log.MaxAhead <= 0 {
		return nil
	}
	last := time.UnixMilli(s.lastIngested.Load()).UTC()
	ahead := last.Sub(s.options.Now())
	if ahead <= s.options.Log.MaxAhead {
		if s.logs.ahead.Swap(false) {
			s.logger.Info("the clock has caught up with the log's last entry, so the log accepts entries again",
				"origin", local.name)
		}
		return nil
	}
	stopped := &StoppedError{
		Why: fmt.Sprintf("the last entry of the log %s is dated %s, which is %s ahead of this node's clock: either "+
			"the clock was wrong then or it is wrong now, and peers accept nothing from the future",
			local.name, last.Format(time.RFC3339), ahead.Round(time.Second)),
		Do: "Correct the clock. If it is already correct, wait until that time, or " + s.nextCommand(local) +
			". Claims that peers cannot see yet are then logged again in the new log",
		After: ahead - s.options.Log.MaxAhead, Kind: ErrNotConfirmed,
	}
	if !s.logs.ahead.Swap(true) {
		s.logger.Error("this node's local log is not accepting entries", "why", stopped)
	}
	return stopped
}

// ClockWrong returns a *StoppedError if this node's clock is wrong, or was wrong when the last
// entry of its log was written; else nil.
func (s *Store) ClockWrong() error {
	if local := s.logs.local.Load(); local != nil {
		return s.aheadOfTime(local)
	}
	return nil
}

// sameNode reports whether two logs are those of one node, of any epochs.
func sameNode(a, b protocol.Origin) bool { return a.Domain == b.Domain && a.Network == b.Network }
