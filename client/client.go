// Package client speaks to a node over its HTTP API (docs/reference/api.md): it sends a shop's events and
// reads its customers' histories, submits claims and looks them up, writes and reads assertions, and reads a
// node's logs.
//
//	node, err := client.New("https://node.example", client.Options{})
//	if err != nil { … }
//	kept, err := node.SubmitClaim(ctx, claim)
//	if refusal, ok := errors.AsType[*client.Error](err); ok {
//		fmt.Println(refusal.Code, refusal.Message, refusal.Hint) // the node refused the claim
//	}
//
// There is a method for each route that applications use; [Client.Do] sends any other request. A
// [Client] speaks to a node's public address, an [Operator] to its operator's listener. The types
// of the answers are the ones that the server writes, or are compared with its answers by a test.
//
// A method fails with [ErrAnswer] if the answer lacks its main member, or is about another hash or ID
// than the request. A proxy's page or a cache's answer to another question therefore never counts as
// a success. [Client.Do] and [Log] make no such checks.
//
// An answer is a node's statement and no proof. To believe a node no more than necessary, verify
// what it returns:
//
//	a claim               StoredClaim.Claim, with package verifier and the keys of the claim's domain
//	a receipt             Submitted.Receipt, with translog.ParseReceipt and the key of the node
//	an assertion          ProvenAssertion.Raw, with package assertions/proof and the key of its home
//	a log                 [Client.Log], which translog.Audit reads
//
// The examples show each of them.
//
// # Retries and deadlines
//
// By default, a request is repeated for up to a minute while the node is busy (429 or 503) or cannot be
// reached, as during a restart. If the request may have arrived and only its answer is missing, it is repeated
// only if that is harmless. That holds for reads, events, signed records, invitations, [Client.Unlink] and
// erasures, but not for a request that creates a secret or deletes something else. The result then describes
// the last attempt, so a new event can be reported as a duplicate.
//
// A refusal is returned at once if the node asks for a longer pause than is left. So is an event's refusal with
// the code KEY_NOT_FOUND, which lasts until the domain's TXT record is back. [Client.History] and
// [Client.Health] are repeated only if you set [Options.Patience], and [NoRetries] turns all repetition off.
//
// The context bounds a whole call, including its pauses. After an error that is not an *[Error], or that has a
// status of 500 or above, the node may have carried out the request.
package client

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"

	"mirnode/internal/base/lazyregexp"
	"mirnode/internal/base/progress"
	"mirnode/internal/base/retry"
	"mirnode/internal/base/transport"
	"mirnode/internal/format/reply"
)

const (
	// DefaultTimeout bounds a request where Options names no HTTP client. A submission may wait for
	// the look-up of a key, and a batch for many.
	DefaultTimeout = 2 * time.Minute
	// MaxAnswerBytes bounds an answer where a Request sets no other limit.
	MaxAnswerBytes = 16 << 20

	maxRedirects = 10

	jsonType     = "application/json"
	apiKeyHeader = "X-Api-Key" //nolint:gosec // the header's name
)

// ErrAnswer is wrapped by the errors about answers that are too large, are not in the form that the
// API documents, or belong to another request.
var ErrAnswer = reply.ErrAnswer

// Options are the settings of a client. The zero value is ready for use.
type Options struct {
	// HTTP sends the requests. Its transport decides on proxies, resolvers and trusted authorities.
	// nil: a client with DefaultTimeout. Without a transport, it uses a shared copy of
	// http.DefaultTransport, which replaces a dead connection within half a minute.
	HTTP *http.Client
	// APIKey is an issuer's, for what an issuer does. Redirects of requests with a key are not
	// followed, so that no other host gets it.
	APIKey string
	// Token is that of a person's log-in, for a program that the person allowed. It is kept like the
	// APIKey.
	Token string
	// UserAgent is shown to the node; "" is "mirnode-client".
	UserAgent string
	// Patience is how long a request is repeated after its first failure. It never cuts an attempt short. 0 means
	// [DefaultPatience], except for histories and health checks. [NoRetries] sends each request once.
	Patience time.Duration
}

// Client speaks to one node. It is safe for concurrent use.
type Client struct {
	base    string // without a slash at its end
	http    *http.Client
	options Options
	policy  *retry.Policy // a pointer keeps clients comparable

	run, runSource string // see InRun; "" for none
}

// New returns a client of the node at this URL, which may have a path. It sends nothing.
func New(node string, o Options) (*Client, error) {
	base, err := url.Parse(node)
	if err != nil || base.Scheme != "http" && base.Scheme != "https" || base.Host == "" || base.User != nil ||
		base.RawQuery != "" || base.Fragment != "" {
		return nil, notNodeURL(node)
	}
	sender := http.Client{Timeout: DefaultTimeout}
	if o.HTTP != nil {
		sender = *o.HTTP
	}
	sender.CheckRedirect = keepKeyAndMethod(sender.CheckRedirect)
	o.UserAgent = cmp.Or(o.UserAgent, "mirnode-client")
	policy := policyFor(o.Patience, sender.Timeout)
	if carrier, ok := sender.Transport.(*retry.Transport); ok {
		sender.Transport, policy = carrier.RoundTripper, carrier.Policy
	}
	if sender.Transport == nil {
		sender.Transport = transport.Shared{}
	}
	return &Client{base: strings.TrimSuffix(base.String(), "/"), http: &sender, options: o, policy: &policy}, nil
}

