// Package cli holds what the commands of mir share: streams and exit codes, errors with hints,
// input and output, common flags, and the client of a node.
package cli

import (
	"context"
	"errors"
	"io"
	"os"
	"os/signal"
	"runtime"
	"slices"
	"syscall"

	"github.com/spf13/cobra"
)

// Streams are the standard streams of a command.
type Streams struct {
	In       io.Reader
	Out, Err io.Writer
}

// Run executes one command line and returns the program's exit code.
func Run(ctx context.Context, root *cobra.Command, args []string) int {
	root.SetArgs(args)
	if runtime.GOOS == "windows" {
		ExpandWildcards(root)
	}
	var unknown error
	refuseHelp(root, &unknown)
	ctx, reportPublication := watchWrites(ctx)
	defer reportPublication()
	err := root.ExecuteContext(ctx)
	if err == nil {
		err = unknown
	}
	if err == nil {
		return 0
	}
	var e *Exit
	switch {
	case errors.As(err, &e):
	case errors.Is(err, context.Canceled) && ctx.Err() != nil:
		e = ErrInterrupted
	default:
		e = Misuse(err) // from cobra: unknown commands and flags
	}
	if e.Err != nil {
		// parsing may have failed before it reached --json
		PrintError(root.ErrOrStderr(), e.Err, WantsJSON(root) || slices.Contains(args, "--json"))
	}
	return e.Code
}

// EndOnHangup lets a command clean up in two more cases. A closed terminal cancels the context,
// unless nohup ignores that. A closed output pipe becomes a write error instead of ending the
// process.
func EndOnHangup(ctx context.Context) (context.Context, func()) {
	broken := make(chan os.Signal, 1)
	signal.Notify(broken, syscall.SIGPIPE)
	stop := func() {}
	if !signal.Ignored(syscall.SIGHUP) {
		ctx, stop = signal.NotifyContext(ctx, syscall.SIGHUP)
	}
	return ctx, func() {
		stop()
		signal.Stop(broken)
	}
}
