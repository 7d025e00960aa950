package node

import (
	"cmp"
	"io"
	"time"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/base/retry"
	"mirnode/internal/base/wait"
	"mirnode/internal/serving/rules/problems"
)

// statusOptions are the flags of `mir status`.
type statusOptions struct {
	wait           time.Duration
	check, verbose bool
}

// NewStatusCommand returns `mir status`.
func NewStatusCommand() *cobra.Command {
	var o statusOptions
	cmd := &cobra.Command{
		Use:   "status",
		Short: "Show the node's health and anything that needs attention",
		Long: "The exit code is 0 if the node accepts claims, 1 if it does not, and 3 if it does not answer.\n\n" +
			"With --check, the command prints nothing and exits with 0 if the node has no problem. Otherwise it\n" +
			"prints the problems and exits with 1, or with 3 if the node does not answer.",
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error { return runStatus(cmd, o) },
	}
	cmd.Flags().DurationVar(&o.wait, "wait", 0, "how long to wait for the node to accept claims")
	cmd.Flags().BoolVar(&o.check, "check", false, "print only the problems, and fail if there are any; for cron or a monitor")
	cmd.Flags().BoolVar(&o.verbose, "verbose", false, "show every peer, budget and note, and troubles that may still pass")
	cmd.MarkFlagsMutuallyExclusive("check", "verbose")
	cli.AddRetryFlagWithDefault(cmd, 0)
	cli.AddOperatorFlag(cmd)
	return cmd
}

func runStatus(cmd *cobra.Command, o statusOptions) error {
	if o.check && !cli.NamesOperator(cmd) {
		if err := awaitPipe(cli.ConfigFile(cmd), max(filesTimeout, o.wait)); err != nil {
			return err
		}
	}
	var found findings
	var err error
	// Each attempt begins with the status, because a restart or a takeover changes the process that has to answer.
	again := retry.Policy{Patience: cli.RetryFor(cmd), CountAttempts: true, Again: retry.Outcome.Unanswered}
	interrupted := again.Request(cmd.Context(), func() retry.Outcome {
		found, err = examine(cmd, o)
		return retry.Outcome{Err: found.outside.unreached}
	})
	if err := cmp.Or(err, interrupted); err != nil {
		return err
	}
	status := found.status
	s := &screen{Page: cli.NewPage(cmd.OutOrStdout()), Status: status, outside: found.outside}
	isWell := status.Ready
	if o.check {
		isWell = len(status.Problems) == 0
	}
	switch {
	case cli.WantsJSON(cmd):
		err = cli.PrintRaw(cmd, found.raw)
	case o.check:
		err = s.printProblems()
	default:
		s.blocks = blocksOf(found.operator, status)
		s.dnssec = askValidation(cmd, status)
		err = s.print(o.verbose)
	}
	if err == nil && !isWell {
		return cli.Rejected(nil)
	}
	return err
}

// findings are a node's status, with the problems that only the command can see.
type findings struct {
	operator *cli.Client
	status   *client.Status
	raw      []byte // the status as JSON
	outside  outside
}

// examine asks for the status, and makes the command's own checks.
func examine(cmd *cobra.Command, o statusOptions) (findings, error) {
	operator, status, raw, err := awaitStatus(cmd, o)
	if err != nil {
		return findings{}, err
	}
	if status.Problems == nil { // the node would pass for a healthy one
		return findings{}, cli.WrongAnswer("it has no list of problems")
	}
	reported := len(status.Problems)
	seen := lookFromOutside(cmd, status)
	if reported < len(status.Problems) {
		raw = problems.Into(raw, status.Problems)
	}
	return findings{operator: operator, status: status, raw: raw, outside: seen}, nil
}

// awaitStatus asks for the status until the node accepts claims, or the time of --wait is over.
func awaitStatus(cmd *cobra.Command, o statusOptions) (*cli.Client, *client.Status, []byte, error) {
	if o.check { // cron would mail the notes about repeated requests
		defer cmd.SetErr(cmd.ErrOrStderr())
		cmd.SetErr(io.Discard)
	}
	end := time.Now().Add(o.wait)
	for {
		operator, status, raw, err := askStatus(cmd)
		isReady := err == nil && status.Ready
		if isReady || !time.Now().Before(end) || !wait.For(cmd.Context(), time.Second/4) {
			return operator, status, raw, err
		}
	}
}

// askStatus asks the command's node for its status.
func askStatus(cmd *cobra.Command) (*cli.Client, *client.Status, []byte, error) {
	operator, err := cli.NewOperatorClient(cmd)
	if err != nil {
		return nil, nil, nil, err
	}
	status, raw, err := cli.Get[client.Status](operator, "/admin/status")
	return operator, status, raw, err
}
