package wire

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"mime"
	"net/http"
	"strings"
	"time"

	"github.com/gin-gonic/gin"

	"mirnode/internal/base/strictjson"
	"mirnode/protocol"
	"mirnode/translog"
)

const (
	// BodySlack is how much white space around a claim is allowed, in bytes.
	BodySlack = 1 << 10
	// MaxClaimBody bounds the body of a request with one claim, in bytes.
	MaxClaimBody = protocol.MaxClaimBytes + BodySlack
	// MaxBatch is the number of claims in one batch.
	MaxBatch = 1000
	// MaxBatchBytes bounds the body of a batch.
	MaxBatchBytes = MaxBatch * (protocol.MaxClaimBytes + 2)
)

// ReadBody reads a body within the limit of its route.
func (srv *Server) ReadBody(c *gin.Context) ([]byte, error) {
	body, err := openBody(c, srv.RouteOf(c).Body, srv.Limit.Work.BodyTime)
	if err != nil {
		return nil, err
	}
	size := c.Request.ContentLength
	if size < 0 {
		size = 1024
	}
	buffer := make([]byte, 0, size+1) // the length is within the limit here
	for {
		n, err := body.Read(buffer[len(buffer):cap(buffer)])
		buffer = buffer[:len(buffer)+n]
		if err == io.EOF {
			if srv.RouteOf(c).Pays.Changes() {
				c.Set(contentBytesKey{}, compactSize(buffer))
			}
			return buffer, BodyFinished(c)
		}
		if err != nil {
			return nil, BodyError(err)
		}
		if len(buffer) == cap(buffer) {
			buffer = append(buffer, 0)[:len(buffer)]
		}
	}
}

type contentBytesKey struct{}

// ContentBytes returns the size of the body that [Server.ReadBody] has read for a change, without
// the white space between JSON values. It is 0 until then. Unlike Content-Length, it also covers a
// body in chunks.
func ContentBytes(c *gin.Context) int { return c.GetInt(contentBytesKey{}) }

func compactSize(body []byte) int {
	var compact bytes.Buffer
	if json.Compact(&compact, body) != nil {
		return len(body)
	}
	return compact.Len()
}

// openBody checks the headers before it reads a body, and bounds the body's size and the time that
// it may take.
func openBody(c *gin.Context, limit int64, within time.Duration) (io.Reader, error) {
	if err := checkMediaType(c.Request.Header); err != nil {
		return nil, err
	}
	if c.Request.ContentLength > limit {
		c.Writer.Header()["Connection"] = []string{"close"} // the rest of the body is not read
		return nil, TooLarge(limit)
	}
	if err := setReadDeadline(c, time.Now().Add(within)); err != nil {
		return nil, err
	}
	return http.MaxBytesReader(c.Writer, c.Request.Body, limit), nil
}

const (
	// steadyChunk and steadyTime are the slowest rate at which a batch may arrive: it holds one of
	// few slots meanwhile.
	steadyChunk = 64 << 10
	steadyTime  = 5 * time.Second
)

// OpenBatch returns a body that the handler reads while it arrives, within the limit of its route.
// The handler passes errors of the reader to [BodyError], and calls [BodyFinished] at the end.
func (srv *Server) OpenBatch(c *gin.Context) (io.Reader, error) {
	within := srv.Limit.Work.BatchBodyTime
	body, err := openBody(c, srv.RouteOf(c).Body, within)
	if err != nil {
		return nil, err
	}
	return &steadyReader{in: body, c: c, until: time.Now().Add(within)}, nil
}

// steadyReader reads a body that has to keep arriving: each chunk within steadyTime, and all of it
// by until.
type steadyReader struct {
	in    io.Reader
	c     *gin.Context
	until time.Time
	left  int // bytes of the present chunk that are missing
}

func (s *steadyReader) Read(p []byte) (int, error) {
	if s.left <= 0 {
		deadline := time.Now().Add(steadyTime)
		if deadline.After(s.until) {
			deadline = s.until
		}
		if err := setReadDeadline(s.c, deadline); err != nil {
			return 0, err
		}
		s.left = steadyChunk
	}
	n, err := s.in.Read(p)
	s.left -= n
	return n, err
}

// BodyFinished removes the deadline of the body. net/http would take it for a client that went
// away, and cancel the request.
func BodyFinished(c *gin.Context) error { return setReadDeadline(c, time.Time{}) }

func setReadDeadline(c *gin.Context, t time.Time) error {
	return ignoreUnsupported(http.NewResponseController(c.Writer).SetReadDeadline(t))
}

// SetWriteDeadline replaces the server's deadline for a request and its answer.
func SetWriteDeadline(c *gin.Context, t time.Time) error {
	return ignoreUnsupported(http.NewResponseController(c.Writer).SetWriteDeadline(t))
}

