package client_test

import (
	"context"
	"crypto/ed25519"
	"crypto/sha256"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"testing"
	"time"

	"mirnode/client"
	"mirnode/cluster"
	"mirnode/internal/base/patience"
	"mirnode/internal/base/wait"
	"mirnode/node"
	"mirnode/protocol"
)

// The examples and tests speak to a node in this process, at these addresses. It finds the keys of
// the domain shop.test, which signs claims, in a DNS server and a web server of the tests' own.
var (
	nodeURL, operatorURL, resolver string

	shopKey = newKey("shop.test")
)

// newKey returns the same key for a name each time.
func newKey(name string) ed25519.PrivateKey {
	seed := sha256.Sum256([]byte(name))
	return ed25519.NewKeyFromSeed(seed[:])
}

func TestMain(m *testing.M) {
	dir, err := os.MkdirTemp("", "mir-client-")
	code := 1
	if err == nil {
		var stop func() error
		if stop, err = startNode(dir); err == nil {
			code = m.Run()
			err = stop()
		}
		err = errors.Join(err, os.RemoveAll(dir))
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		code = 1
	}
	os.Exit(code)
}

// startNode starts the names and the node on free loopback ports.
func startNode(dir string) (stop func() error, err error) {
	names, err := cluster.StartNames(dir, time.Now, slog.New(slog.DiscardHandler))
	if err != nil {
		return nil, err
	}
	err = cluster.UpdatePublished(dir, func(p *cluster.Published) error {
		p.Domain("node.test")
		p.Domain("shop.test").SetKey(cluster.Key{
			Public:   protocol.EncodePublicKey(shopKey.Public().(ed25519.PublicKey)),
			Channels: []protocol.Channel{protocol.DNS, protocol.WellKnown},
		})
		return nil
	})
	if err != nil {
		return nil, errors.Join(err, names.Close())
	}
	c := node.Default()
	c.Domain, c.DataDir, c.Listen, c.OperatorListen = "node.test", filepath.Join(dir, "data"), "127.0.0.1:0", "127.0.0.1:0"
	c.Discovery.Resolvers = []string{"udp://" + names.DNS().String()}
	c.Discovery.AllowRanges = []string{"127.0.0.0/8"}
	c.Discovery.ExtraCAFile = names.CAFile()
	c.Discovery.WellKnownPort = int(names.WellKnown().Port())
	n, err := node.New(context.Background(), c, slog.New(slog.DiscardHandler))
	if err != nil {
		return nil, errors.Join(err, names.Close())
	}
	nodeURL, operatorURL, resolver = n.URL(), n.Operator(), c.Discovery.Resolvers[0]
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan error, 1)
	go func() { ended <- n.Run(ctx) }()
	stop = func() error {
		cancel()
		return errors.Join(<-ended, names.Close())
	}
	if err := awaitReady(ctx); err != nil {
		return nil, errors.Join(err, stop())
	}
	return stop, nil
}

// awaitReady waits until the node accepts claims, because it opens its log in the background.
func awaitReady(ctx context.Context) error {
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
