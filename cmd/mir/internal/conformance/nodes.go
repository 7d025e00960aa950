package conformance

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"os"
	"slices"
	"strings"
	"time"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/conformance"
	"mirnode/conformance/cases"
	"mirnode/conformance/scenario"
	"mirnode/internal/base/address"
	"mirnode/internal/base/seam"
	"mirnode/internal/base/textfile"
	"mirnode/internal/stage/testnet"
)

// nodesTarget is a set of running nodes.
type nodesTarget struct {
	run       *conformanceRun
	nodes     []scenario.NodeAddress
	issuer    *scenario.Identity // nil: not given
	addresses netip.Prefix       // the zero Prefix: all requests come from one address
}

func newNodesTarget(r *conformanceRun) (*nodesTarget, error) {
	t := &nodesTarget{run: r}
	local := true
	for i, text := range r.nodes {
		at, err := nodeURL("--node", text)
		if err != nil {
			return nil, err
		}
		ip, err := netip.ParseAddr(at.Hostname())
		local = local && err == nil && ip.Is4() && ip.IsLoopback()
		n := scenario.NodeAddress{URL: strings.TrimSuffix(at.String(), "/")}
		if i < len(r.operators) {
			operator, err := nodeURL("--operator", r.operators[i])
			if err != nil {
				return nil, err
			}
			n.Operator = strings.TrimSuffix(operator.String(), "/")
		}
		t.nodes = append(t.nodes, n)
	}
	if local {
		t.addresses = clientAddresses()
	}
	if r.issuer != "" {
		key, err := textfile.Read(r.apiKeyFile, maxAPIKeyFile)
		if err != nil {
			return nil, fmt.Errorf("--api-key-file: %s", cli.Printable(err.Error()))
		}
		t.issuer = &scenario.Identity{ID: r.issuer, APIKey: strings.TrimSpace(string(key))}
	}
	return t, nil
}

// maxAPIKeyFile bounds the file of an API key, in bytes: a key has a tenth of it.
const maxAPIKeyFile = 4 << 10

// nodeURL parses the URL of a node under test.
func nodeURL(flag, text string) (*url.URL, error) {
	at, err := url.Parse(text)
	wrong := err != nil || at.Scheme != "http" && at.Scheme != "https" || at.Host == "" || at.RawQuery != "" ||
		at.Fragment != ""
	// not shown: it may contain a password
	if err == nil && at.User != nil || wrong && strings.Contains(text, "@") {
		return nil, cli.WithHint(flag+" contains a user name or a password",
			"Reports contain the URL and are often shared, so leave these out. The protocol does not use them.")
	}
	if wrong {
		return nil, cli.WithHint(fmt.Sprintf("%s %q is not the URL of a node", flag, text),
			"Write it like http://127.0.0.1:8080 or https://node.example.")
	}
	return at, nil
}

func (t *nodesTarget) findsKeys() {}

func (t *nodesTarget) name() string {
	var urls []string
	for _, n := range t.nodes {
		urls = append(urls, n.URL)
	}
	return strings.Join(urls, ", ")
}

func (t *nodesTarget) kinds() []cases.Kind {
	return []cases.Kind{cases.KindVerdict, cases.KindScenario}
}

func (t *nodesTarget) offers() []cases.Need {
	offers := append(t.nodeOffers(), cases.NeedDefaults)
	if t.run.dnsListen != "" {
		offers = append(offers, cases.NeedNames)
	}
	return offers
}

// nodeOffers returns the needs that follow from the nodes' addresses and the user's consent.
func (t *nodesTarget) nodeOffers() []cases.Need {
	var offers []cases.Need
	for _, offer := range []struct {
		need cases.Need
		is   bool
	}{
		{cases.NeedNodes2, len(t.nodes) >= 2},
		{cases.NeedNodes3, len(t.nodes) >= 3},
		{cases.NeedOperator, t.nodes[0].Operator != ""},
		{cases.NeedIssuer, t.nodes[0].Operator != "" || t.issuer != nil},
		{cases.NeedAddresses, t.addresses.IsValid()},
		{cases.NeedPrivateAddresses, t.run.privateAddresses},
		{cases.NeedOwnNode, !slices.ContainsFunc(t.nodes, mayBeForeign)},
	} {
		if offer.is {
			offers = append(offers, offer.need)
		}
	}
	return offers
}

// mayBeForeign reports whether a node may be somebody else's: it is not on this machine, and the user has
// not named its operator's listener.
func mayBeForeign(n scenario.NodeAddress) bool {
	at, err := url.Parse(n.URL)
	isLocal := err == nil && address.NamesLoopback(at.Hostname())
	return !isLocal && n.Operator == ""
}

func (t *nodesTarget) open(
	ctx context.Context, _ []cases.Case, o *conformance.Options, _ func(error),
) (func() error, error) {
	closeNames := func() error { return nil }
	world := t.world()
	world.Defaults = true
	if t.run.dnsListen != "" {
		served, err := t.serveNames()
		if err != nil {
			return nil, cli.Misuse(err)
		}
		world.Names, closeNames = served, served.Close
	}
	if err := t.use(ctx, world, o); err != nil {
		return nil, errors.Join(err, closeNames())
	}
	return func() error { world.Close(); return closeNames() }, nil
}

