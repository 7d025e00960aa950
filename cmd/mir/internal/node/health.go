package node

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/discovery"
)

// maxHealthBody bounds the part of an answer that is read and shown.
const maxHealthBody = 4 << 10

// NewHealthCommand returns `mir health`.
func NewHealthCommand() *cobra.Command {
	var timeout time.Duration
	cmd := &cobra.Command{
		Use:   "health URL",
		Short: "Check whether a server is healthy, for supervisors and containers without curl",
		Long: "Asks one server once. https:// URLs are reached as a node's peers reach it: with the resolvers,\n" +
			"authorities and address ranges of the flags and MIR_* variables. http:// URLs are requested\n" +
			"directly. dns://ADDR:PORT/NAME asks a DNS server for the addresses of a name.\n\n" +
			"A node's /readyz says whether it accepts claims, and is for alerts. /readyz?for=traffic says whether\n" +
			"this process should get requests, and is for load balancers.\n\n" +
			"Exit code 0: healthy (status 200, or the name has an address). 1: it answers, but is not healthy.\n" +
			"3: no answer.",
		Example: "  mir health 'http://127.0.0.1:8080/readyz?for=traffic'\n  mir health https://node.example/readyz\n" +
			"  mir health dns://127.0.0.1:5353/node.example",
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			target, err := url.Parse(args[0])
			if err != nil || target.Host == "" {
				return fmt.Errorf("%q is not a URL: write it like http://127.0.0.1:8080/readyz", args[0])
			}
			if timeout <= 0 {
				return errors.New("--timeout must be greater than zero")
			}
			ctx, cancel := context.WithTimeout(cmd.Context(), timeout)
			defer cancel()
			answer, err := askHealth(ctx, cmd, target)
			if err != nil {
				return err
			}
			if cli.WantsJSON(cmd) {
				return cli.PrintJSON(cmd, map[string]any{"healthy": true, "answer": answer})
			}
			return cli.Print(cmd, "%s\n", answer)
		},
	}
	cmd.Flags().DurationVar(&timeout, "timeout", 5*time.Second, "how long to wait for the answer")
	cli.AddDiscoveryFlags(cmd)
	return cmd
}

// askHealth returns the answer of a healthy server, or an error.
func askHealth(ctx context.Context, cmd *cobra.Command, target *url.URL) (string, error) {
	switch target.Scheme {
	case "dns":
		return askDNS(ctx, target)
	case "http":
		transport := &http.Transport{DisableKeepAlives: true}
		return askHTTP(ctx, target, (&http.Client{Transport: transport}).Do)
	case "https":
		settings, err := cli.DiscoveryConfig(cmd)
		if err != nil {
			return "", err
		}
		settings.Proxy = nil // peers use none
		client, err := discovery.NewPeerClient(settings, discovery.PeerOptions{})
		if err != nil {
			return "", err
		}
		defer client.CloseIdleConnections()
		return askHTTP(ctx, target, func(r *http.Request) (*http.Response,
			error) {
			return client.Do(r, maxHealthBody)
		})
	}
	return "", fmt.Errorf("%s: the URL must start with https, http or dns", target.Scheme)
}

func askHTTP(ctx context.Context, target *url.URL, do func(*http.Request) (*http.Response, error)) (string, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, target.String(), nil)
	if err != nil {
		return "", err
	}
	response, err := do(request)
	if err != nil {
		return "", cli.Unreachable(err)
	}
	defer func() { _ = response.Body.Close() }() // it was only read
	body, err := io.ReadAll(io.LimitReader(response.Body, maxHealthBody))
	if err != nil {
		return "", cli.Unreachable(err)
	}
	if response.StatusCode != http.StatusOK {
		return "", cli.Rejected(fmt.Errorf("not healthy: %s %s", cli.StatusText(response.StatusCode),
			cli.Printable(string(bytes.TrimSpace(body)))))
	}
	return cli.StatusText(response.StatusCode), nil
}

// askDNS asks only the server that target names.
func askDNS(ctx context.Context, target *url.URL) (string, error) {
	name := strings.TrimPrefix(target.Path, "/")
	resolver := &net.Resolver{PreferGo: true, Dial: func(ctx context.Context, network, _ string) (net.Conn, error) {
		return new(net.Dialer).DialContext(ctx, network, target.Host)
	}}
	addresses, err := resolver.LookupHost(ctx, strings.TrimSuffix(name, ".")+".")
	var failed *net.DNSError
	switch {
	case errors.As(err, &failed) && failed.IsNotFound:
		return "", cli.Rejected(fmt.Errorf("not healthy: there is no %s", name))
	case err != nil:
		return "", cli.Unreachable(err)
	}
	return strings.Join(addresses, " "), nil
}
