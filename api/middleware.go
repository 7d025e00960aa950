package api

import (
	"encoding/binary"
	"encoding/hex"
	"errors"
	"log/slog"
	"math/rand/v2"
	"net/http"
	"runtime/debug"
	"strings"
	"time"

	"github.com/gin-gonic/gin"
)

// The headers of every answer. The slices are shared and must not be changed.
var (
	strictCSP    = []string{"default-src 'none'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'"}
	noSniff      = []string{"nosniff"}
	noReferrer   = []string{"no-referrer"}
	anyOrigin    = []string{"*"}
	exposed      = []string{"Age, ETag, Link, Location, RateLimit, RateLimit-Policy, Retry-After, X-Request-Id"}
	allowHeaders = []string{"Accept, Content-Type, Idempotency-Key, If-None-Match, Last-Event-ID, X-Api-Key"}
	maxAge       = []string{"86400"}

	acceptEncoding = []string{"Accept-Encoding"}
)

// middleware surrounds every request with an ID, the common headers, recovery from panics, the log
// and the metrics. It first has a client wait that sends too many.
func (a *API) middleware(c *gin.Context) {
	var refused error
	if a.pacer != nil {
		var end func(read, written int)
		end, refused = a.pacer.begin(c.Request.Context(), a.clientKey(c))
		if c.FullPath() == "/feed" { // it stays open, and mostly waits
			end(0, 0)
		} else {
			defer func() { end(int(min(c.Request.ContentLength, maxBatchBytes)), c.Writer.Size()) }()
		}
	}
	start := time.Now()
	id := newRequestID()
	h := c.Writer.Header()
	h["X-Request-Id"] = []string{id}
	h["Content-Security-Policy"] = strictCSP
	h["X-Content-Type-Options"] = noSniff
	h["Referrer-Policy"] = noReferrer
	h["Access-Control-Allow-Origin"] = anyOrigin
	h["Cache-Control"] = noStore // for answers without caching of their own
	if c.Request.ProtoMajor == 1 && len(c.Request.TransferEncoding) > 0 {
		// The request may have had a Content-Length too, which net/http removes. Then what follows
		// on the connection cannot be trusted (RFC 9112 section 6.1).
		h["Connection"] = []string{"close"}
	}
	h["Access-Control-Expose-Headers"] = exposed // also without an Origin, so that caches need no Vary
	a.metrics.inFlight.Inc()
	defer func() {
		took := time.Since(start)
		a.metrics.answered(c, took)
		a.logRequest(c, id, took)
		a.logAccess(c)
	}()
	defer func() {
		if fault := recover(); fault != nil {
			a.recovered(c, id, fault)
		}
	}()
	if a.noteKey(c); refused != nil {
		a.fail(c, refused)
	}
	c.Next()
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
	a.fail(c, serverFault(id))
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
	attributes := make([]slog.Attr, 0, 7)
	attributes = append(attributes,
		slog.String("request", id),
		slog.String("method", methodLabel(c.Request.Method)),
		slog.String("route", routeLabel(c)),
		slog.Int("status", status),
		slog.Duration("took", took),
		slog.Int("bytes", max(0, c.Writer.Size())))
	if a.LogClients {
		attributes = append(attributes, slog.String("client", a.client(c).String()))
	}
	a.Logger.LogAttrs(ctx, level, "request", attributes...)
}

// requestID returns the ID that middleware gave the request.
func requestID(c *gin.Context) string { return c.Writer.Header().Get("X-Request-Id") }

// newRequestID returns 16 hex digits. They identify a request in the log and are no secret.
func newRequestID() string {
	var b [8]byte
	binary.BigEndian.PutUint64(b[:], rand.Uint64()) //nolint:gosec // the ID need not be unpredictable
	return hex.EncodeToString(b[:])
}

// routeLabel returns the pattern of the route, or "none".
func routeLabel(c *gin.Context) string {
	if path := c.FullPath(); path != "" {
		return path
	}
	return "none"
}

// methodLabel returns the method, or "other" for unknown ones, which clients could invent.
func methodLabel(method string) string {
	switch method {
	case http.MethodGet, http.MethodHead, http.MethodPost, http.MethodOptions, http.MethodPut, http.MethodPatch,
		http.MethodDelete:
		return method
	}
	return "other"
}

// noRoute answers requests for unknown paths.
func (a *API) noRoute(*gin.Context) error {
	return refuse(http.StatusNotFound, "the routes are at /openapi.json, and to read at /docs",
		"there is no such route")
}

// noMethod answers methods that a route does not have. gin has set the header Allow. OPTIONS is
// answered for every route, for browsers' preflight requests.
func (a *API) noMethod(c *gin.Context) error {
	h := c.Writer.Header()
	h.Set("Allow", h.Get("Allow")+", OPTIONS")
	if c.Request.Method != http.MethodOptions {
		return refuse(http.StatusMethodNotAllowed, "use one of "+h.Get("Allow"), "this route does not answer %s",
			methodLabel(c.Request.Method))
	}
	h["Access-Control-Allow-Methods"] = []string{strings.TrimSuffix(h.Get("Allow"), ", OPTIONS")}
	h["Access-Control-Allow-Headers"] = allowHeaders
	h["Access-Control-Max-Age"] = maxAge
	c.Writer.WriteHeader(http.StatusNoContent)
	c.Writer.WriteHeaderNow()
	return nil
}
