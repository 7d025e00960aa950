package conformance

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"mirnode/cluster"
)

// clusterFaults causes faults in a cluster's nodes for the suite, which numbers them from 1. It is
// safe for concurrent use.
type clusterFaults struct {
	cluster *cluster.Cluster
	flags   []([]string) // of each node, without its clock
}

// Kill ends a node like kill -9.
func (f *clusterFaults) Kill(_ context.Context, node int) error { return f.cluster.Kill(node - 1) }

// Stop shuts a node down.
func (f *clusterFaults) Stop(_ context.Context, node int) error { return f.cluster.Stop(node - 1) }

// Pause freezes a node.
func (f *clusterFaults) Pause(_ context.Context, node int) error { return f.cluster.Pause(node - 1) }

// Resume continues a paused node.
func (f *clusterFaults) Resume(_ context.Context, node int) error { return f.cluster.Resume(node - 1) }

// Start starts a stopped node with its clock off by the offset, and returns when it answers.
func (f *clusterFaults) Start(ctx context.Context, node int, clockOffset time.Duration) error {
	if node < 1 || node > len(f.flags) {
		return fmt.Errorf("there is no node %d", node)
	}
	flags := slices.Clone(f.flags[node-1])
	if clockOffset != 0 {
		flags = append(flags, "--clock-offset="+clockOffset.String())
	}
	if err := f.cluster.SetFlags(node-1, flags...); err != nil {
		return err
	}
	return f.cluster.Start(ctx, node-1)
}

// Heal restores all links.
func (f *clusterFaults) Heal(context.Context) error { return f.cluster.Heal() }

// partition cuts the links between nodes that together reports as separate, numbered from 0, and
// restores the others.
func (f *clusterFaults) partition(together func(a, b int) bool, how cluster.Break) error {
	var failed error
	n := len(f.cluster.State().Nodes)
	for a := range n {
		for b := a + 1; b < n; b++ {
			if together(a, b) {
				failed = errors.Join(failed, f.cluster.HealLink(a, b))
			} else {
				failed = errors.Join(failed, f.cluster.Cut(a, b, how))
			}
		}
	}
	return failed
}

// Partition cuts the links between nodes of different groups and restores all others. Nodes in no
// group form one more.
func (f *clusterFaults) Partition(_ context.Context, groups [][]int, reset bool) error {
	how, grouped := cluster.Silent, slices.Concat(groups...)
	if reset {
		how = cluster.Reset
	}
	return f.partition(func(a, b int) bool {
		return inOneGroup(groups, a+1, b+1) || !slices.Contains(grouped, a+1) && !slices.Contains(grouped, b+1)
	}, how)
}

func inOneGroup(groups [][]int, a, b int) bool {
	return slices.ContainsFunc(groups, func(g []int) bool { return slices.Contains(g, a) && slices.Contains(g, b) })
}
