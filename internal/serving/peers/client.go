package peers

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	lru "github.com/hashicorp/golang-lru/v2"

	"mirnode/discovery"
	"mirnode/internal/base/lazyregexp"
	"mirnode/internal/base/recent"
	"mirnode/internal/base/strictjson"
)

// Bounds of a request to a peer.
const (
	timeout = 30 * time.Second
	// maxErrorBytes bounds what is read of an error's body.
	maxErrorBytes = 4 << 10
	// maxRetryAfter bounds the Retry-After of a peer.
	maxRetryAfter = 10 * time.Minute
)

// HTTP sends requests to peers. [*discovery.PeerClient] implements it, with its rules about
// addresses.
type HTTP interface {
	Do(request *http.Request, limit int64) (*http.Response, error)
}

// StatusError is an answer with a status other than 200 and 202.
type StatusError struct {
	Code       int
	Message    string        // the peer's text, short and printable; may be empty
	RetryAfter time.Duration // 0: none given
	Body       []byte        // the first 4 KiB; some errors carry data
}

// Error returns the status and the peer's text.
func (e *StatusError) Error() string {
	text := fmt.Sprintf("it answered %d %s", e.Code, http.StatusText(e.Code))
	if e.Message != "" {
		text += ": " + e.Message
	}
	return text
}

// TooLargeError is an answer with more bytes than allowed.
type TooLargeError struct{ Limit int64 }

// Error returns the bound.
func (e *TooLargeError) Error() string { return fmt.Sprintf("it sent more than %d bytes", e.Limit) }

// UnreachableError is a peer that did not answer, or whose answer was interrupted.
type UnreachableError struct {
	Domain string
	Err    error
}

// Error returns the reason as readable text, without local details.
func (e *UnreachableError) Error() string {
	if errors.Is(e.Err, ErrSlow) {
		return ErrSlow.Error()
	}
	return discovery.Explain(e.Err)
}

// Unwrap returns the cause.
func (e *UnreachableError) Unwrap() error { return e.Err }

// Reporter records requests to peers. [*Registry] implements it.
type Reporter interface {
	Report(domain string, err error, bytes int64)
	Sent(domain string, bytes int64)
}

// Client sends requests to peers and reports the results to the registry. It is safe for concurrent
// use.
type Client struct {
	Clocks *Clocks // compares the clock of each answer; may be nil. Set it before the first request

	http     HTTP
	report   Reporter
	agent    string
	software recent.Cache[string, string]        // by domain
	received recent.Cache[string, *atomic.Int64] // by domain; see pace
}

// NewClient returns a Client. domain is this node's own, for User-Agent.
func NewClient(h HTTP, report Reporter, domain string) *Client {
	const remembered = 4096
	software, _ := lru.New[string, string](remembered) // it fails only for a size below 1
	received, _ := lru.New[string, *atomic.Int64](remembered)
	return &Client{http: h, report: report, agent: agentPrefix + domain + ")", software: software, received: received}
}

const agentPrefix = "mirnode ("

// IsNodeAgent reports whether a User-Agent is that of a node's Client. Anybody can send it.
func IsNodeAgent(agent string) bool { return strings.HasPrefix(agent, agentPrefix) }

// SoftwareHeader is where a node's answer may name its software. Proxies replace the header Server.
const SoftwareHeader = "Mir-Software"

var softwareForm = lazyregexp.New(`^[ -~]{1,80}$`)

// Software returns what a peer last said that it runs, or "".
func (c *Client) Software(domain string) string {
	name, _ := c.software.Peek(domain)
	return name
}

// Get fetches a path and returns the answer's body. Errors: *StatusError for a status other than
// 200 and 202, *TooLargeError past limit bytes (packed or not), *UnreachableError also at ctx's
// deadline and for a peer slower than LeastRate (ErrSlow), and context.Canceled. If an answer is
// interrupted, the part that has arrived is returned with the error.
func (c *Client) Get(ctx context.Context, p Peer, path string, limit int64) ([]byte, error) {
	return c.do(ctx, p, http.MethodGet, path, "", nil, limit)
}

// Post is Get with a body.
func (c *Client) Post(ctx context.Context, p Peer, path, contentType string, body []byte, limit int64) ([]byte, error) {
	return c.do(ctx, p, http.MethodPost, path, contentType, body, limit)
}

