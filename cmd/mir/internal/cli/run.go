// Package cli holds what the commands of mir share: streams and exit codes, errors with hints,
// input and output, common flags, the choice of node, issuer and API key ([ReadContext]), and the
// client of a node.
package cli

import (
	"cmp"
	"context"
	"errors"
	"io"
	"runtime"
	"slices"

	"github.com/spf13/cobra"
)

// Streams are the standard streams of a command.
type Streams struct {
	In       io.Reader
	Out, Err io.Writer
}

// Run executes one command line and returns the program's exit code. It applies the rules of
// docs/reference/scripts.md to every command: an empty or repeated value is misuse, a failed write to
// standard output fails the command, and under [Main] an interrupted command dies of its signal.
func Run(ctx context.Context, root *cobra.Command, args []string) int {
	root.SetArgs(args)
	if runtime.GOOS == "windows" {
		ExpandWildcards(root)
	}
	ctx, reportPublication := watchWrites(ctx)
	defer reportPublication()
	cmd, err := execute(ctx, root, args)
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
		WriteError(root.ErrOrStderr(), cmd, e.Err, WantsJSON(root) || slices.Contains(args, "--json"))
	}
	return e.Code
}

// execute runs a command under the rules about empty values, failed writes and signals. It returns
// the command that the arguments name.
func execute(ctx context.Context, root *cobra.Command, args []string) (*cobra.Command, error) {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	ctx, cleanUp := withCleanups(ctx)
	defer cleanUp()
	output := &checkedOutput{stream: root.OutOrStdout()}
	root.SetOut(output)
	var unknown error
	refuseHelp(root, &unknown)
	life := finishes
	root.PersistentPreRunE = func(cmd *cobra.Command, _ []string) error {
		output.cmd = cmd
		life = lifetimeOf(cmd)
		if life == follows {
			output.onFailure = stop
		}
		return cmp.Or(refuseEmpty(cmd, args), refuseRepeated(cmd, args),
			missingFlags(cmd), conflictingFlags(cmd), refuseSecrets(cmd))
	}
	cmd, err := root.ExecuteContextC(ctx)
	if p, ok := ctx.Value(processKey{}).(*process); ok {
		p.expectsStop = life != finishes
	}
	if life == serves {
		return cmd, err
	}
	if life == follows && errors.Is(outcomeOf(err).Err, context.Canceled) {
		err = nil // it was stopped while it waited for a node
	}
	if life == finishes && err != nil && isInterrupted(ctx) {
		err = explainInterruption(err, writesOf(ctx))
	}
	return cmd, output.explain(cmp.Or(err, unknown), writesOf(ctx).accepted.Load())
}
