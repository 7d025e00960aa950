package program

import (
	"bytes"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"slices"
	"syscall"
	"time"

	"mirnode/internal/base/patience"
)

// closeTimeout is how long a program's children may keep its output open once it has exited.
const closeTimeout = time.Second

// execute runs a program with the input on its standard input. The program and its children are
// killed after the timeout, when ctx ends, and when it prints too much; remaining children are
// killed once it has exited.
func execute(ctx context.Context, words []string, input []byte, timeout time.Duration) result {
	within, cancel := context.WithTimeoutCause(ctx, timeout,
		fmt.Errorf("it did not end within %v%s", timeout, patience.Advice()))
	defer cancel()
	within, stop := context.WithCancelCause(within)
	defer stop(nil)
	tooMuch := fmt.Errorf("it printed more than %d bytes", MaxOutput)
	out := &bounded{limit: MaxOutput, full: func() { stop(tooMuch) }}
	errs := &lastOutput{limit: maxErrors}
	id := newRunID()
	cmd := exec.CommandContext(within, words[0], words[1:]...) //nolint:gosec // the user's program under test
	cmd.Stdin, cmd.Stdout, cmd.Stderr = bytes.NewReader(input), out, errs
	cmd.Env = append(os.Environ(), string(id))
	cmd.SysProcAttr = attributes()
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) }
	cmd.WaitDelay = closeTimeout
	err := run(cmd)
	r := result{exit: -1}
	if cmd.Process != nil {
		_ = syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) // remaining children; usually none
		var left int
		r.leftovers, left = killLeftovers(id)
		if left > 0 {
			r.problem = fmt.Sprintf("it left %d processes behind, which could not be ended", left)
		}
	}
	r.output, r.stderr = out.kept.Bytes(), errs.text()
	if cmd.ProcessState != nil {
		r.exit = cmd.ProcessState.ExitCode()
	}
	var ended *exec.ExitError
	switch {
	case within.Err() != nil && ctx.Err() == nil:
		r.problem = context.Cause(within).Error()
	case ctx.Err() != nil:
		r.problem = "the run was interrupted"
	case errors.As(err, &ended) && !ended.Exited():
		r.problem = "it was ended by the signal " + ended.Sys().(syscall.WaitStatus).Signal().String()
	case errors.Is(err, exec.ErrWaitDelay):
		r.problem = "it exited, but left a child process that kept its output open"
	case r.exit > signalled && r.exit <= signalled+maxSignal:
		r.problem = fmt.Sprintf("its exit code %d means that it was ended by signal %d", r.exit,
			r.exit-signalled)
	// a program need not read all of its input
	case err != nil && !errors.As(err, &ended) && !errors.Is(err, syscall.EPIPE):
		r.problem = "it could not be run: " + err.Error()
	}
	return r
}

const (
	// signalled is what shells and others add to the number of the signal that ended a program, for
	// their exit code.
	signalled = 128
	// maxSignal is the highest signal number.
	maxSignal = 64
	// notExecutable and notFound are the exit codes of shells, env and others for programs that
	// they could not run.
	notExecutable, notFound = 126, 127
)

// run runs the program. The thread that starts it stays until it has exited: see [attributes].
func run(cmd *exec.Cmd) error {
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	return cmd.Run()
}

// runID is an environment variable, NAME=1, that marks all processes of this run. Its name is
// random, so that a program under test that runs this suite does not hide the mark.
type runID string

func newRunID() runID { return runID("MIR_CONFORMANCE_RUN_" + rand.Text() + "=1") }

// bounded keeps the beginning of what is written to it, and reports once that it is full. One
// goroutine writes to it; it is read after that has ended.
type bounded struct {
	kept  bytes.Buffer
	limit int
	over  bool
	full  func()
}

// Write never fails, so that the program is killed by the suite and not by a broken pipe.
func (b *bounded) Write(p []byte) (int, error) {
	left := b.limit - b.kept.Len()
	b.kept.Write(p[:min(left, len(p))])
	if len(p) > left && !b.over {
		b.over = true
		b.full()
	}
	return len(p), nil
}

// lastOutput keeps the end of what is written to it. It is used like [bounded].
type lastOutput struct {
	kept  []byte // at most twice the limit and one write
	limit int
}

// Write never fails.
func (t *lastOutput) Write(p []byte) (int, error) {
	t.kept = append(t.kept, p[max(0, len(p)-t.limit):]...)
	if len(t.kept) > 2*t.limit {
		t.kept = slices.Clone(t.kept[len(t.kept)-t.limit:])
	}
	return len(p), nil
}

func (t *lastOutput) text() string { return string(t.kept[max(0, len(t.kept)-t.limit):]) }
