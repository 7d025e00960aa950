package cluster

import (
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"mirnode/cluster"
	"mirnode/cmd/mir/internal/cli"
)

// newControlCommands returns the commands that cause faults in a running cluster.
func newControlCommands() []*cobra.Command {
	ofNodes := func(do, short string) *cobra.Command {
		return orderCommand(&cobra.Command{
			Use:   do + " NODE…",
			Short: short,
			Args:  cobra.MinimumNArgs(1),
		}, func(_ *cobra.Command, args []string) (cluster.Command, error) {
			return cluster.Command{Do: do, Nodes: args}, nil
		})
	}
	return []*cobra.Command{
		ofNodes("kill", "Kill nodes of a cluster, like kill -9"),
		ofNodes("stop", "Shut down nodes of a cluster"),
		ofNodes("start", "Start stopped nodes of a cluster, with their data and addresses"),
		ofNodes("pause", "Freeze nodes of a cluster: their connections stay open, but they do nothing"),
		ofNodes("resume", "Resume paused nodes of a cluster"),
		newPartitionCommand(), newCutCommand(), newDelayCommand(), newHealCommand(),
	}
}

// orderCommand adds flags to a command that sends an order to the cluster's process.
func orderCommand(
	cmd *cobra.Command, order func(*cobra.Command, []string) (cluster.Command, error),
) *cobra.Command {
	var dir string
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		o, err := order(cmd, args)
		if err != nil {
			return err
		}
		state, err := cluster.Send(cmd.Context(), dir, o)
		switch {
		case errors.Is(err, cluster.ErrNotRunning):
			return cli.Unreachable(fmt.Errorf("%w (start one with: mir cluster --dir %s)", err, cli.ShellQuote(dir)))
		case err != nil:
			return cli.Rejected(err)
		case cli.WantsJSON(cmd):
			return cli.PrintJSON(cmd, map[string]any{"nodes": state.Nodes, "links": state.Links})
		}
		var nodes strings.Builder
		for _, n := range state.Nodes {
			fmt.Fprintf(&nodes, "%s: %s\n", n.Name, n.Status)
		}
		return cli.PrintRaw(cmd, []byte(nodes.String()+"links: "+linksInWords(state)))
	}
	addClusterDirFlag(cmd, &dir)
	return cmd
}

// linksInWords summarises the links between nodes.
func linksInWords(state *cluster.State) string {
	if len(state.Links) == 0 {
		return "all whole"
	}
	words := make([]string, len(state.Links))
	for i, l := range state.Links {
		words[i] = l.Between[0] + "–" + l.Between[1]
		if l.Cut {
			words[i] += " cut"
		}
		if l.DelayMs > 0 {
			words[i] += fmt.Sprintf(" slower by %g ms each way", l.DelayMs)
		}
	}
	return strings.Join(words, ", ")
}

const resetHelp = "reset the connections over the links that are cut; by default they hang, as in a network outage"

func newPartitionCommand() *cobra.Command {
	var reset bool
	cmd := orderCommand(&cobra.Command{
		Use:   "partition GROUP/GROUP…",
		Short: "Cut a cluster's nodes into groups that cannot reach each other",
		Long: "Cuts all links between nodes of different groups, and restores those within a group. Write the\n" +
			"groups like node1,node2/node3. The nodes that you do not name form one more group, so node3 alone\n" +
			"isolates node3. DNS, the well-known documents and the nodes' own listeners stay reachable.",
		Example: "  mir cluster partition node1,node2/node3 --dir DIR\n  mir cluster partition node3 --reset --dir DIR",
		Args:    cobra.ExactArgs(1),
	}, func(_ *cobra.Command, args []string) (cluster.Command, error) {
		o := cluster.Command{Do: "partition", Reset: reset}
		for group := range strings.SplitSeq(args[0], "/") {
			o.Groups = append(o.Groups, strings.FieldsFunc(group, func(r rune) bool { return r == ',' }))
		}
		return o, nil
	})
	cmd.Flags().BoolVar(&reset, "reset", false, resetHelp)
	return cmd
}

func newCutCommand() *cobra.Command {
	var reset bool
	cmd := orderCommand(&cobra.Command{
		Use:   "cut NODE NODE",
		Short: "Cut one link between two nodes of a cluster",
		Args:  cobra.ExactArgs(2),
	}, func(_ *cobra.Command, args []string) (cluster.Command, error) {
		return cluster.Command{Do: "cut", Nodes: args, Reset: reset}, nil
	})
	cmd.Flags().BoolVar(&reset, "reset", false, resetHelp)
	return cmd
}

func newDelayCommand() *cobra.Command {
	return orderCommand(&cobra.Command{
		Use:   "delay DURATION [NODE NODE]",
		Short: "Set the delay of one link or all links of a cluster, or remove it with 0",
		Long:  "Delays each direction of the link: 50ms makes a round trip 100 ms longer. The maximum is ten seconds.",
		Args:  oneOrThree,
	}, func(_ *cobra.Command, args []string) (cluster.Command, error) {
		delay, err := time.ParseDuration(args[0])
		if err != nil {
			return cluster.Command{}, fmt.Errorf("%q is not a duration: write it like 50ms or 1s", args[0])
		}
		return cluster.Command{Do: "delay", Nodes: args[1:], DelayMs: float64(delay.Microseconds()) / 1000}, nil
	})
}

func oneOrThree(_ *cobra.Command, args []string) error {
	if len(args) != 1 && len(args) != 3 {
		return errors.New("a link connects two nodes: name both, or none to change all links")
	}
	return nil
}

func newHealCommand() *cobra.Command {
	return orderCommand(&cobra.Command{
		Use:   "heal [NODE NODE]",
		Short: "Restore the link between two nodes of a cluster, or all links, and end delays",
		Args: func(cmd *cobra.Command, args []string) error {
			return oneOrThree(cmd, append([]string{""}, args...))
		},
	}, func(_ *cobra.Command, args []string) (cluster.Command, error) {
		return cluster.Command{Do: "heal", Nodes: args}, nil
	})
}
