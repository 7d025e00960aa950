package cli

import (
	"context"
	"os"
	"os/signal"
	"syscall"
	"time"

	"github.com/spf13/cobra"
)

// process is what a command can tell [Main]. A command that runs inside another program has none.
type process struct {
	signals     chan os.Signal // those that interrupt the command
	expectsStop bool           // a signal is the command's usual end, so its exit code counts
}

type processKey struct{}

// repeatWindow is how long further signals are ignored after SIGTERM. GNU timeout sends that signal
// twice, first to its child and then to their process group.
var repeatWindow = time.Second

// Main calls run, which must pass its context to [Run], and ends the process with the returned code.
//
// SIGINT and SIGTERM cancel the context. When the command has cleaned up, the process dies of that
// signal, because a shell continues a loop or a script after any ordinary exit. Commands that run until
// they are stopped exit with their own code. A second signal ends the process at once, except in the
// first second after SIGTERM.
func Main(run func(context.Context) int) {
	p := &process{signals: make(chan os.Signal, 1)}
	ctx, cancel := context.WithCancel(context.WithValue(context.Background(), processKey{}, p))
	signal.Notify(p.signals, os.Interrupt, syscall.SIGTERM)
	received := make(chan os.Signal, 1)
	go func() {
		first := <-p.signals
		if first == syscall.SIGTERM {
			time.AfterFunc(repeatWindow, func() { signal.Stop(p.signals) })
		} else {
			signal.Stop(p.signals)
		}
		cancel()
		received <- first
	}()
	code := run(ctx)
	signal.Stop(p.signals) // this waits for a signal that is on its way
	select {
	case p.signals <- nil: // there was none, unless the goroutine has taken it
	default:
	}
	if first, interrupted := (<-received).(syscall.Signal); interrupted && !p.expectsStop {
		dieOf(first)
	}
	os.Exit(code)
}

// dieOf ends the process by a signal. That is impossible on Windows, for a container's first process,
// and if the parent had the signal ignored. It then exits with the code that a shell would report.
func dieOf(cause syscall.Signal) {
	self, err := os.FindProcess(os.Getpid())
	canDie := err == nil && os.Getpid() != 1 && !signal.Ignored(cause)
	if canDie && self.Signal(cause) == nil {
		time.Sleep(time.Second) // another thread may receive it
	}
	os.Exit(128 + int(cause))
}

// EndOnHangup lets a command clean up in two more cases. A closed terminal interrupts it, unless nohup
// ignores that. A closed output pipe becomes a write error instead of ending the process.
func EndOnHangup(cmd *cobra.Command) {
	p, ok := cmd.Context().Value(processKey{}).(*process)
	if !ok {
		return
	}
	signal.Notify(make(chan os.Signal, 1), syscall.SIGPIPE)
	if !signal.Ignored(syscall.SIGHUP) {
		signal.Notify(p.signals, syscall.SIGHUP)
	}
}
