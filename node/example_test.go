package node_test

import (
	"context"
	"fmt"
	"log"
	"log/slog"
	"os"
	"path/filepath"
	"time"

	"mirnode/client"
	"mirnode/cluster"
	"mirnode/node"
)

// This example runs a development node inside a program, asks whether it is ready, and stops it.
func Example() {
	folder, err := os.MkdirTemp("", "mir-example-")
	if err != nil {
		log.Panic(err)
	}
	defer func() { _ = os.RemoveAll(folder) }()

	// A local DNS server keeps this example off the internet. By default, a node uses /etc/resolv.conf.
	logger := slog.New(slog.DiscardHandler)
	names, err := cluster.StartNames(folder, time.Now, logger)
	if err != nil {
		log.Panic(err)
	}
	defer func() { _ = names.Close() }()

	config := node.Default()
	config.DataDir = filepath.Join(folder, "data")
	config.Listen = "127.0.0.1:0" // any free port
	config.Discovery.Resolvers = []string{"udp://" + names.DNS().String()}
	if err := config.Validate(); err != nil {
		log.Panic(err)
	}

	ctx, stop := context.WithCancel(context.Background())
	defer stop()
	n, err := node.New(ctx, config, logger)
	if err != nil {
		log.Panic(err)
	}
	stopped := make(chan error, 1)
	go func() { stopped <- n.Run(ctx) }()
	n.AwaitStart(ctx)

	api, err := client.New(n.URL(), client.Options{})
	if err != nil {
		log.Panic(err)
	}
	readiness, err := api.Ready(ctx)
	if err != nil {
		log.Panic(err)
	}
	fmt.Println("ready:", readiness.Ready)

	stop()
	if err := <-stopped; err != nil {
		log.Panic(err)
	}
	// Output: ready: true
}

// Flags override variables, which override the file and the defaults.
func ExampleLoad() {
	config, err := node.Load(node.Sources{
		Environ: []string{"MIR_LISTEN=127.0.0.1:9000", "MIR_LOG_LEVEL=warn"},
		Flags:   map[string][]string{"log.level": {"debug"}},
	})
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(config.Network, config.Listen, config.Log.Level)
	// Output: development 127.0.0.1:9000 debug
}
