package bench

import (
	"context"
	"errors"
	"fmt"
	"runtime"

	"github.com/spf13/cobra"
	"golang.org/x/sync/errgroup"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/gossip/sim"
)

// maxSimulatedRates bounds the simulations of one call: a thousand nodes take about a gigabyte of
// memory.
const maxSimulatedRates = 8

// newSimulateCommand returns `mir bench simulate`.
func newSimulateCommand() *cobra.Command {
	config := sim.DefaultConfig()
	rates := []float64{5, 20}
	cmd := &cobra.Command{
		Use:   "simulate",
		Short: "Simulate gossip in a network of a thousand nodes",
		Long: "Runs the gossip planner in a simulated network (latency, loss, bandwidth, nodes that are down), and\n" +
			"reports how long records take to reach all nodes, and the cost. The same seed gives the same run,\n" +
			"event by event. Every node names all the others, and sends hints over both HTTPS and memberlist.",
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if len(rates) == 0 || len(rates) > maxSimulatedRates {
				return cli.WithHint(fmt.Sprintf("%d rates were given", len(rates)),
					fmt.Sprintf("Give 1 to %d, such as --rate 5,20.", maxSimulatedRates))
			}
			// a zero before the flags are read would select the default
			if config.Nodes < 2 || config.Nodes > sim.MaxNodes {
				return cli.WithHint(fmt.Sprintf("a network of %d nodes is not possible", config.Nodes),
					fmt.Sprintf("Give 2 to %d, such as --nodes 1000.", sim.MaxNodes))
			}
			cli.Note(cmd, "Simulating %d nodes for %s at %d rates. This takes about a minute.", config.Nodes,
				config.Measured, len(rates))
			if config.Loss == 0 {
				config.Loss = -1 // zero would select the default
			}
			if config.Away == 0 {
				config.Away = -1
			}
			reports, err := simulate(cmd.Context(), config, rates)
			if errors.Is(err, context.Canceled) {
				return err
			}
			if err != nil {
				return cli.WithHint(err.Error(), "See mir bench simulate --help for what can be set.")
			}
			if cli.WantsJSON(cmd) {
				return printIndented(cmd, reports)
			}
			return sim.Print(cmd.OutOrStdout(), reports)
		},
	}
	flags := cmd.Flags()
	flags.Uint64Var(&config.Seed, "seed", config.Seed, "seed of the random numbers")
	flags.IntVar(&config.Nodes, "nodes", config.Nodes, "number of nodes in the network")
	flags.Float64SliceVar(&rates, "rate", rates,
		"records per second across the whole network; each rate gets its own simulation")
	flags.DurationVar(&config.Measured, "for", config.Measured, "how long records are measured, in simulated time")
	flags.IntVar(&config.Away, "away", config.Away, "number of nodes that go down once")
	flags.DurationVar(&config.AwayFor, "away-for", config.AwayFor, "how long they are down")
	flags.Float64Var(&config.Loss, "loss", config.Loss, "share of packets that are lost")
	flags.DurationVar(&config.LatencyMin, "latency-min", config.LatencyMin, "the shortest one-way latency of a pair")
	flags.DurationVar(&config.LatencyMax, "latency-max", config.LatencyMax, "the longest")
	flags.DurationVar(&config.GossipInterval, "interval", config.GossipInterval, "memberlist's gossip interval")
	cmd.AddCommand(newOutagesCommand())
	return cmd
}

// simulate runs a simulation for each rate, as many in parallel as there are processors.
func simulate(ctx context.Context, config sim.Config, rates []float64) ([]sim.Report, error) {
	reports := make([]sim.Report, len(rates))
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(runtime.GOMAXPROCS(0))
	for i := len(rates) - 1; i >= 0; i-- { // the last one usually takes longest
		group.Go(func() (err error) {
			c := config
			c.Rate = rates[i]
			reports[i], err = sim.Run(ctx, c)
			return err
		})
	}
	return reports, group.Wait()
}