// ignoreUnsupported drops the error of a connection without deadlines, such as that of a test.
func ignoreUnsupported(err error) error {
	if errors.Is(err, http.ErrNotSupported) {
		return nil
	}
	return err
}

// checkMediaType accepts what may be JSON: no label, a JSON type, text, and the label that curl
// sets by default.
func checkMediaType(h http.Header) error {
	if coding := h.Get("Content-Encoding"); coding != "" && !strings.EqualFold(coding, "identity") {
		return Refuse(http.StatusUnsupportedMediaType, "send the body uncompressed",
			"the body is compressed (%.40q)", coding)
	}
	label := h.Get("Content-Type")
	switch label {
	case "", "application/json", "application/x-ndjson":
		return nil
	}
	kind, parameters, err := mime.ParseMediaType(label)
	if charset := parameters["charset"]; charset != "" && !strings.EqualFold(charset, "utf-8") && !strings.EqualFold(charset, "utf8") {
		return Refuse(http.StatusUnsupportedMediaType, "send JSON in UTF-8", "the body is labelled as %.40q text",
			charset)
	}
	switch {
	case err == nil && (strings.HasSuffix(kind, "json") || strings.HasPrefix(kind, "text/")):
	case err == nil && (kind == "application/x-www-form-urlencoded" || kind == "application/octet-stream" ||
		kind == "application/jsonl"):
	default:
		return Refuse(http.StatusUnsupportedMediaType, "send JSON with Content-Type: application/json",
			"the body is labelled %.60q", label)
	}
	return nil
}

// BodyError returns the answer to an error from reading a body.
func BodyError(err error) error {
	var large *http.MaxBytesError
	switch {
	case errors.As(err, &large):
		return TooLarge(large.Limit)
	case errors.Is(err, io.ErrUnexpectedEOF):
		return BadRequest("send the whole body", "the body ended early")
	}
	var timeout interface{ Timeout() bool }
	if errors.As(err, &timeout) && timeout.Timeout() {
		return Refuse(http.StatusRequestTimeout, "send the whole body at once", "the body did not arrive in time")
	}
	return BadRequest("send the request again", "the body could not be read")
}

// TooLarge returns the error for a body of more than limit bytes.
func TooLarge(limit int64) error {
	switch limit {
	case MaxBatchBytes:
		return Refuse(http.StatusRequestEntityTooLarge, "send fewer claims at a time",
			"the batch is larger than %d bytes", limit)
	case MaxClaimBody:
		return &Problem{Status: http.StatusRequestEntityTooLarge, Code: protocol.InvalidSchema,
			Message: fmt.Sprintf("the claim is larger than %d bytes", protocol.MaxClaimBytes),
			Hint:    "put less into metadata"}
	case translog.MaxReceiptBytes:
		return &Problem{Status: http.StatusRequestEntityTooLarge, Code: protocol.InvalidSchema,
			Hint: "put less into metadata",
			Message: fmt.Sprintf("the body exceeds the limits for both a claim (%d bytes) and a receipt (%d bytes)",
				protocol.MaxClaimBytes, limit)}
	}
	return Refuse(http.StatusRequestEntityTooLarge, "send less data at a time",
		"the body is larger than %d bytes", limit)
}

// MaxAccountBody bounds a body about accounts, in bytes. A new passkey takes the most.
const MaxAccountBody = 64 << 10

// AccountLimits bound the JSON of a request about an account.
var AccountLimits = strictjson.Limits{Depth: 8, Values: 200}

// ReadMembers reads a request's members.
func (srv *Server) ReadMembers(c *gin.Context, hint string, s Shape) error {
	document, err := srv.ReadBody(c)
	if err != nil {
		return err
	}
	return ReadShape(document, AccountLimits, hint, s)
}

// MaxIssuerBody bounds a request about an issuer, in bytes: a public key as PEM or JWK, and a
// signature.
const MaxIssuerBody = 16 << 10

// IssuerLimits bound the values of such a request. A JWK has nine members at most.
var IssuerLimits = strictjson.Limits{Depth: 3, Values: 48}

// DecodeBody reads and decodes the body of a request about an issuer.
func DecodeBody[T any](srv *Server, c *gin.Context, decode func(document []byte) (T, error)) (value T, err error) {
	document, err := srv.ReadBody(c)
	if err != nil {
		return value, err
	}
	return decode(document)
}

// NoBody accepts an empty body or an empty object.
func (srv *Server) NoBody(c *gin.Context) error {
	document, err := srv.ReadBody(c)
	if err != nil || len(document) == 0 {
		return err
	}
	return ReadShape(document, IssuerLimits, "send an empty body", nil)
}
