package bench

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"path/filepath"

	"mirnode/client"
	"mirnode/cluster"
	"mirnode/internal/base/wait"
	"mirnode/protocol"
)

// startCluster returns once every node accepts records. A node that starts before its peers answers
// look-ups at once, but refuses records until it has found them.
func startCluster(ctx context.Context, o cluster.Options) (*cluster.Cluster, error) {
	c, err := cluster.Start(ctx, o)
	if err != nil {
		return nil, err
	}
	nodes, closeIdle, err := clientsOf(c)
	if err == nil {
		defer closeIdle()
		err = ready(ctx, nodes)
	}
	if err != nil {
		return nil, errors.Join(err, c.Close())
	}
	return c, nil
}

// federation starts a cluster of so many nodes, in a folder of that name, whose DNS has the
// corpus's domains. The nodes get further flags.
func (w *suite) federation(
	ctx context.Context, name string, nodes int, flags ...string,
) (*cluster.Cluster, error) {
	return w.federationOf(ctx, name, w.Program, nodes, flags...)
}

// federationOf starts a federation whose nodes run the given build of the program.
func (w *suite) federationOf(
	ctx context.Context, name, program string, nodes int, flags ...string,
) (*cluster.Cluster, error) {
	c, err := startCluster(ctx, cluster.Options{
		Dir: filepath.Join(w.dir, name), Nodes: nodes, Program: program,
		Flags: func(int) []string { return append(keysForAnHour(), flags...) },
	})
	if err != nil {
		return nil, err
	}
	if err := cluster.UpdatePublished(c.State().Dir, w.corpus.publish); err != nil {
		return nil, errors.Join(err, c.Close())
	}
	return c, nil
}

// keysForAnHour returns the flags with which nodes keep keys as long as they do on the internet. A
// cluster's nodes would forget them after a second.
func keysForAnHour() []string {
	return []string{"--discovery-max-ttl=1h", "--discovery-default-ttl=1h", "--discovery-min-ttl=1h"}
}

// ready waits until every node takes claims: first its peers confirm where its log ends.
func ready(ctx context.Context, nodes []*client.Client) error {
	ctx, cancel := context.WithTimeout(ctx, catchUpPatience)
	defer cancel()
	for i, node := range nodes {
		for {
			state, err := node.Ready(ctx)
			if err != nil {
				return err
			}
			if state.Ready {
				break
			}
			if !wait.For(ctx, catchUpLook) {
				return fmt.Errorf("node %d takes no claims: %+v", i+1, state.Checks)
			}
		}
	}
	return nil
}

// warmUp sends claims of every domain and waits until all nodes have them. Then connections are
// open, and keys in the caches.
func warmUp(ctx context.Context, nodes []*client.Client, claims []*protocol.Claim) error {
	if err := sendBatches(ctx, nodes[0], claims); err != nil {
		return err
	}
	for _, node := range nodes[1:] {
		if err := holds(ctx, node, len(claims)); err != nil {
			return err
		}
	}
	return nil
}

// clientsOf returns a client of each node. They share connections, which closeIdle closes.
func clientsOf(c *cluster.Cluster) (nodes []*client.Client, closeIdle func(), err error) {
	sender := &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: 64}, Timeout: catchUpPatience}
	for _, node := range c.State().Nodes {
		one, err := client.New(node.URL, client.Options{HTTP: sender, Patience: client.NoRetries})
		if err != nil {
			return nil, nil, err
		}
		nodes = append(nodes, one)
	}
	return nodes, sender.CloseIdleConnections, nil
}
