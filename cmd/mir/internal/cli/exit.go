package cli

import (
	"errors"
	"fmt"
)

// The exit codes of the program.
const (
	ExitRejected    = 1
	ExitMisuse      = 2
	ExitUnreachable = 3
)

// Exit is an error with the program's exit code. If Err is nil, the command has printed its result
// already.
type Exit struct {
	Code int
	Err  error
}

func (e *Exit) Error() string {
	if e.Err == nil {
		return fmt.Sprintf("exit %d", e.Code)
	}
	return e.Err.Error()
}

func (e *Exit) Unwrap() error { return e.Err }

// Rejected ends the command with code 1: the input is invalid, or nothing was found.
func Rejected(err error) *Exit { return &Exit{ExitRejected, err} }

// Misuse ends the command with code 2: the command line is wrong.
func Misuse(err error) *Exit { return &Exit{ExitMisuse, err} }

// Unreachable ends the command with code 3: there is no verdict.
func Unreachable(err error) *Exit { return &Exit{ExitUnreachable, err} }

// ErrInterrupted ends a command that was interrupted before it finished.
var ErrInterrupted = Unreachable(errors.New("interrupted"))

// JoinCleanup joins the error of a clean-up with an earlier one.
func JoinCleanup(before, cleanup error) error {
	switch {
	case cleanup == nil:
		return before
	case before == nil:
		return Rejected(cleanup)
	}
	return Rejected(errors.Join(before, cleanup))
}
