package discovery

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"time"

	"mirnode/discovery/internal/dnsclient"
	"mirnode/discovery/internal/guard"
)

// Limits and defaults of PeerOptions.
const (
	// MaxPeerBody is the maximal size of a response, in bytes.
	MaxPeerBody = 16 << 20

	// short, because other peers have the same data
	DefaultPeerHeaderTimeout = 5 * time.Second
	DefaultPeerStallTimeout  = 15 * time.Second
	DefaultPeerIdleTimeout   = 90 * time.Second
	DefaultPeerConnections   = 8

	peerDNSTimeout = 5 * time.Second
)

// PeerOptions are the settings of a PeerClient in addition to Config. Zero fields mean the
// defaults.
type PeerOptions struct {
	// Source is the source address of connections, which must be one of this machine's. With the
	// zero Addr the system chooses it.
	Source netip.Addr
	// HeaderTimeout bounds the wait for a response's headers, StallTimeout that for the next byte
	// of its body, and IdleTimeout how long an unused connection is kept. The caller's context
	// bounds the whole call.
	HeaderTimeout, StallTimeout, IdleTimeout time.Duration
	// Connections bounds the connections to one host.
	Connections int
}

// PeerClient sends requests to other nodes. It has the same rules for addresses, resolvers and
// authorities as [NewHTTPClient], but allows any port and larger bodies, and keeps connections
// open until a request to their host fails. It is safe for concurrent use.
type PeerClient struct {
	resolve *dnsclient.Client
	guard   guard.Guard
	dialer  guardedDialer
	base    *peerTransport
	direct  *http.Client // follows no redirect
	follow  *http.Client // follows a few, for documents that a domain publishes
	stall   time.Duration
	port    int
}

// NewPeerClient returns a client with the resolvers, ranges and authorities of cfg.
func NewPeerClient(cfg Config, o PeerOptions) (*PeerClient, error) {
	cfg, err := cfg.withDefaults()
	if err != nil {
		return nil, err
	}
	for _, d := range []struct {
		field *time.Duration
		value time.Duration
	}{
		{&o.HeaderTimeout, DefaultPeerHeaderTimeout}, {&o.StallTimeout, DefaultPeerStallTimeout},
		{&o.IdleTimeout, DefaultPeerIdleTimeout},
	} {
		if *d.field < 0 {
			return nil, errors.New("discovery: a time-out of the peer client is negative")
		}
		if *d.field == 0 {
			*d.field = d.value
		}
	}
	if o.Connections <= 0 {
		o.Connections = DefaultPeerConnections
	}
	resolve, err := newDNSClient(cfg)
	if err != nil {
		return nil, err
	}
	g := guard.NewAnyPort(cfg.AllowRanges)
	dialer := g.Dialer(dialTimeout)
	if o.Source.IsValid() {
		dialer.LocalAddr = net.TCPAddrFromAddrPort(netip.AddrPortFrom(o.Source.Unmap(), 0))
	}
	c := &PeerClient{
		resolve: resolve, guard: g, stall: o.StallTimeout, port: cfg.WellKnownPort,
		dialer: guardedDialer{
			resolve: resolve, guard: g, dialer: dialer, timeout: cfg.HTTPTimeout, source: o.Source.Unmap(),
			proxies: cfg.proxies(), logger: cfg.Logger,
		},
	}
	c.base = newPeerTransport(&http.Transport{
		DialContext:            c.dialer.dial,
		TLSClientConfig:        &tls.Config{MinVersion: tls.VersionTLS12, RootCAs: cfg.roots()},
		TLSHandshakeTimeout:    tlsTimeout,
		ResponseHeaderTimeout:  o.HeaderTimeout,
		MaxResponseHeaderBytes: maxHeaderBytes,
		DisableCompression:     true, // a caller that asks for compression bounds what it unpacks
		MaxIdleConnsPerHost:    o.Connections,
		MaxConnsPerHost:        o.Connections,
		IdleConnTimeout:        o.IdleTimeout,
	})
	stay := func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }
	c.direct = &http.Client{Transport: c.base, CheckRedirect: stay}
	c.follow = &http.Client{Transport: c.base, CheckRedirect: checkPeerRedirect}
	return c, nil
}

// Do sends a request and returns the response. The request's context bounds the whole call.
// Redirects are returned, not followed. The body is limited to limit bytes, and to MaxPeerBody;
// beyond that, reading it returns an error for which [IsTooLarge] is true. If the Content-Length
// exceeds the limit, Do returns that error. Reading also fails if no byte arrives for StallTimeout.
// The caller must close the body.
func (c *PeerClient) Do(request *http.Request, limit int64) (*http.Response, error) {
	return c.Download(request, min(limit, MaxPeerBody))
}

// Download is [PeerClient.Do] for a body that the caller streams, whose limit may exceed MaxPeerBody.
func (c *PeerClient) Download(request *http.Request, limit int64) (*http.Response, error) {
	return c.do(c.direct, request, limit)
}

// Document fetches a document of at most MaxBody bytes that a domain publishes, following at most
// MaxRedirects redirects. It returns the body only if the status is 200.
func (c *PeerClient) Document(ctx context.Context, address string) (body []byte, status int, err error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, address, nil)
	if err != nil {
		return nil, 0, err
	}
	setDocumentHeader(request)
	answer, err := c.do(c.follow, request, MaxBody)
	if err != nil {
		return nil, 0, err
	}
	unzip(answer)
	defer func() { _ = answer.Body.Close() }() // it was read completely, or is not needed
	if answer.StatusCode != http.StatusOK {
		return nil, answer.StatusCode, nil
	}
	body, err = io.ReadAll(answer.Body)
	return body, answer.StatusCode, err
}

func (c *PeerClient) do(client *http.Client, request *http.Request, limit int64) (*http.Response, error) {
	limit = max(limit, 0)
	ctx, cancel := context.WithCancelCause(request.Context())
	answer, err := client.Do(request.WithContext(ctx)) //nolint:gosec // the dialler checks the socket's address
	if err != nil {
		cancel(nil)
		return nil, err
	}
	if answer.ContentLength > limit {
		cancel(nil)
		_ = answer.Body.Close() // not read: too large
		return nil, &tooLargeError{limit}
	}
	answer.Body = newPatientBody(answer.Body, limit, c.stall, cancel)
	return answer, nil
}

// Resolve returns the first few permitted addresses of a host, or an error if there are none.
func (c *PeerClient) Resolve(ctx context.Context, host string) ([]netip.Addr, error) {
	ctx, cancel := context.WithTimeout(ctx, peerDNSTimeout)
	defer cancel()
	addresses, _, err := c.dialer.addresses(ctx, host, false)
	if err != nil {
		return nil, &hostError{host, err}
	}
	return addresses, nil
}

// Permit returns an error for an address that is neither public nor in Config.AllowRanges.
func (c *PeerClient) Permit(ip netip.Addr) error { return c.guard.Check(ip) }

// CloseIdleConnections closes unused connections.
func (c *PeerClient) CloseIdleConnections() { c.base.pools.Purge() }

func checkPeerURL(u *url.URL) error {
	switch {
	case u.Scheme != "https":
		return &ruleError{fmt.Sprintf("%s:// is not allowed, only https://", clip(u.Scheme))}
	case u.User != nil:
		return &ruleError{"a URL with user name or password is not allowed"}
	}
	return nil
}

func checkPeerRedirect(request *http.Request, via []*http.Request) error {
	if len(via) > MaxRedirects {
		return &ruleError{fmt.Sprintf("more than %d redirects", MaxRedirects)}
	}
	request.Header.Del("Referer")
	return checkPeerURL(request.URL)
}
