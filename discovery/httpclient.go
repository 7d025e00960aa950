package discovery

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"slices"
	"strconv"
	"time"

	"mirnode/discovery/internal/dnsclient"
	"mirnode/discovery/internal/guard"
	"mirnode/internal/base/contain"
	"mirnode/internal/base/seam"
)

// Limits of the guarded HTTP client in addition to those of Config.
const (
	dialTimeout     = 2 * time.Second  // one address
	maxDialled      = 6                // addresses of a host that are tried
	tlsTimeout      = 3 * time.Second  // handshake
	headerTimeout   = 4 * time.Second  // until the response's headers have arrived
	maxHeaderBytes  = 16 << 10         // headers of a response
	idleConnections = 32               // kept open, over all hosts
	idleTimeout     = 10 * time.Second // until an unused connection is closed
)

var (
	errTooLarge  = error(&tooLargeError{MaxBody})
	errNoAddress = errors.New("the host has no address")
	errFamily    = errors.New("the host has no address of the family (IPv4 or IPv6) of the configured source address")
	errNoName    = fmt.Errorf("%w: its name does not exist in DNS", errNoAddress)
	errRedirects = error(&ruleError{fmt.Sprintf("more than %d redirects", MaxRedirects)})
	errBare      = errors.New("the reply has no SOA")
	errSinkhole  = errors.New("filtering resolvers give such an address")
)

// ruleError is returned for a request that the client's rules forbid: its scheme, port, user info
// or number of redirects.
type ruleError struct{ message string }

func (e *ruleError) Error() string { return e.message }

// hostError adds the host to a dial error, because redirects lead to other hosts.
type hostError struct {
	host string
	err  error
}

func (e *hostError) Error() string { return e.host + ": " + e.err.Error() }
func (e *hostError) Unwrap() error { return e.err }

// NewHTTPClient returns a client for requests to untrusted hosts. It allows only HTTPS to the
// configured port and resolves names with the configured resolvers. It rejects addresses that are
// not public (see Config.AllowRanges) when the socket connects. It follows at most MaxRedirects
// redirects, by the same rules, and limits bodies to MaxBody. It has no cookies, and no proxy but
// Config.Proxy. It requests no compression, but decompresses gzip, up to MaxBody. It is safe for concurrent use.
func NewHTTPClient(cfg Config) (*http.Client, error) {
	cfg, err := cfg.withDefaults()
	if err != nil {
		return nil, err
	}
	resolve, err := newDNSClient(cfg)
	if err != nil {
		return nil, err
	}
	return newHTTPClient(cfg, resolve), nil
}

func newDNSClient(cfg Config) (*dnsclient.Client, error) {
	allowed := guard.NewAnyPort(cfg.AllowRanges)
	c, err := dnsclient.New(dnsclient.Options{
		Resolvers: cfg.Resolvers, Roots: cfg.roots(), Logger: cfg.Logger,
		TryTimeout: cfg.DNSTryTimeout, Timeout: cfg.DNSTimeout,
		Usable:     func(ip netip.Addr) bool { return allowed.Check(ip) == nil },
		KeyDomains: slices.DeleteFunc(slices.Clone(cfg.OwnDomains), func(domain string) bool { return domain == "" }),
	})
	if err != nil {
		return nil, fmt.Errorf("discovery: %w", err)
	}
	return c, nil
}

func newHTTPClient(cfg Config, resolve *dnsclient.Client) *http.Client {
	g := guard.New(uint16(cfg.WellKnownPort), cfg.AllowRanges) // withDefaults checked the port's range
	d := guardedDialer{
		resolve: resolve, guard: g, dialer: g.Dialer(dialTimeout), timeout: cfg.HTTPTimeout, proxies: cfg.proxies(),
		logger: cfg.Logger,
	}
	transport := &guardedTransport{
		port: strconv.Itoa(cfg.WellKnownPort),
		base: &http.Transport{
			Proxy:                  nil,
			DialContext:            d.dial,
			TLSClientConfig:        &tls.Config{MinVersion: tls.VersionTLS12, RootCAs: cfg.roots()},
			TLSHandshakeTimeout:    tlsTimeout,
			ResponseHeaderTimeout:  headerTimeout,
			MaxResponseHeaderBytes: maxHeaderBytes,
			DisableCompression:     true,
			MaxIdleConns:           idleConnections,
			MaxIdleConnsPerHost:    1,
			IdleConnTimeout:        idleTimeout,
		},
	}
	return &http.Client{Transport: transport, Timeout: cfg.HTTPTimeout, CheckRedirect: transport.checkRedirect}
}

// guardedDialer resolves hosts itself, and connects only to addresses that it has checked.
type guardedDialer struct {
	resolve *dnsclient.Client
	guard   guard.Guard
	dialer  *net.Dialer
	// for resolving and all addresses; the transport may continue to dial after its request has
	// ended
	timeout time.Duration
	source  netip.Addr // source address of connections; the zero Addr: the system chooses
	proxies *proxies
	logger  *slog.Logger
}

// dial connects to an address. The transport calls it in a goroutine of its own, which no caller's
// recover covers.
func (d guardedDialer) dial(ctx context.Context, network, address string) (net.Conn, error) {
	conn, err := contain.Value(d.logger, func() (net.Conn, error) { return d.resolveAndDial(ctx, network, address) })
	if contain.IsBug(err) {
		return nil, errBug
	}
	return conn, err
}

