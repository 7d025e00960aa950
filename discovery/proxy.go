package discovery

import (
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"strings"

	"mirnode/discovery/internal/dnsclient"
	"mirnode/discovery/internal/tunnel"
	"mirnode/internal/base/seam"
)

// A proxy that is given a name resolves it by itself, and could be led into its own network. It is therefore only
// given addresses that the guard has checked, and is of no use without a resolver that knows public names.

// proxies has the settings for connections through a proxy.
type proxies struct {
	choose func(*http.Request) (*url.URL, error) // may be nil
	roots  func() *x509.CertPool
}

func (c Config) proxies() *proxies { return &proxies{choose: c.Proxy, roots: c.roots} }

// of returns the proxy for HTTPS to a host and port, or nil if there is none.
func (p *proxies) of(address string) (*url.URL, error) {
	if p.choose == nil {
		return nil, nil
	}
	return p.choose(&http.Request{Method: http.MethodGet, URL: &url.URL{Scheme: "https", Host: address}})
}

// proxyError is a failure whose cause is probably this machine's network, which needs a proxy.
type proxyError struct{ message string }

func (e *proxyError) Error() string { return e.message }

// errInsideResolver replaces the answer of a resolver that knows only the names of its own network.
var errInsideResolver = &proxyError{"this machine's resolver knows no public names, and " + needsResolver}

const needsResolver = "the proxy (HTTPS_PROXY) is not used, because mir must check each address before it " +
	"connects. Name a resolver that knows public names, with --resolver or MIR_RESOLVERS"

// doubtResolver returns the error for a host that could not be resolved behind a proxy. "No such name" only
// remains if the resolver knows the host's top-level domain, or com. An office's resolver can have a root
// zone of its own, whose SOA makes such an answer look sound to package dnsclient.
func (d guardedDialer) doubtResolver(ctx context.Context, host string, err error) error {
	if failed, ok := errors.AsType[*dnsclient.Error](err); ok && !failed.Bogus && !failed.Blocked {
		return &proxyError{"the resolver gives no answer for this name, so " + needsResolver}
	}
	if !errors.Is(err, errNoAddress) {
		return err
	}
	for _, name := range []string{host[strings.LastIndexByte(host, '.')+1:], "com"} {
		// A name that exists has the record, or an SOA that says for how long it will have none.
		if answer, failed := d.resolve.TXT(ctx, name); failed == nil && !answer.Missing && answer.HasTTL {
			return err
		}
	}
	return errInsideResolver
}

// connectWithProxy connects to a permitted address through the proxy or directly, whichever works. A
// private address is tried directly first, because it means another machine to the proxy.
func (d guardedDialer) connectWithProxy(
	ctx context.Context, network string, ip netip.Addr, port string, proxy *url.URL,
) (net.Conn, error) {
	address := net.JoinHostPort(ip.String(), port)
	isPrivate := ip.IsLoopback() || ip.IsPrivate()
	if isPrivate {
		if conn, err := seam.Dial(ctx, d.dialer, network, address); err == nil {
			return conn, nil
		}
	}
	limited, cancel := context.WithTimeout(ctx, dialTimeout)
	defer cancel()
	conn, failed := tunnel.Open(limited, proxy, address, d.proxies.roots)
	if failed == nil {
		return conn, nil
	}
	if !isPrivate {
		if conn, err := seam.Dial(ctx, d.dialer, network, address); err == nil {
			return conn, nil
		}
	}
	return nil, &proxyError{fmt.Sprintf("%s cannot be reached directly, or through the proxy %s (HTTPS_PROXY): %s",
		address, proxy.Host, clip(failed.Error()))}
}