// hostAndPort matches an address without the scheme of a URL.
var hostAndPort = lazyregexp.New(`^([A-Za-z0-9.-]+|\[[0-9a-fA-F:.]+\]):[0-9]+/?$`)

// notNodeURL returns the error for what is not the URL of a node. It shows no password.
func notNodeURL(text string) error {
	switch {
	case hostAndPort.MatchString(text):
		return fmt.Errorf("%q is not the URL of a node: write http://%s, or https://", text, text)
	case strings.Contains(text, "@"):
		return errors.New("a node's URL must not contain a user name or a password: write https://node.example")
	}
	return fmt.Errorf("%q is not the URL of a node: write https://node.example", text)
}

// keepKeyAndMethod follows no redirect of a request with an API key, and none that would turn a write
// into a read, as 301, 302 and 303 do. next decides on all others.
func keepKeyAndMethod(next func(*http.Request, []*http.Request) error) func(*http.Request, []*http.Request) error {
	return func(r *http.Request, via []*http.Request) error {
		switch {
		case via[0].Header.Get(apiKeyHeader) != "" || via[0].Header.Get("Authorization") != "":
			return http.ErrUseLastResponse
		case r.Method != via[0].Method:
			return http.ErrUseLastResponse
		case next != nil:
			return next(r, via)
		case len(via) > maxRedirects:
			return http.ErrUseLastResponse
		}
		return nil
	}
}

// WithAPIKey returns a client that differs in its API key alone; "" is none.
func (c *Client) WithAPIKey(key string) *Client {
	with := *c
	with.options.APIKey = key
	return &with
}

// Request is a request for [Client.Do].
type Request struct {
	Method      string // "": GET
	Path        string // from its first slash on, with escapes where they are needed
	Query       url.Values
	ContentType string // of Body; "": application/json
	Body        []byte
	MaxBytes    int64 // of the answer; 0: MaxAnswerBytes

	inMinutes bool // see PrecisionHeader
	tellsWait bool // see WaitHeader
	listens   bool // for reports of the node's progress
}

// sent returns the request in the form with which its answer is compared.
func (r *Request) sent() reply.Request {
	target := r.Path
	if len(r.Query) > 0 {
		target += "?" + r.Query.Encode()
	}
	return reply.Request{Method: r.Method, Target: target, Body: r.Body}
}

// Answer is a node's whole answer, whatever its status.
type Answer struct {
	Status int
	Header http.Header
	Body   []byte
}

// Do sends a request and reads the whole answer: for routes without a method of their own, and
// where the answer is wanted byte for byte. An error means that there is no answer, or wraps
// ErrAnswer; what the node refuses is in [Answer.Err].
func (c *Client) Do(ctx context.Context, r Request) (*Answer, error) {
	var (
		answer *Answer
		err    error
	)
	interrupted := c.policy.Request(ctx, func() retry.Outcome {
		answer, err = c.once(ctx, &r)
		return outcomeOf(&r, answer, err)
	})
	return answer, whyEnded(interrupted, err)
}

// whyEnded returns the error of a call from those of its context and its last attempt. Both may be nil. After a
// deadline, it also says why the time has run out.
func whyEnded(interrupted, last error) error {
	switch {
	case last == nil || !errors.Is(interrupted, context.DeadlineExceeded):
		return cmp.Or(interrupted, last)
	case errors.Is(last, interrupted):
		return last
	}
	return fmt.Errorf("%w: %w", interrupted, last)
}

// outcomeOf describes the answer to a request, or the error in its place.
func outcomeOf(r *Request, answer *Answer, err error) retry.Outcome {
	outcome := retry.Outcome{Method: r.Method, Path: r.Path, Err: err}
	if err != nil {
		return outcome
	}
	outcome.Status = answer.Status
	if refusal, ok := errors.AsType[*Error](answer.Err()); ok {
		outcome.After = pauseAfter(r, refusal.Code, refusal.RetryAfter)
		outcome.Reason = refusal.Message
	}
	return outcome
}

