package wire

import (
	"net/http"
	"net/netip"
	"slices"
	"time"

	"mirnode/internal/base/address"
)

// untrustedFor is how long a proxy that has run into a limit is remembered.
const untrustedFor = time.Hour

// untrustedProxy is a client that looks like a proxy which trusted_proxies lacks.
type untrustedProxy struct {
	address netip.Addr
	limited time.Time
}

// NoteLimited is told of a request that has run into a limit. If the request has forwarding headers and
// comes from a private address that is not trusted, it warns the operator, at most once an hour.
func (srv *Server) NoteLimited(r *http.Request) {
	has := func(name string) bool { return r.Header[name] != nil }
	if !slices.ContainsFunc([]string{forwardedHeader, "Forwarded", "X-Real-Ip"}, has) || srv.UntrustedProxy() != "" {
		return
	}
	from, err := address.Parse(r.RemoteAddr)
	if err != nil || !isPrivate(from) || contains(srv.TrustedProxies, from) {
		return
	}
	srv.untrusted.Store(&untrustedProxy{address: from, limited: srv.Now()})
	logger := srv.Logger
	if srv.LogClients {
		logger = logger.With("client", from)
	}
	logger.Warn("a private address that sends forwarding headers has run into a limit",
		"hint", "if it is your proxy, add it to trusted_proxies, or all its clients share one client's limits")
}

// UntrustedProxy returns the address of which [Server.NoteLimited] has warned in the last hour, or "".
func (srv *Server) UntrustedProxy() string {
	if proxy := srv.untrusted.Load(); proxy != nil && srv.Now().Sub(proxy.limited) < untrustedFor {
		return proxy.address.String()
	}
	return ""
}

// isPrivate includes the shared range of RFC 6598, from which many platforms give their pods addresses.
func isPrivate(a netip.Addr) bool {
	shared := netip.PrefixFrom(netip.AddrFrom4([4]byte{100, 64}), 10)
	return a.IsPrivate() || a.IsLoopback() || a.IsLinkLocalUnicast() || shared.Contains(a)
}
