package clustertest_test

import (
	"context"
	"fmt"
	"testing"

	"mirnode/cluster"
	"mirnode/internal/testkit/bubble"
	"mirnode/internal/testkit/clustertest"
)

func TestNodesUseMemberlistOnlyOnRequest(t *testing.T) {
	bubble.Run(t, bubble.Seeded(t), func(t *testing.T, _ *bubble.Network) {
		c := clustertest.Start(t, cluster.Options{Nodes: 2})
		expect := func(want string) {
			t.Helper()
			c.Await("node1 reports memberlist as "+want, func(ctx context.Context) error {
				list, err := c.Client(0).Peers(ctx)
				if err == nil && (len(list.Peers) != 1 || list.Peers[0].Hints != want) {
					err = fmt.Errorf("its peers are %+v", list.Peers)
				}
				return err
			})
		}
		restart := func(flags ...string) {
			for i := range 2 {
				c.Must(c.Stop(i), c.SetFlags(i, flags...), c.Start(t.Context(), i))
			}
		}
		expect("off")
		restart(clustertest.WithMemberlist)
		expect("member")
		restart("--peers-admission=transitive")
		expect("off")
	})
}
