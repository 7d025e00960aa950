package cli

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"strings"

	"mirnode/discovery"
)

// anyAddress allows all addresses: the user chose the node.
var anyAddress = []netip.Prefix{netip.PrefixFrom(netip.IPv4Unspecified(), 0),
	netip.PrefixFrom(netip.IPv6Unspecified(), 0)}

// resolveBy makes the transport resolve names with these resolvers. The system's are used for names
// that they do not know, such as those in /etc/hosts, and for localhost.
func resolveBy(transport *http.Transport, resolvers []string) error {
	names, err := discovery.NewPeerClient(discovery.Config{Resolvers: resolvers, AllowRanges: anyAddress},
		discovery.PeerOptions{})
	if err != nil {
		return err
	}
	dial := transport.DialContext
	transport.DialContext = func(ctx context.Context, network, address string) (net.Conn, error) {
		host, port, err := net.SplitHostPort(address)
		if _, notIP := netip.ParseAddr(host); err != nil || notIP == nil || host == "localhost" {
			return dial(ctx, network, address)
		}
		addresses, unknown := names.Resolve(ctx, host)
		if unknown != nil {
			connection, err := dial(ctx, network, address)
			if _, ok := errors.AsType[*net.DNSError](err); ok {
				err = fmt.Errorf("%w; the system's resolver: %w", unknown, err)
			}
			return connection, err
		}
		err = fmt.Errorf("%s has no address", host)
		for _, ip := range addresses {
			var connection net.Conn
			if connection, err = dial(ctx, network, net.JoinHostPort(ip.String(), port)); err == nil {
				return connection, nil
			}
		}
		return nil, err
	}
	return nil
}

// keepLocalhostLocal makes the transport connect to loopback for names under .localhost, as browsers
// do (RFC 6761). It asks neither a resolver nor a proxy about them.
func keepLocalhostLocal(transport *http.Transport) {
	dial := transport.DialContext
	transport.DialContext = func(ctx context.Context, network, address string) (net.Conn, error) {
		host, port, err := net.SplitHostPort(address)
		if err != nil || !isUnderLocalhost(host) {
			return dial(ctx, network, address)
		}
		connection, err := dial(ctx, network, net.JoinHostPort("127.0.0.1", port))
		if err != nil {
			if connection, err := dial(ctx, network, net.JoinHostPort("::1", port)); err == nil {
				return connection, nil
			}
		}
		return connection, err
	}
	if proxy := transport.Proxy; proxy != nil {
		transport.Proxy = func(request *http.Request) (via *url.URL, err error) {
			if !isUnderLocalhost(request.URL.Hostname()) {
				via, err = proxy(request)
			}
			return via, err
		}
	}
}

func isUnderLocalhost(host string) bool {
	return strings.HasSuffix(strings.ToLower(strings.TrimSuffix(host, ".")), ".localhost")
}
