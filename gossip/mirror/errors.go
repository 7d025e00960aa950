package mirror

import (
	"context"
	"errors"
	"fmt"

	"mirnode/internal/base/contain"
	"mirnode/protocol"
	"mirnode/store"
)

var (
	// ErrNotAdmitted means that this node does not mirror the origin.
	ErrNotAdmitted = errors.New("this origin is not admitted")
	// ErrFuture means that entries lie too far in the future: a clock is wrong, the origin's or
	// this node's. It passes with time.
	ErrFuture = errors.New("entries are dated in the future, so a clock is wrong")
	// ErrBudget means that a domain's entries for now are used up.
	ErrBudget = errors.New("the origin is sending more entries than allowed")
	// ErrBehind means that the peer does not hold what was asked for.
	ErrBehind = errors.New("the peer does not hold this yet")

	errLate = fmt.Errorf("another peer may answer sooner: %w", context.Canceled)
)

// InvalidDataError says that a peer sent data that contradicts a signature or a hash, or is
// malformed. No honest node sends it.
type InvalidDataError struct {
	Peer string // domain of the peer
	What string // for the operator; bounded, and quotes what comes from the peer

	reported bool // see Mirror.noteInvalid
}

func (e *InvalidDataError) Error() string {
	return "the peer " + e.Peer + " sent invalid data: " + e.What
}

// invalidData makes an InvalidDataError.
func invalidData(peer, format string, args ...any) error {
	const most = 300
	what := fmt.Sprintf(format, args...)
	if len(what) > most {
		what = what[:most] + "…"
	}
	return &InvalidDataError{Peer: peer, What: what}
}

// ForkError says that an origin signed two histories. The proof is saved and the origin is frozen.
type ForkError struct{ Origin string }

func (e *ForkError) Error() string {
	return "the origin " + e.Origin + " signed two histories; it is frozen, and the proof is kept"
}

// isInvalidData reports whether a peer sent invalid data.
func isInvalidData(err error) bool {
	_, ok := errors.AsType[*InvalidDataError](err)
	return ok
}

// isLocal reports whether the cause of an error is this node itself: its store, its context or a bug.
// It says nothing about a peer.
func isLocal(err error) bool {
	return errors.Is(err, context.Canceled) || errors.Is(err, store.ErrReadOnly) || errors.Is(err, store.ErrClosed) ||
		isStore(err) || contain.IsBug(err)
}

// storeError marks errors of the local store, so that no peer is blamed for them.
type storeError struct{ err error }

func (e *storeError) Error() string { return e.err.Error() }
func (e *storeError) Unwrap() error { return e.err }

func isStore(err error) bool {
	_, ok := errors.AsType[*storeError](err)
	return ok
}

// storeFailure wraps an error of the store. It keeps nil.
func storeFailure(doing string, err error) error {
	if err == nil {
		return nil
	}
	return &storeError{fmt.Errorf("%s: %w", doing, err)}
}

// unanswered reports whether an error leaves the verdict open: the domain did not answer, or there
// was no time.
func unanswered(err error) bool {
	_, ok := errors.AsType[*protocol.UnreachableError](err)
	return ok || errors.Is(err, context.DeadlineExceeded)
}
