// Package contain turns a panic into an error, so that a bug which foreign data sets off does not
// stop the program.
//
// It is only for code that parses or verifies such data before anything is committed. That code must
// change no shared state, or change it last, and must release its locks with defer. After a commit,
// a panic has to stop the program, whose memory may no longer match its store.
package contain

import (
	"errors"
	"fmt"
	"log/slog"
	"runtime"
	"runtime/debug"
	"strings"
	"sync"
	"sync/atomic"
)

// Bug is a panic that was contained. It is never a verdict about the data, or about its sender.
type Bug struct {
	reason string
	stack  string
	place  place
	logged atomic.Bool
}

// Error quotes the beginning of the panic's value.
func (b *Bug) Error() string {
	return fmt.Sprintf("this version of the program has a bug (%.200s)", b.reason)
}

// Stopped is the error of a part that refuses work since a bug. It is no [*Bug] itself, because the data
// of later calls has nothing to do with that bug.
type Stopped struct{ By *Bug }

// Error returns the bug's text.
func (s Stopped) Error() string { return s.By.Error() }

// IsBug reports whether an error is or wraps a [*Bug].
func IsBug(err error) bool {
	_, ok := errors.AsType[*Bug](err)
	return ok
}

// Call returns the error of do, or its panic as a [*Bug]. It does not cover the goroutines that do
// starts, so each of those needs a Call of its own.
//
// A logger gets the stack of each bug once, however often the bug recurs, so it should be one that
// lives long. If it is nil, an outer Call that gets the error logs the bug.
func Call(logger *slog.Logger, do func() error) (err error) {
	defer func() {
		if reason := recover(); reason != nil {
			err = Recovered(reason)
		}
		Log(logger, err)
	}()
	return do()
}

// Recovered returns the bug for the result of recover. The deferred function that has called recover
// must call it directly.
func Recovered(reason any) *Bug {
	return &Bug{reason: fmt.Sprint(reason), stack: string(debug.Stack()), place: panicPlace()}
}

// Value is like [Call] for a function with a result, which is the zero value after a panic.
func Value[T any](logger *slog.Logger, do func() (T, error)) (result T, err error) {
	err = Call(logger, func() (err error) {
		result, err = do()
		return err
	})
	return result, err
}

// logged has a sighting for each stack that was logged.
var logged sync.Map

type sighting struct {
	logger *slog.Logger
	place  place
}

// Log logs the stack of a [*Bug], unless the logger is nil or has already had it. It ignores other errors.
func Log(logger *slog.Logger, err error) {
	if err == nil || logger == nil {
		return
	}
	bug, ok := errors.AsType[*Bug](err)
	if !ok || bug.logged.Swap(true) {
		return
	}
	if _, known := logged.LoadOrStore(sighting{logger, bug.place}, true); !known {
		logger.Error("a bug was contained; please report it, and upgrade", "error", bug.Error(), "stack", bug.stack)
	}
}

// place tells bugs apart by the innermost calls that led to the panic.
type place [3]uintptr

// panicPlace returns the place of the panic that is being recovered.
func panicPlace() (p place) {
	const ownFrames = 4 // runtime.Callers, this function, Recovered and the deferred function
	var callers [32]uintptr
	frames := runtime.CallersFrames(callers[:runtime.Callers(ownFrames, callers[:])])
	for n, more := 0, true; more && n < len(p); {
		var frame runtime.Frame
		frame, more = frames.Next()
		if !strings.HasPrefix(frame.Function, "runtime.") {
			p[n] = frame.PC
			n++
		}
	}
	return p
}
