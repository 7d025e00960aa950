// Package bench has `mir bench`.
package bench

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"mirnode/cmd/internal/bench"
	"mirnode/cmd/mir/internal/cli"
)

// NewCommand returns `mir bench`.
func NewCommand() *cobra.Command {
	options := bench.DefaultOptions()
	options.Kill, options.Peers = killAppender, peers
	cmd := &cobra.Command{
		Use:   "bench [NAME]...",
		Short: "Measure the documented speeds against baselines from the same run",
		Long: "Measures verification, ingestion, submission, look-ups and start-up on this machine, with temporary " +
			"data.\nBenchmarks: " + strings.Join(bench.Names(), ", ") +
			".\n" +
			"If you name none, all except those that end in scale are run, which takes about 50 minutes and " +
			"12 GB of disk. The benchmarks tessera and table need a program that was built with the tag peers.",
		Args: benchNames,
		RunE: func(cmd *cobra.Command, args []string) error {
			options.Names, options.Progress = args, cmd.ErrOrStderr()
			measured, err := bench.Run(cmd.Context(), options)
			if err != nil {
				err = cli.Rejected(err)
			}
			switch {
			case len(measured) == 0: // nothing to show
			case cli.WantsJSON(cmd):
				err = errors.Join(err, printIndented(cmd, measured))
			default:
				err = errors.Join(err, bench.Print(cmd.OutOrStdout(), measured))
			}
			return err
		},
	}
	cmd.Flags().IntVar(&options.Held, "held", options.Held, "claims in the store for the large cases")
	cmd.Flags().IntVar(&options.Batch, "batch", options.Batch, "claims that the ingestion cases add")
	cmd.Flags().IntVar(&options.Requests, "requests", options.Requests, "requests in one round of an HTTP case")
	cmd.Flags().IntVar(&options.Spread, "spread", options.Spread,
		"claims for measuring the time from one node to all others")
	cmd.Flags().IntSliceVar(&options.Nodes, "nodes", options.Nodes,
		"sizes of the federations of the benchmarks spread and traffic-scale")
	cmd.Flags().IntVar(&options.Missed, "missed", options.Missed,
		"claims that arrive while a node is down or are postponed, and pictures of join-pictures; "+
			"mirror-history has three daily budgets for each 100,000")
	cmd.Flags().IntVar(&options.Partial, "partial", options.Partial, "claims at the peer of an assertions-only node")
	cmd.Flags().IntVar(&options.Assertions, "assertions", options.Assertions,
		"assertions for the look-ups and statements-scale, and pictures for the benchmarks pictures and uploads")
	cmd.Flags().IntVar(&options.Photographs, "photographs", options.Photographs,
		"files that archive signs and uploads checks; archive-scale signs as many, and then ten times as many")
	cmd.Flags().IntVar(&options.Issuers, "issuers", options.Issuers,
		"issuers of these assertions, and domains of a simulated idle federation or of join-domains; "+
			"restart has ten times as many, and the other join benchmarks a tenth")
	cmd.Flags().IntSliceVar(&options.Rows, "rows", options.Rows,
		"sizes of the exports that the benchmark events sends; import-scale sends the largest")
	cmd.Flags().StringSliceVar(&options.Stores, "stores", options.Stores,
		"stores of the benchmarks events and import-scale; postgres needs --store-url")
	cmd.Flags().IntVar(&options.Subscribers, "subscribers", options.Subscribers, "connections that read one feed")
	cmd.Flags().StringVar(&options.Dir, "dir", "", "where the data is built (default: the system's temporary folder)")
	cmd.Flags().StringVar(&options.Keep, "keep", "", "a folder in which restart and statements-scale keep their data")
	cmd.Flags().StringVar(&options.Profiles, "profiles", "",
		"write CPU profiles of verification, submissions, ingestion and look-ups into this folder")
	cmd.Flags().StringVar(&options.Database, "store-url", "",
		"an empty PostgreSQL database, for the benchmarks events, import-scale, postgres and table")
	cmd.Flags().StringVar(&options.Against, "against", "",
		"another build of mir, for the benchmarks builds, events, import-scale, join-…, restart, rotations, "+
			"statements-scale and traffic-scale")
	cmd.AddCommand(newAppenderCommand(), newSimulateCommand(), newCopiesCommand())
	return cmd
}

// benchNames refuses unknown benchmark names.
func benchNames(_ *cobra.Command, args []string) error {
	for _, name := range args {
		if !slices.Contains(bench.Names(), name) {
			return cli.WithHint(fmt.Sprintf("there is no benchmark %q", name),
				cli.Suggest(name, bench.Names(), "There are "+strings.Join(bench.Names(), ", ")+"."))
		}
	}
	return nil
}

// printIndented prints a result as JSON that people can read.
func printIndented(cmd *cobra.Command, result any) error {
	encoder := json.NewEncoder(cmd.OutOrStdout())
	encoder.SetIndent("", "  ")
	return encoder.Encode(result)
}

// newAppenderCommand returns the hidden command that the start benchmark kills.
func newAppenderCommand() *cobra.Command {
	return &cobra.Command{
		Use:    "append-forever DIR FROM ENOUGH",
		Hidden: true,
		Args:   cobra.ExactArgs(3),
		RunE: func(cmd *cobra.Command, args []string) error {
			from, err := strconv.Atoi(args[1])
			if err != nil {
				return err
			}
			enough, err := strconv.Atoi(args[2])
			if err != nil {
				return err
			}
			return bench.AppendForever(cmd.Context(), args[0], from, enough,
				func() { fmt.Fprintln(cmd.OutOrStdout(), "ready") })
		},
	}
}

// killAppender runs bench.AppendForever in another process and kills it with SIGKILL once it
// reports that it is ready.
func killAppender(ctx context.Context, dir string, from, enough int) error {
	program, err := os.Executable()
	if err != nil {
		return err
	}
	//nolint:gosec // our own executable: its path is the system's answer, and the arguments are this program's
	child := exec.CommandContext(ctx, program, "bench", "append-forever", dir, strconv.Itoa(from), strconv.Itoa(enough))
	child.Stderr = os.Stderr
	output, err := child.StdoutPipe()
	if err != nil {
		return err
	}
	if err := child.Start(); err != nil {
		return err
	}
	line, readErr := bufio.NewReader(output).ReadString('\n')
	killErr := child.Process.Kill()
	_ = child.Wait() // it was killed, so its exit status means nothing
	if line != "ready\n" {
		return fmt.Errorf("the appending process said %q: %w", line, errors.Join(readErr, killErr))
	}
	return killErr
}
