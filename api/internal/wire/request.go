package wire

import (
	"encoding/binary"
	"encoding/hex"
	"math/rand/v2"
	"net/http"
	"strings"

	"github.com/gin-gonic/gin"
)

// Reads reports whether a method changes nothing.
func Reads(method string) bool {
	return method == http.MethodGet || method == http.MethodHead || method == http.MethodOptions
}

var (
	allowHeaders = []string{
		"Accept, Cache-Control, Content-Type, Idempotency-Key, If-None-Match, Last-Event-ID, Mir-Precision, " +
			"Mir-Run, Mir-Run-Source, Mir-Wait, Traceparent, X-Api-Key, X-Request-Id",
	}
	maxAge = []string{"86400"}
)

// RequestID returns the ID that middleware gave the request.
func RequestID(c *gin.Context) string { return c.Writer.Header().Get("X-Request-Id") }

// NewRequestID returns 16 hex digits. They identify a request in the log and are no secret.
func NewRequestID() string {
	var b [8]byte
	binary.BigEndian.PutUint64(b[:], rand.Uint64()) //nolint:gosec // the ID need not be unpredictable
	return hex.EncodeToString(b[:])
}

// RouteLabel returns the pattern of the route, or "none".
func RouteLabel(c *gin.Context) string {
	if path := c.FullPath(); path != "" {
		return path
	}
	return "none"
}

// MethodLabel returns the method, or "other" for unknown ones, which clients could invent.
func MethodLabel(method string) string {
	switch method {
	case http.MethodGet, http.MethodHead, http.MethodPost, http.MethodOptions, http.MethodPut, http.MethodPatch,
		http.MethodDelete:
		return method
	}
	return "other"
}

// NoMethod answers methods that a route does not have. gin has set the header Allow. OPTIONS is
// answered for every route, for browsers' preflight requests.
func NoMethod(c *gin.Context) error {
	h := c.Writer.Header()
	h.Set("Allow", h.Get("Allow")+", OPTIONS")
	if c.Request.Method != http.MethodOptions {
		return Refuse(http.StatusMethodNotAllowed, "use one of "+h.Get("Allow"), "this route does not answer %s",
			MethodLabel(c.Request.Method))
	}
	h["Access-Control-Allow-Methods"] = []string{strings.TrimSuffix(h.Get("Allow"), ", OPTIONS")}
	h["Access-Control-Allow-Headers"] = allowHeaders
	h["Access-Control-Max-Age"] = maxAge
	c.Writer.WriteHeader(http.StatusNoContent)
	c.Writer.WriteHeaderNow()
	return nil
}
