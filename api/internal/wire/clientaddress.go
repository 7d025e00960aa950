package wire

import (
	"log/slog"
	"net/http"
	"net/netip"
	"slices"
	"strings"
	"time"

	"github.com/gin-gonic/gin"

	"mirnode/internal/base/address"
)

const (
	forwardedHeader = "X-Forwarded-For"
	// maxForwarded bounds the addresses of X-Forwarded-For that are read, from the right.
	maxForwarded = 16
	// unreadableEvery is how often the operator is warned of a proxy whose header cannot be read.
	unreadableEvery = time.Minute
)

// ClientAddress returns the address that the request came from. Where a trusted proxy does not name
// its ClientAddress, all its clients count as one, and the operator is warned.
func (srv *Server) ClientAddress(c *gin.Context) netip.Addr {
	client, unreadable := clientAddress(c.Request, srv.TrustedProxies)
	if unreadable != "" && srv.unreadable.AllowN(srv.Now(), 1) {
		attributes := []slog.Attr{slog.String("hint",
			"have the proxy write an address, as in 192.0.2.1, 192.0.2.1:51234 or [2001:db8::1]:51234")}
		if srv.LogClients {
			attributes = append(attributes, slog.String("value", unreadable))
		}
		srv.Logger.LogAttrs(c.Request.Context(), slog.LevelWarn,
			"a trusted proxy's "+forwardedHeader+" header contains no address, so the proxy's clients share one "+
				"client's limits",
			attributes...)
	}
	return client
}

// clientAddress returns the address that a request came from. X-Forwarded-For counts only on a
// connection from a trusted proxy. The client is then the right-most address that is not a trusted
// proxy's: anybody may have written what is left of it. An entry that is no address is returned as
// unreadable, and the last proxy is the client.
func clientAddress(r *http.Request, trusted []netip.Prefix) (client netip.Addr, unreadable string) {
	peer, err := netip.ParseAddrPort(r.RemoteAddr)
	if err != nil {
		return netip.Addr{}, "" // a unix socket: all its clients are one
	}
	client = address.Plain(peer.Addr())
	if len(trusted) == 0 || !contains(trusted, client) {
		return client, ""
	}
	forwarded := strings.Join(r.Header[forwardedHeader], ",")
	for range maxForwarded {
		cut := strings.LastIndexByte(forwarded, ',')
		// A list may have empty elements (RFC 9110 section 5.6.1).
		if hop := strings.TrimSpace(forwarded[cut+1:]); hop != "" {
			from, err := address.Parse(hop)
			if err != nil {
				return client, hop
			}
			client = from
		}
		if cut < 0 || !contains(trusted, client) {
			break
		}
		forwarded = forwarded[:cut]
	}
	return client, ""
}

// ClientKey returns the key of a client's budgets.
func (srv *Server) ClientKey(c *gin.Context) netip.Addr { return address.Client(srv.ClientAddress(c)) }

func contains(prefixes []netip.Prefix, address netip.Addr) bool {
	return slices.ContainsFunc(prefixes, func(p netip.Prefix) bool { return p.Contains(address) })
}
