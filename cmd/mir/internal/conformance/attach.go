package conformance

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"mirnode/cluster"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/conformance"
	"mirnode/conformance/cases"
	"mirnode/conformance/scenario"
	"mirnode/internal/base/amount"
	"mirnode/internal/stage/testnet"
)

// attachedTarget is a running `mir cluster`. The suite publishes its domains through the cluster's DNS
// and HTTPS servers, and neither changes the nodes' settings nor stops them.
type attachedTarget struct {
	nodesTarget
	state *cluster.State
}

func newAttachedTarget(r *conformanceRun) (*attachedTarget, error) {
	state, err := cluster.ReadState(r.attach)
	if err != nil {
		return nil, cli.Unreachable(cli.WithHint("--attach: "+cli.Printable(err.Error()),
			"Give the --dir of a running mir cluster."))
	}
	if state.Control == "" {
		return nil, cli.WithHint("--attach: this folder only runs the DNS and HTTPS servers",
			"Name its nodes with --node instead.")
	}
	t := &attachedTarget{nodesTarget{run: r, addresses: clientAddresses()}, state}
	for _, n := range state.Nodes {
		t.nodes = append(t.nodes, scenario.NodeAddress{URL: n.URL, Operator: n.Operator, Domain: n.Domain})
	}
	return t, nil
}

func (t *attachedTarget) name() string {
	return "a running cluster of " + amount.Count(len(t.nodes), "node")
}

func (t *attachedTarget) offers() []cases.Need { return append(t.nodeOffers(), cases.NeedNames) }

func (t *attachedTarget) open(
	ctx context.Context, _ []cases.Case, o *conformance.Options, abort func(error),
) (func() error, error) {
	for _, n := range t.state.Nodes {
		if n.Status != cluster.Running {
			return nil, cli.Unreachable(cli.WithHint(fmt.Sprintf("%s is %s", n.Name, n.Status),
				"The suite needs all nodes of the cluster. Start or resume that node first."))
		}
	}
	if slices.ContainsFunc(t.state.Links, func(l cluster.Link) bool { return l.Cut }) {
		return nil, cli.Unreachable(cli.WithHint("links between the nodes are cut",
			"The suite needs nodes that reach each other. Run mir cluster heal first."))
	}
	guest, err := testnet.Join(ctx, testnet.GuestSocket(t.state.Control), func(error) {
		abort(stopped("the cluster has stopped answering"))
	})
	if err != nil {
		return nil, cli.Unreachable(cli.WithHint(
			"the suite cannot publish its domains in the cluster: "+cli.Printable(err.Error()),
			"If an earlier release has started the cluster, restart it with this one."))
	}
	world := t.world()
	world.Guest, world.KeysKept = guest, clusterKeysKept
	if err := t.use(ctx, world, o); err != nil {
		return nil, errors.Join(err, guest.Close())
	}
	return func() error { world.Close(); return guest.Close() }, nil
}
