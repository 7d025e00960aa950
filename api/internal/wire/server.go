// Package wire is what all handlers share to read a request and to write its answer:
//
//   - route.go declares a [Route] with its properties, and table.go finds the route of a request.
//   - query.go, parameters.go, body.go and shape.go read requests within their bounds.
//   - write.go, asset.go, page.go and stream.go write answers, and caching.go lets caches keep them.
//   - rendering.go renders each popular page and picture only once.
//   - A handler returns an error instead of writing it. errors.go has the one table that turns
//     errors into a [Problem] with a status, and problem.go answers with it.
//
// What needs the node's settings or limits is a method of [Server]. Who sent a request is the
// subject of package auth.
package wire

import (
	"context"
	"log/slog"
	"net/netip"
	"sync/atomic"
	"time"

	"github.com/gin-gonic/gin"
	"golang.org/x/time/rate"

	"mirnode/api/internal/limit"
	"mirnode/api/internal/rendered"
	"mirnode/internal/serving/logs/coverage"
)

// Options are what a [Server] is made from. The fields that api.Options has too mean the same.
type Options struct {
	Limit  *limit.Set
	Logger *slog.Logger
	Now    func() time.Time

	TrustedProxies []netip.Prefix
	LogClients     bool

	// Pages describe the node with these.
	Domain, Network, LookupURL, Contact, TipLine string
	HasAccounts                                  bool

	FetchesClaims bool // the node is partial, and asks its peers for other claims

	Coverage *coverage.View // names the public node of a mirror; may be nil
}

// Server reads requests and writes answers for one node. After [Server.Mount] it is safe for
// concurrent use.
type Server struct {
	Options
	Damage Damage // that requests have found in the store

	routes     table
	rendered   *rendered.Cache
	causes     causes
	streams    streams
	unreadable *rate.Limiter // limits the warnings about a proxy's unreadable header
	untrusted  atomic.Pointer[untrustedProxy]
}

// NewServer returns a server without routes.
func NewServer(o Options) *Server {
	srv := &Server{Options: o, unreadable: rate.NewLimiter(rate.Every(unreadableEvery), 1)}
	srv.rendered = rendered.NewCache()
	srv.streams.of = map[string]int{}
	srv.streams.ending, srv.streams.end = context.WithCancel(context.Background())
	return srv
}

// Charge counts a request as n against a budget of its client, and shows the budget in the answer's
// headers.
func (srv *Server) Charge(c *gin.Context, b *limit.Budget[netip.Addr], n int) error {
	return b.Charge(c.Writer.Header(), srv.ClientKey(c), n)
}
