package bench

import (
	"context"
	"errors"

	"github.com/spf13/cobra"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/base/amount"
	"mirnode/internal/serving/logs/outages"
)

// newOutagesCommand returns `mir bench simulate outages`.
func newOutagesCommand() *cobra.Command {
	var config outages.Config
	cmd := &cobra.Command{
		Use:   "outages",
		Short: "Simulate weeks of outages, and count the answers that they qualify",
		Long:  "Each node is up 99 % of the time. With the default flags, this takes about ten minutes.",
		Args:  cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			r, err := outages.Run(cmd.Context(), config)
			switch {
			case errors.Is(err, context.Canceled):
				return err
			case err != nil:
				return cli.WithHint(err.Error(), "Try --nodes 100 --days 60.")
			case cli.WantsJSON(cmd):
				return printIndented(cmd, r)
			}
			page := cli.NewPage(cmd.OutOrStdout())
			page.Addf("outages", "%d among %d nodes in %s", r.Outages, r.Nodes, amount.Count(r.Days, "day"))
			page.Addf("statements", "%.2f %% carry a warning", 100*r.WarnedStatements)
			page.Addf("misses", "%.1f %% mention a silent node or carry a warning", 100*r.QualifiedMisses)
			page.Addf("nodes", "%.3f %% of the answers say that the node is out of date", 100*r.OutOfDate)
			page.Addf("denials", "were missed for up to %.0f s, and without a notice for up to %.0f s",
				r.MissedSeconds, r.NobodySeconds)
			page.Addf("requests", "each node asks a log's own node %.0f times an hour", r.Inquiries)
			return page.Print()
		},
	}
	cmd.Flags().IntVar(&config.Nodes, "nodes", 100, "number of nodes in the federation")
	cmd.Flags().IntVar(&config.Days, "days", 60, "number of simulated days")
	cmd.Flags().Uint64Var(&config.Seed, "seed", 1, "seed of the random numbers")
	return cmd
}
