package api

import (
	"cmp"
	"errors"
	"log/slog"
	"net/http"
	"runtime/debug"
	"strings"
	"time"

	"github.com/gin-gonic/gin"

	"mirnode/api/internal/wire"
	"mirnode/internal/reading/words"
)

var (
	noReferrer = []string{"no-referrer"}
	anyOrigin  = []string{"*"}
	// Subdomains are left out, because they may be other people's servers.
	httpsForAYear = []string{"max-age=31536000"}
	exposed       = []string{"Age, ETag, Link, Location, Mir-Run, RateLimit, RateLimit-Policy, Retry-After, X-Request-Id"}
)

// middleware surrounds every request with an ID, the common headers, recovery from panics, the log
// and the metrics. It first has a client wait that sends too many.
func (a *API) middleware(c *gin.Context) {
	var refused error
	if a.limit.Pacer != nil {
		var end func(read, written int)
		end, refused = a.limit.Pacer.Begin(c.Request.Context(), a.wire.ClientKey(c))
		if a.wire.RouteOf(c).Stream { // it would count as under way for hours
			end(0, 0)
		} else {
			defer func() { end(int(min(c.Request.ContentLength, wire.MaxBatchBytes)), c.Writer.Size()) }()
		}
	}
	start := time.Now()
	id := wire.NewRequestID()
	h := c.Writer.Header()
	h["X-Request-Id"] = []string{id}
	h["X-Content-Type-Options"] = wire.NoSniff
	h["Cache-Control"] = wire.NoStore // for answers without caching of their own
	if a.isPoll(c.Request) {
		delete(h, "Vary") // no cache keeps the answer
	} else {
		a.setBrowserHeaders(h, c.Request)
	}
	if c.Request.ProtoMajor == 1 && len(c.Request.TransferEncoding) > 0 {
		// The request may have had a Content-Length too, which net/http removes. Then what follows
		// on the connection cannot be trusted (RFC 9112 section 6.1).
		h["Connection"] = []string{"close"}
	}
	a.metrics.InFlight.Inc()
	request := c.Request
	defer func() {
		// The context of the route's deadline has ended, and could not wait for the row of a change.
		c.Request = request
		took := time.Since(start)
		a.metrics.Answered(wire.MethodLabel(c.Request.Method), wire.RouteLabel(c), c.Writer.Status(), took)
		if wire.HasFailed(c) {
			a.metrics.Failures.Inc()
		}
		a.logRequest(c, id, took)
		a.auth.LogAccess(c)
	}()
	defer func() {
		if fault := recover(); fault != nil {
			a.recovered(c, id, fault)
		}
	}()
	if err := cmp.Or(refused, a.admitAtMirror(c), a.admitAtCopy(c), a.auth.AdmitKey(c)); err != nil {
		a.wire.Fail(c, err)
	}
	c.Next()
}

// setBrowserHeaders sets the policies that only browsers follow.
func (a *API) setBrowserHeaders(h http.Header, r *http.Request) {
	h["Content-Security-Policy"] = wire.StrictCSP
	h["Referrer-Policy"] = noReferrer
	if !a.OnlyThisMachine {
		h["Access-Control-Allow-Origin"] = anyOrigin
		h["Access-Control-Expose-Headers"] = exposed // also without an Origin, so that caches need no Vary
	}
	if a.pinsHTTPS(r) {
		h["Strict-Transport-Security"] = httpsForAYear
	}
}

// pinsHTTPS reports whether an answer tells browsers to use only HTTPS for this host (RFC 6797). A
// development node must not pin localhost, and well-known documents are also served for other hosts. Any
// client may claim that a proxy has used HTTPS, since browsers ignore the header without it.
func (a *API) pinsHTTPS(r *http.Request) bool {
	secure := r.TLS != nil || r.Header.Get("X-Forwarded-Proto") == "https"
	return secure && a.Network != "development" && !strings.HasPrefix(r.URL.Path, "/.well-known/")
}

// recovered answers a request whose handler panicked. It passes http.ErrAbortHandler on to
// net/http.
func (a *API) recovered(c *gin.Context, id string, fault any) {
	if err, ok := fault.(error); ok && errors.Is(err, http.ErrAbortHandler) {
		panic(fault)
	}
	a.Logger.ErrorContext(c.Request.Context(), "handler panicked", "request", id, "route", c.FullPath(), "panic",
		fault, "stack", string(debug.Stack()))
	if c.Writer.Written() {
		// the answer is incomplete: close the connection, so that the client notices
		panic(http.ErrAbortHandler)
	}
	a.wire.Fail(c, wire.ServerFault(id))
}

// logRequest logs a request without its body, its query, and the values in its path.
func (a *API) logRequest(c *gin.Context, id string, took time.Duration) {
	status := c.Writer.Status()
	level := slog.LevelInfo
	if status >= http.StatusInternalServerError {
		level = slog.LevelWarn
	}
	ctx := c.Request.Context()
	if a.Requests == LogNone || a.Requests == LogErrors && level == slog.LevelInfo || !a.Logger.Enabled(ctx, level) {
		return
	}
	attributes := make([]slog.Attr, 0, 8)
	attributes = append(attributes,
		slog.String("request", id),
		slog.String("method", wire.MethodLabel(c.Request.Method)),
		slog.String("route", wire.RouteLabel(c)),
		slog.Int("status", status),
		slog.Duration("took", took),
		slog.Int("bytes", max(0, c.Writer.Size())))
	if trace := wire.TraceID(c.Request); trace != "" {
		attributes = append(attributes, slog.String("trace", trace))
	}
	if a.LogClients {
		attributes = append(attributes, slog.String("client", a.wire.ClientAddress(c).String()))
	}
	a.Logger.LogAttrs(ctx, level, "request", attributes...)
}

// noRoute answers requests for unknown paths.
func (a *API) noRoute(c *gin.Context) error {
	if wire.WantsPage(c) {
		return wire.Refuse(http.StatusNotFound, words.Text("refused.address.hint"), "%s", words.Text("refused.address"))
	}
	return wire.Refuse(http.StatusNotFound, "the routes are listed at /openapi.json and documented at /docs",
		"there is no such route")
}