// open sends a request, and returns the answer with its body unread.
func (c *Client) open(ctx context.Context, sender *http.Client, r *Request) (*http.Response, error) {
	request, err := http.NewRequestWithContext(ctx, r.Method, c.base+r.sent().Target, bytes.NewReader(r.Body))
	if err != nil {
		return nil, err
	}
	request.Header.Set("User-Agent", c.options.UserAgent)
	if r.Method == http.MethodGet { // a cache in front of the node must not hide what the caller has just written
		request.Header.Set("Cache-Control", "no-cache")
	}
	if r.ContentType != "" || r.Body != nil {
		request.Header.Set("Content-Type", cmp.Or(r.ContentType, jsonType))
	}
	if c.run != "" && r.Method == http.MethodPost {
		request.Header.Set(RunHeader, c.run)
		if c.runSource != "" {
			request.Header.Set(RunSourceHeader, url.PathEscape(c.runSource))
		}
	}
	if r.listens {
		request.Header.Set(progress.AskHeader, progress.AskValue)
	}
	if r.inMinutes {
		request.Header.Set(PrecisionHeader, "minute")
	}
	if deadline, ok := ctx.Deadline(); ok && r.tellsWait {
		request.Header.Set(WaitHeader, waitUntil(deadline))
	}
	if c.options.APIKey != "" { // a key from a file ends with a line feed, which no header can have
		request.Header.Set(apiKeyHeader, strings.TrimSpace(c.options.APIKey))
	}
	if c.options.Token != "" {
		request.Header.Set("Authorization", "Bearer "+strings.TrimSpace(c.options.Token))
	}
	return sender.Do(request)
}

func (c *Client) once(ctx context.Context, r *Request) (*Answer, error) {
	response, err := c.open(ctx, c.http, r)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close() //nolint:errcheck // it is only read
	limit := cmp.Or(r.MaxBytes, MaxAnswerBytes)
	body, err := io.ReadAll(io.LimitReader(response.Body, limit+1))
	if err != nil {
		return nil, fmt.Errorf("reading the answer to %s: %w", r.Path, err)
	}
	if int64(len(body)) > limit {
		return nil, fmt.Errorf("%w: %s is larger than %d bytes", ErrAnswer, r.Path, limit)
	}
	return &Answer{Status: response.StatusCode, Header: response.Header, Body: body}, nil
}

// Busy reports whether a status asks to send the same request again later.
func Busy(status int) bool { return retry.Outcome{Status: status}.Busy() }

// RetryAfter is how long the node asks to wait before the next try; 0 if it does not say.
func (a *Answer) RetryAfter() time.Duration {
	seconds, err := strconv.ParseUint(a.Header.Get("Retry-After"), 10, 31)
	if err != nil {
		return 0
	}
	return time.Duration(seconds) * time.Second
}

// decode reads the answer to a request, which must be a success and belong to that request.
func (a *Answer) decode(r *Request, into any) error {
	if err := a.Err(); err != nil {
		return err
	}
	if err := reply.Decode(r.sent(), a.Body, into); err != nil {
		return fmt.Errorf("%w: %w", ErrAnswer, err)
	}
	return nil
}

// get asks for a path and decodes the answer.
func get[T any](ctx context.Context, c *Client, path string, query url.Values) (*T, error) {
	return send[T](ctx, c, Request{Path: path, Query: query})
}

// post sends a value as JSON, or no body for nil, and decodes the answer.
func post[T any](ctx context.Context, c *Client, path string, value any) (*T, error) {
	return sendJSON[T](ctx, c, http.MethodPost, path, value)
}

func sendJSON[T any](ctx context.Context, c *Client, method, path string, value any) (*T, error) {
	r := Request{Method: method, Path: path, ContentType: jsonType}
	if value != nil {
		var err error
		if r.Body, err = json.Marshal(value); err != nil {
			return nil, err
		}
	}
	return send[T](ctx, c, r)
}

func send[T any](ctx context.Context, c *Client, r Request) (*T, error) {
	answer, err := c.Do(ctx, r)
	if err != nil {
		return nil, err
	}
	value := new(T)
	if err := answer.decode(&r, value); err != nil {
		return nil, err
	}
	return value, nil
}

// read returns the body of the answer of success to a request.
func (c *Client) read(ctx context.Context, r Request) ([]byte, error) {
	answer, err := c.Do(ctx, r)
	if err != nil {
		return nil, err
	}
	if err := answer.Err(); err != nil {
		return nil, err
	}
	if err := reply.MediaType(r.sent(), answer.Header.Get("Content-Type")); err != nil {
		return nil, fmt.Errorf("%w: %w", ErrAnswer, err)
	}
	return answer.Body, nil
}

// path joins the segments of a path. IDs are escaped.
func path(segments ...string) string {
	var b strings.Builder
	for _, segment := range segments {
		b.WriteByte('/')
		b.WriteString(url.PathEscape(segment))
	}
	return b.String()
}

// query collects the parameters that have a value.
func query(pairs ...string) url.Values {
	values := url.Values{}
	for ; len(pairs) > 1; pairs = pairs[2:] {
		if pairs[1] != "" {
			values.Set(pairs[0], pairs[1])
		}
	}
	return values
}

// number is a parameter's value; "" for 0, which leaves the parameter out.
func number[T int | uint64](n T) string {
	if n == 0 {
		return ""
	}
	return strconv.FormatUint(uint64(n), 10)
}

// moment is a parameter's value; "" for the zero time.
func moment(t time.Time) string {
	if t.IsZero() {
		return ""
	}
	return t.UTC().Format(time.RFC3339Nano)
}

// truth is a parameter's value; "" for false.
func truth(b bool) string {
	if b {
		return "true"
	}
	return ""
}
