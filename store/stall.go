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

// note records the failure of a write, or for nil the success of a write that needed room.
func (w *stopwatch) note(failure error) {
	w.mu.Lock()
	defer w.mu.Unlock()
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
