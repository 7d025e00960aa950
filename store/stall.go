package store

import (
	"cmp"
	"errors"
	"sync"
	"time"
)

// stallAfter is how long the log's commits may fail or hang before the store is read-only for that reason alone.
// It is longer than a takeover or a database's restart needs.
const stallAfter = 30 * time.Second

// A fault can spare the probe and yet fail every commit. The store reports that once minRelapses commits have failed
// although a probe had just succeeded. It forgets them after streakEndsAfter without another failure.
const (
	minRelapses     = 2
	streakEndsAfter = 2 * time.Minute
)

var errHangs = errors.New("a write has been waiting for over 30 seconds")

// StalledError means that no write has succeeded in the 30 seconds since a commit of the log failed or began to
// hang. It always comes with ErrReadOnly, and ends by itself.
type StalledError struct {
	Cause error // of the latest failure; it may name paths and users, so it is not for the public
}

// Error returns the text of the cause.
func (e *StalledError) Error() string { return e.Cause.Error() }

// Unwrap returns the cause.
func (e *StalledError) Unwrap() error { return e.Cause }

// stopwatch judges the log's commits by their results, whatever the causes are. Only the committer changes it.
type stopwatch struct {
	mu      sync.Mutex
	began   time.Time // of the commit under way; zero if there is none
	failing time.Time // when the first commit began that has failed since the last success
	failure error     // of the latest commit or probe; nil unless failing is set

	streak streak
}

// streak describes the commits that have failed since the last one that succeeded. A probe that fails ends it, because
// the fault then does not spare the probe.
type streak struct {
	first, latest time.Time
	cause         error // of the latest
	relapses      int   // the failures that have followed a successful probe
}

// begin notes that the committer starts on a transaction.
func (w *stopwatch) begin() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.began = time.Now()
}

// idle notes that the committer has answered all the requests that it took.
func (w *stopwatch) idle() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.began = time.Time{}
}

// noteCommit records the failure of a commit, or for nil the success of one that needed room.
func (w *stopwatch) noteCommit(failure error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if failure == nil {
		w.streak = streak{}
	} else {
		w.streak.add(failure, w.failure == nil)
	}
	w.note(failure)
}

func (s *streak) add(failure error, seemedWell bool) {
	if s.hasEnded() {
		*s = streak{}
	}
	if seemedWell && s.cause != nil {
		s.relapses++
	}
	s.cause = failure
	s.latest = time.Now()
	s.first = cmp.Or(s.first, s.latest)
}

func (s *streak) hasEnded() bool { return time.Since(s.latest) >= streakEndsAfter }

// noteProbe records the result of a probe.
func (w *stopwatch) noteProbe(failure error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if failure != nil {
		w.streak = streak{}
	}
	w.note(failure)
}

// note starts or ends the count. The caller holds mu.
func (w *stopwatch) note(failure error) {
	w.failure = failure
	if failure == nil {
		w.failing = time.Time{}
	} else {
		w.failing = cmp.Or(w.failing, w.began)
	}
}

// isFailing reports whether a write has failed since the last success.
func (w *stopwatch) isFailing() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.failure != nil
}

// stalled returns a *StalledError, or nil.
func (w *stopwatch) stalled() error {
	w.mu.Lock()
	defer w.mu.Unlock()
	if since := cmp.Or(w.failing, w.began); since.IsZero() || time.Since(since) < stallAfter {
		return nil
	}
	return &StalledError{Cause: cmp.Or(w.failure, errHangs)}
}

// RecurringFailure returns the latest error if commits have kept failing for 30 seconds although the store's own
// probes succeed, and otherwise nil. It is meant only for the operator, and [Store.Ready] ignores it: separate outages
// can look the same, and only a commit that is tried can show that the fault has ended.
func (s *Store) RecurringFailure() error {
	w := &s.fault.commits
	w.mu.Lock()
	defer w.mu.Unlock()
	hasLasted := w.streak.relapses >= minRelapses && w.streak.latest.Sub(w.streak.first) >= stallAfter
	if !hasLasted || w.streak.hasEnded() {
		return nil
	}
	return w.streak.cause
}
