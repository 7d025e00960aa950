package browser_test

import (
	"context"
	"encoding/json"
	"net"
	"os"
	"strings"

	"mirnode/client"
	"mirnode/reader"
)

// goQuestion makes the test binary a program that looks up a file or a claim with the Go library, for the scripts.
const goQuestion = "GO_QUESTION"

// runGoReader prints the answer of the node in SITE, or of the mirror in MIR_OWN_MIRROR, as JSON.
func runGoReader(question string) error {
	options := reader.Options{SearchSound: true, OwnMirror: os.Getenv("MIR_OWN_MIRROR")}
	options.Discovery.Resolvers = strings.Fields(os.Getenv("MIR_RESOLVERS"))
	dialResolver := func(ctx context.Context, network, _ string) (net.Conn, error) {
		return new(net.Dialer).DialContext(ctx, network, strings.TrimPrefix(os.Getenv("MIR_RESOLVERS"), "udp://"))
	}
	net.DefaultResolver = &net.Resolver{PreferGo: true, Dial: dialResolver}
	nodes, err := reader.New(os.Getenv("SITE"), options)
	if err != nil {
		return err
	}
	var result any
	if ctx := context.Background(); strings.HasPrefix(question, "claim_") {
		result, _, err = reader.Ask(ctx, nodes, func(node *client.Client) (any, *client.Coverage, error) {
			claim, err := node.Claim(ctx, question)
			return claim, nil, err
		})
	} else {
		result, err = nodes.Check(ctx, question)
	}
	if err != nil {
		return err
	}
	return json.NewEncoder(os.Stdout).Encode(result)
}