// world describes the nodes to scenarios.
func (t *nodesTarget) world() *scenario.World {
	return &scenario.World{
		Nodes: t.nodes, Suffix: t.run.suffix, Seed: t.run.seed, Issuer: t.issuer, Addresses: t.addresses,
		PrivateAddresses: t.run.privateAddresses,
	}
}

// use waits for the nodes, and makes them the target of a run.
func (t *nodesTarget) use(ctx context.Context, world *scenario.World, o *conformance.Options) error {
	for _, n := range t.nodes {
		if err := awaitNode(ctx, n.URL, t.run.wait); err != nil {
			return err
		}
	}
	// Any other error is the node's failure, which the cases report.
	if inUse, ok := errors.AsType[*scenario.IssuerInUseError](world.CheckIssuer(ctx)); ok {
		return cli.Misuse(cli.WithHint("--issuer: "+inUse.Error(),
			"Name an issuer that exists only for tests. The node's operator creates one with: mir admin issuer new NAME"))
	}
	o.Player, o.Verifier = world, world.NodeVerifier()
	return nil
}

// serveNames serves the cases' domains for the nodes, and prints the settings that the nodes need.
func (t *nodesTarget) serveNames() (*testnet.Network, error) {
	host, _, err := net.SplitHostPort(t.run.httpsListen)
	if err != nil {
		return nil, cli.WithHint(fmt.Sprintf("--https-listen %q is not a HOST:PORT", t.run.httpsListen),
			"Write it like 127.0.0.1:8443.")
	}
	ip, err := netip.ParseAddr(host)
	if err != nil || ip.IsUnspecified() {
		return nil, cli.WithHint(fmt.Sprintf("--https-listen %q: domains cannot point there", t.run.httpsListen),
			"Give an address of this machine that the node reaches.")
	}
	served, err := testnet.Start(testnet.Options{
		Suffix: t.run.suffix, DNSListen: t.run.dnsListen, HTTPSListen: t.run.httpsListen, Address: ip,
		Logger: cli.NewLogger(t.run.cmd.ErrOrStderr(), slog.LevelError),
	})
	if err != nil {
		return nil, err
	}
	cli.Note(t.run.cmd, "Serving DNS on %s and the domains below %s on %s.", served.DNS(), t.run.suffix,
		served.HTTPS())
	if t.run.caOut != "" {
		//nolint:gosec // a certificate is public
		if err := os.WriteFile(t.run.caOut, served.Authority().PEM(), 0o644); err != nil {
			return nil, errors.Join(fmt.Errorf("--ca-out: %s", cli.Printable(err.Error())), served.Close())
		}
		cli.Note(t.run.cmd, "The node must trust %s, which is new in each run: start the node now.", t.run.caOut)
	}
	return served, nil
}

// Limits of waiting for a node.
const (
	nodeProbeTimeout = 10 * time.Second
	nodeProbeEvery   = 200 * time.Millisecond
)

// probeClient connects to the node directly, as the cases do: without a proxy or redirects.
func probeClient() *http.Client {
	return &http.Client{
		Timeout:       nodeProbeTimeout,
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
		Transport: &http.Transport{
			DialContext: seam.DialContext, DisableKeepAlives: true,
			MaxResponseHeaderBytes: maxProbeHeader, TLSHandshakeTimeout: nodeProbeTimeout,
		},
	}
}

// awaitNode returns at the first HTTP answer of the node, or when the wait is over.
func awaitNode(ctx context.Context, at string, wait time.Duration) error {
	err := await(ctx, at+"/healthz", wait, nodeProbeEvery, func(int) bool { return true })
	switch {
	case err == nil:
		return nil
	case ctx.Err() != nil:
		return cli.ErrInterrupted
	}
	return cli.Unreachable(cli.WithHint("the node does not answer: "+err.Error(), "Is it running, and "+
		"is the URL that of its public listener? --wait 30s waits for it."))
}

// await probes a URL until the status is good. When the wait is over it returns what was wrong
// last.
func await(ctx context.Context, at string, wait, every time.Duration, good func(status int) bool) error {
	client := probeClient()
	for deadline := time.Now().Add(wait); ; {
		status, err := probe(ctx, client, at)
		if err == nil && good(status) {
			return nil
		}
		if time.Now().After(deadline) || !cli.Sleep(ctx, every) {
			return cmp.Or(err, errors.New("it answers "+cli.StatusText(status)))
		}
	}
}

// probe returns the status of the answer to a GET.
func probe(ctx context.Context, client *http.Client, at string) (status int, err error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, at, http.NoBody)
	if err != nil {
		return 0, err
	}
	response, err := client.Do(request)
	if err != nil {
		return 0, err
	}
	_, _ = io.CopyN(io.Discard, response.Body, maxProbeAnswer) // so that the connection can be used again
	return response.StatusCode, response.Body.Close()
}

// Limits of the answer to a probe, in bytes: of its body and of its header.
const (
	maxProbeAnswer = 4 << 10
	maxProbeHeader = 64 << 10
)