func (c *Client) do(
	ctx context.Context, p Peer, method, path, contentType string, body []byte, limit int64,
) ([]byte, error) {
	if !strings.HasPrefix(path, "/") {
		return nil, fmt.Errorf("peers: the path %q does not start with a slash", path)
	}
	bounded, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	request, err := http.NewRequestWithContext(bounded, method, p.URL+path, bytes.NewReader(body))
	if err != nil {
		return nil, fmt.Errorf("peers: %w", err)
	}
	request.Header.Set("User-Agent", c.agent)
	if contentType != "" {
		request.Header.Set("Content-Type", contentType)
	}
	if limit >= compressedFrom {
		request.Header.Set("Accept-Encoding", "zstd")
	}
	c.report.Sent(p.Domain, int64(len(body)))
	answered := c.Clocks.Ask(p)
	answer, err := c.http.Do(request, limit)
	if err != nil {
		err = c.fault(ctx, p, err, limit)
		c.exchangeDone(p.Domain, err, 0)
		return nil, err
	}
	defer func() { _ = answer.Body.Close() }() // as much as needed was read
	answered(answer.Header)
	if name := answer.Header.Get(SoftwareHeader); softwareForm.MatchString(name) {
		c.software.Add(p.Domain, name)
	}
	packed := limit >= compressedFrom && answer.Header.Get("Content-Encoding") == "zstd"
	if refusal := c.refusalOf(p, answer, packed, cancel); refusal != nil {
		// A peer cannot cosign entries that it has not fetched yet, and the fault for that may well be this node's.
		if path != "/witness/add-checkpoint" || refusal.Code != http.StatusServiceUnavailable {
			c.exchangeDone(p.Domain, refusal, int64(len(refusal.Body)))
		}
		return nil, refusal
	}
	data, err := readPaced(answer.Body, c.receivedFrom(p.Domain), cancel)
	received := int64(len(data))
	if err != nil {
		err = c.fault(ctx, p, err, limit)
	}
	if packed {
		var malformed error
		data, malformed = decompress(data, limit)
		err = cmp.Or(err, malformed)
	}
	c.exchangeDone(p.Domain, err, received)
	return data, err
}

// exchangeDone reports a request. Any answer counts as contact, except errors that say the peer
// cannot answer, and redirects.
func (c *Client) exchangeDone(domain string, err error, bytes int64) {
	var status *StatusError
	if errors.As(err, &status) && status.Code >= 400 && status.Code < 500 && status.Code != http.StatusTooManyRequests {
		err = nil
	}
	if errors.Is(err, context.Canceled) {
		return // cancelled here: it says nothing about the peer
	}
	c.report.Report(domain, err, bytes)
}

// fault converts an error of the transport to one of this package.
func (c *Client) fault(ctx context.Context, p Peer, err error, limit int64) error {
	switch {
	case errors.Is(ctx.Err(), context.DeadlineExceeded):
		return &UnreachableError{p.Domain, ctx.Err()} // the peer had all of the caller's time
	case ctx.Err() != nil:
		return context.Cause(ctx)
	case discovery.IsTooLarge(err):
		return &TooLargeError{limit}
	}
	return &UnreachableError{p.Domain, err}
}

// refusalOf returns the error of an answer that cannot be used: it has an error status or is
// compressed otherwise than was asked for. nil means none.
func (c *Client) refusalOf(p Peer, answer *http.Response, packed bool, cancel context.CancelFunc) *StatusError {
	e := &StatusError{Code: answer.StatusCode}
	if e.Code == http.StatusOK || e.Code == http.StatusAccepted {
		encoding := answer.Header.Get("Content-Encoding")
		if packed || encoding == "" || strings.EqualFold(encoding, "identity") {
			return nil
		}
		e.Message = "the answer is compressed, which was not asked for"
		return e
	}
	e.Body, _ = readPaced(io.LimitReader(answer.Body, maxErrorBytes), c.receivedFrom(p.Domain), cancel) // a part will do
	if root, err := strictjson.Parse(e.Body, strictjson.Limits{Depth: 4, Values: 64}); err == nil &&
		root.Kind() == strictjson.Object {
		if v, ok := root.Lookup("error"); ok && v.Kind() == strictjson.String && !v.Bad() {
			e.Message = clip(v.Text())
		}
	}
	if seconds, err := strconv.Atoi(answer.Header.Get("Retry-After")); err == nil && seconds > 0 {
		e.RetryAfter = min(time.Duration(seconds)*time.Second, maxRetryAfter)
	}
	return e
}
