package main

import (
	"context"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"strings"
	"testing"
	"time"

	"mirnode/cluster"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/testkit/clustertest"
)

// TestNodeOfAClosedNetwork connects to a node by a name that only the resolvers of MIR_RESOLVERS
// know.
func TestNodeOfAClosedNetwork(t *testing.T) {
	node := httptest.NewServer(http.HandlerFunc(notFound))
	defer node.Close()
	dir := t.TempDir()
	served, err := cluster.StartNames(dir, time.Now, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	defer func() {
		if err := served.Close(); err != nil {
			t.Error(err)
		}
	}()
	if err := cluster.UpdatePublished(dir, func(p *cluster.Published) error {
		p.Domain("a.test").Addresses = []netip.Addr{netip.MustParseAddr("127.0.0.1")}
		return nil
	}); err != nil {
		t.Fatal(err)
	}
	// The system's resolver knows no names, and this machine's real one is never asked.
	closed, system := clustertest.ClosedAddress(t), net.DefaultResolver
	net.DefaultResolver = &net.Resolver{PreferGo: true, Dial: func(ctx context.Context, network, _ string) (net.Conn, error) {
		return new(net.Dialer).DialContext(ctx, network, closed)
	}}
	defer func() { net.DefaultResolver = system }()

	_, port, _ := strings.Cut(strings.TrimPrefix(node.URL, "http://"), ":")
	get := func(host string) (int, string) {
		code, _, errors := runHere(t, "claim", "get", noClaim, "--node", "http://"+host+":"+port)
		return code, errors
	}
	if code, errors := get("a.test"); code != cli.ExitUnreachable || !strings.Contains(errors, "MIR_RESOLVERS") {
		t.Errorf("without resolvers: %d, %s", code, errors)
	}
	t.Setenv("MIR_RESOLVERS", "udp://"+served.DNS().String())
	for _, host := range []string{"a.test", "127.0.0.1", "localhost"} {
		if code, errors := get(host); code != cli.ExitRejected || !strings.Contains(errors, "404") {
			t.Errorf("%s: the command gives %d, %s, want exit code 1 and the node's 404", host, code, errors)
		}
	}
	if code, errors := get("nobody.test"); code != cli.ExitUnreachable || !strings.Contains(errors, "nobody.test") {
		t.Errorf("a name that nobody knows: %d, %s", code, errors)
	}
	t.Setenv("MIR_RESOLVERS", "nonsense")
	if code, _ := get("a.test"); code != cli.ExitMisuse {
		t.Errorf("no resolver: %d", code)
	}
}