// resolveAndDial resolves the host and tries its permitted addresses in turn. It waits for an
// address family that is slow to resolve only if it cannot connect to the other.
func (d guardedDialer) resolveAndDial(ctx context.Context, network, address string) (net.Conn, error) {
	host, port, err := net.SplitHostPort(address)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, d.timeout)
	defer cancel()
	proxy, err := d.proxies.of(address)
	if err != nil {
		return nil, &hostError{host, err}
	}
	addresses, partial, err := d.addresses(ctx, host, false)
	if err != nil && proxy != nil {
		err = d.doubtResolver(ctx, host, err)
	}
	if err != nil {
		return nil, &hostError{host, err}
	}
	conn, err := d.connect(ctx, network, port, addresses, proxy)
	if err != nil && partial && ctx.Err() == nil {
		if all, _, late := d.addresses(ctx, host, true); late == nil {
			others := slices.DeleteFunc(all, func(ip netip.Addr) bool { return slices.Contains(addresses, ip) })
			if len(others) > 0 {
				conn, err = d.connect(ctx, network, port, others, proxy)
			}
		}
	}
	if err != nil {
		return nil, &hostError{host, err}
	}
	return conn, nil
}

// connect tries the addresses in turn. There must be at least one, and all must be permitted. The proxy
// may be nil.
func (d guardedDialer) connect(
	ctx context.Context, network, port string, addresses []netip.Addr, proxy *url.URL,
) (conn net.Conn, err error) {
	for _, ip := range addresses {
		if proxy == nil {
			conn, err = seam.Dial(ctx, d.dialer, network, net.JoinHostPort(ip.String(), port))
		} else {
			conn, err = d.connectWithProxy(ctx, network, ip, port, proxy)
		}
		if err == nil || ctx.Err() != nil {
			break
		}
	}
	return conn, err
}

// addresses returns the permitted addresses of a host, at least one. Unless all is set, the result
// may be partial: if one address family has a permitted address, it does not wait for the other.
func (d guardedDialer) addresses(
	ctx context.Context, host string, all bool,
) (permitted []netip.Addr, partial bool, err error) {
	if ip, err := netip.ParseAddr(host); err == nil {
		permitted, err = d.permitted([]netip.Addr{ip})
		return permitted, false, err
	}
	will := func(found []netip.Addr) bool {
		_, err := d.permitted(found)
		return err == nil
	}
	if all {
		will = nil
	}
	answer, err := d.resolve.Addresses(ctx, host, will)
	if err != nil {
		return nil, false, err
	}
	permitted, err = d.permitted(answer.Addresses)
	if answer.Missing && len(answer.Chain) == 0 {
		err = errNoName
	}
	if answer.Bare() {
		err = fmt.Errorf("%w (%w)", err, errBare)
	}
	if err != nil && slices.ContainsFunc(answer.Addresses, netip.Addr.IsUnspecified) {
		err = fmt.Errorf("%w (%w)", err, errSinkhole)
	}
	return permitted, answer.Partial, err
}

// permitted returns the permitted addresses, at most maxDialled, or an error if there are none.
func (d guardedDialer) permitted(all []netip.Addr) ([]netip.Addr, error) {
	var permitted []netip.Addr
	refusal := errNoAddress
	for _, ip := range all {
		if d.source.IsValid() && d.source.Is4() != ip.Unmap().Is4() {
			refusal = errFamily
		} else if err := d.guard.Check(ip); err != nil {
			refusal = err
		} else if len(permitted) < maxDialled {
			permitted = append(permitted, ip)
		}
	}
	if len(permitted) == 0 {
		return nil, refusal
	}
	return permitted, nil
}

// guardedTransport applies the rules to each request, including redirected ones.
type guardedTransport struct {
	base *http.Transport
	port string
}

// RoundTrip implements http.RoundTripper.
func (t *guardedTransport) RoundTrip(request *http.Request) (*http.Response, error) {
	if err := t.check(request.URL); err != nil {
		return nil, err
	}
	answer, err := t.base.RoundTrip(request)
	if err != nil {
		return nil, err
	}
	if answer.ContentLength > MaxBody {
		_ = answer.Body.Close() // not read: too large
		return nil, errTooLarge
	}
	answer.Body = &boundedBody{body: answer.Body, left: MaxBody}
	unzip(answer)
	return answer, nil
}

// CloseIdleConnections is called by http.Client.CloseIdleConnections.
func (t *guardedTransport) CloseIdleConnections() { t.base.CloseIdleConnections() }

func (t *guardedTransport) check(u *url.URL) error {
	port := u.Port()
	if port == "" {
		port = "443"
	}
	switch {
	case u.Scheme != "https":
		return &ruleError{fmt.Sprintf("%s:// is not allowed, only https://", u.Scheme)}
	case u.User != nil:
		return &ruleError{"a URL with user name or password is not allowed"}
	case port != t.port:
		return &ruleError{fmt.Sprintf("port %s is not allowed, only %s", port, t.port)}
	}
	return nil
}

// checkRedirect is the client's CheckRedirect.
func (t *guardedTransport) checkRedirect(request *http.Request, via []*http.Request) error {
	if len(via) > MaxRedirects {
		return errRedirects
	}
	request.Header.Del("Referer")
	if err := t.check(request.URL); err != nil {
		return &ruleError{fmt.Sprintf("redirect to %s: %s", clip(request.URL.Redacted()), err)}
	}
	return nil
}

// boundedBody returns errTooLarge if the body exceeds its limit.
type boundedBody struct {
	body io.ReadCloser
	left int
}

func (b *boundedBody) Read(p []byte) (int, error) {
	if len(p) > b.left+1 {
		p = p[:b.left+1]
	}
	n, err := b.body.Read(p)
	if n > b.left {
		n, err = b.left, errTooLarge
	}
	b.left -= n
	return n, err
}

func (b *boundedBody) Close() error { return b.body.Close() }
