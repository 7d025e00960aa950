package federation_test

import (
	"context"
	"fmt"
	"testing"

	"mirnode/cluster"
	"mirnode/internal/testkit/bubble"
	"mirnode/internal/testkit/clustertest"
	"mirnode/protocol"
)

func TestTheFormulaForMemoryCountsAssertionsAndDeniedFiles(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		m := &moving{Cluster: clustertest.Start(t, cluster.Options{Nodes: 1}), t: t, key: newIssuerKey("key")}
		m.Publish("news.test", m.key.public())
		newsroom := m.newNewsroom(0, "Example News", m.key)
		m.verify(newsroom, "news.test", m.key)
		m.assert(newsroom, m.key, "real", protocol.IssuedBy)
		m.assert(newsroom, m.key, "fake", protocol.NotIssuedBy)
		const want = 150_000_000 + 15_000 + 2*30 + 250
		m.Await("the formula counts both", func(ctx context.Context) error {
			status, err := m.Operator(0).Status(ctx)
			if err == nil && status.Machine.MemoryNeeded != want {
				err = fmt.Errorf("the node needs %d bytes, want %d", status.Machine.MemoryNeeded, want)
			}
			return err
		})
	})
}
