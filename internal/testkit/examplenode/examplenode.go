// Package examplenode runs a node in the test's own process. It is for examples, which have no
// testing.T and so cannot use package clustertest.
package examplenode

import (
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"time"

	"mirnode/client"
	"mirnode/cluster"
	"mirnode/internal/base/patience"
	"mirnode/internal/base/wait"
	"mirnode/node"
	"mirnode/protocol"
)

// Node is the running node of node.test.
type Node struct {
	URL, Operator string       // the addresses of its two listeners
	Resolver      string       // the DNS server of its domains
	Dir           string       // the folder for [cluster.UpdatePublished]
	Stop          func() error // ends the servers, and removes the folder
}

// Start starts a node, and the servers of a domain that publishes a key, on free loopback ports. It
// returns once the node accepts claims.
func Start(domain string, key ed25519.PublicKey) (_ *Node, err error) {
	dir, err := os.MkdirTemp("", "mir-example-")
	if err != nil {
		return nil, err
	}
	defer func() {
		if err != nil {
			err = errors.Join(err, os.RemoveAll(dir))
		}
	}()
	names, err := cluster.StartNames(dir, time.Now, slog.New(slog.DiscardHandler))
	if err != nil {
		return nil, err
	}
	err = cluster.UpdatePublished(dir, func(p *cluster.Published) error {
		p.Domain("node.test")
		p.Domain(domain).SetKey(cluster.Key{
			Public:   protocol.EncodePublicKey(key),
			Channels: []protocol.Channel{protocol.DNS, protocol.WellKnown},
		})
		return nil
	})
	if err != nil {
		return nil, errors.Join(err, names.Close())
	}
	c := node.Default()
	c.Domain = "node.test"
	c.DataDir = filepath.Join(dir, "data")
	c.Listen, c.OperatorListen = "127.0.0.1:0", "127.0.0.1:0"
	c.Discovery.Resolvers = []string{"udp://" + names.DNS().String()}
	c.Discovery.AllowRanges = []string{"127.0.0.0/8"}
	c.Discovery.ExtraCAFile = names.CAFile()
	c.Discovery.WellKnownPort = int(names.WellKnown().Port())
	n, err := node.New(context.Background(), c, slog.New(slog.DiscardHandler))
	if err != nil {
		return nil, errors.Join(err, names.Close())
	}
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan error, 1)
	go func() { ended <- n.Run(ctx) }()
	stop := func() error {
		cancel()
		return errors.Join(<-ended, names.Close(), os.RemoveAll(dir))
	}
	if err := awaitReady(ctx, n.URL()); err != nil {
		return nil, errors.Join(err, stop())
	}
	return &Node{URL: n.URL(), Operator: n.Operator(), Resolver: c.Discovery.Resolvers[0], Dir: dir, Stop: stop}, nil
}

// awaitReady waits until the node accepts claims, because it opens its log in the background.
func awaitReady(ctx context.Context, nodeURL string) error {
	ctx, cancel := context.WithTimeout(ctx, patience.Scale(time.Minute))
	defer cancel()
	c, err := client.New(nodeURL, client.Options{})
	if err != nil {
		return err
	}
	for {
		ready, err := c.Ready(ctx)
		if err == nil && ready.Ready {
			return nil
		}
		if !wait.For(ctx, 10*time.Millisecond) {
			return errors.Join(fmt.Errorf("the node is not ready: %+v", ready), err)
		}
	}
}
