package cli

import (
	"bytes"
	"cmp"
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/internal/base/amount"
	"mirnode/internal/base/retry"
	"mirnode/internal/base/rootcerts"
	pinging "mirnode/internal/base/transport"
	"mirnode/internal/format/reply"
	"mirnode/internal/reading/nearby"
	"mirnode/protocol"
)

// maxAnswerBytes bounds a node's answer: a page of 200 claims of 16 KiB, twice.
const maxAnswerBytes = 8 << 20

// Client sends a command's requests to one node.
type Client struct {
	Base   *url.URL
	Domain string // by which Base was found; "" if the user gave a URL
	HTTP   *http.Client
	APIKey string // "" for none; only sent to Base's host
	Token  string // of a person's log-in; "" for none
	// APIKeyFile is where APIKey was read; "" if it is in the environment.
	APIKeyFile string
	Linked     bool          // Base comes from a look-up link, not from a flag
	Patience   time.Duration // how long each request may wait; --retry-for sets it
	// Run is the ID of the run that the requests belong to, and RunSource is its name. Both may be "".
	Run, RunSource string

	cmd         *cobra.Command
	contacts    *contacts
	context     *Context      // nil unless the command's context has chosen the node
	nodes       *nearby.Nodes // nil unless a reader has named several
	public      bool          // if the API key is refused, the request is repeated without it
	asksOwnKey  bool          // the client is a copy for the question of OwnKey, which must not cause another
	isOwnMirror bool          // the user has declared Base to be their mirror
	isReader    bool          // the command only reads, so a new and empty node would not help
	// How errors describe a node that does not answer; "" for the node at Base.
	what, shown, hint string
	identityFolder    string // of the issuer whose home the node is; "" for none
}

// NewHTTPClient returns a client for an address that the user has named, which need not be public. It
// uses the command's resolvers and certificate authorities. The error is about those settings.
func NewHTTPClient(cmd *cobra.Command) (*http.Client, error) {
	c, _, err := newUnaddressed(cmd)
	if err != nil {
		return nil, err
	}
	return c.HTTP, nil
}

// newUnaddressed returns a client without a Base, and its transport.
func newUnaddressed(cmd *cobra.Command) (*Client, *http.Transport, error) {
	authorities, err := extraAuthorities(cmd)
	if err != nil {
		return nil, nil, err
	}
	transport := pinging.WithPings(http.DefaultTransport.(*http.Transport))
	if len(authorities) > 0 {
		transport.TLSClientConfig = &tls.Config{RootCAs: rootcerts.With(authorities), MinVersion: tls.VersionTLS12}
	}
	resolvers, err := resolversOf(cmd)
	if err != nil {
		return nil, nil, err
	}
	if len(resolvers) > 0 {
		if err := resolveBy(transport, resolvers); err != nil {
			return nil, nil, err
		}
	}
	keepLocalhostLocal(transport)
	c := &Client{
		cmd: cmd, contacts: contactsOf(cmd), Patience: RetryFor(cmd),
		HTTP: &http.Client{Transport: transport, Timeout: client.DefaultTimeout},
	}
	return c, transport, nil
}

// Node returns a client of package client for the node at Base, which waits and repeats requests by
// the command's rules. Its errors are for Explain.
func (c *Client) Node() (*client.Client, error) {
	one := c.Pinned()
	one.warnOfPlainText()
	sender := *one.HTTP
	sender.Transport = &retry.Transport{RoundTripper: sender.Transport, Policy: one.Policy()}
	options := client.Options{HTTP: &sender, APIKey: c.APIKey, Token: c.Token, UserAgent: "mir"}
	node, err := client.New(c.Base.String(), options)
	if err != nil {
		return nil, err
	}
	return node.InRun(c.Run, c.RunSource), nil
}

// Answer is a node's answer, whatever its status.
type Answer struct {
	client.Answer
	read bool    // a refusal without a code is about the request, not about a record
	from *Client // nil in tests
}

// Ask sends a request. It waits and repeats it as [Client.Policy] says.
// An error means that there is no answer, which gives exit code 3, or that the API key belongs to
// another issuer (see [Client.BeforeWriting]).
func (c *Client) Ask(method, path, contentType string, body []byte) (*Answer, error) {
	if c.Several() {
		return c.askSeveral(method, path, contentType, body)
	}
	if err := c.guard(method, path); err != nil {
		return nil, err
	}
	node, err := c.Node()
	if err != nil {
		return nil, err
	}
	got, err := node.Do(c.cmd.Context(), client.Request{
		Method: method, Path: path, ContentType: contentType, Body: body, MaxBytes: maxAnswerBytes,
	})
	if err != nil {
		return nil, explainLoss(method, path, c.Unreachable(err))
	}
	answer := &Answer{*got, method == http.MethodGet || strings.HasPrefix(path, "/claims"), c}
	if refusal, ok := errors.AsType[*client.Error](got.Err()); ok {
		if err := c.ConfirmNode(refusal); err != nil {
			return nil, err
		}
	}
	if answer.Status/100 == 2 && reply.RouteOf(method, path).Effect == reply.Logs {
		c.Wrote()
	}
	keyRefused := answer.Refuses(http.StatusUnauthorized) || answer.Refuses(http.StatusForbidden)
	if keyRefused && c.public && c.APIKey != "" {
		c.APIKey = ""
		Note(c.cmd, "warning: %s refuses the API key (%s): continuing without it", c.Base.Host, answer.Reason())
		return c.Ask(method, path, contentType, body)
	}
	return answer, nil
}

// Do is Ask for code that also works with package client. It uses the command's context.
func (c *Client) Do(_ context.Context, r client.Request) (*client.Answer, error) {
	if len(r.Query) > 0 {
		r.Path += "?" + r.Query.Encode()
	}
	answer, err := c.Ask(r.Method, r.Path, r.ContentType, r.Body) //nolint:contextcheck // see above
	if err != nil {
		return nil, err
	}
	return &answer.Answer, nil
}

// Reason is the node's own error in words; "" if there is none.
func (a *Answer) Reason() string { return a.refusal().Message }

// Hint is what the node says to do about it; "" if it says nothing.
func (a *Answer) Hint() string { return a.refusal().Hint }

func (a *Answer) refusal() (e client.Error) {
	if json.Unmarshal(a.Body, &e) != nil {
		return client.Error{}
	}
	return e
}

// Refuses reports whether the node itself, and not a gateway in front of it, has answered with a status.
func (a *Answer) Refuses(status int) bool {
	refusal, ok := errors.AsType[*client.Error](a.Answer.Err())
	return ok && refusal.Status == status
}

// Err returns nil for an answer of success, and else the error that ends the command.
func (a *Answer) Err() error {
	err := a.Answer.Err()
	if foreign, ok := errors.AsType[*client.ForeignError](err); ok {
		if foreign.Status == http.StatusBadRequest && bytes.Contains(a.Body, []byte("HTTPS")) { // as web servers say
			return Misuse(WithHint(foreign.Error(), "It seems to speak HTTPS: write its URL with https://."))
		}
		return a.from.noNode(foreign)
	}
	refusal, ok := errors.AsType[*client.Error](err)
	if !ok {
		return nil
	}
	if a.from != nil {
		a.from.doubtNode(refusal)
	}
	return a.from.refused(refusal, a.read)
}

// noNode returns the error for an answer that is not the node's, which is no verdict. c may be nil.
func (c *Client) noNode(e *client.ForeignError) error {
	message := fmt.Sprintf("something other than a node answered %s", StatusText(e.Status))
	hint := "A gateway, a proxy or a filter for robots may be in the way."
	switch {
	case e.Status < http.StatusBadRequest && e.Location != "":
		hint = "It points to " + Printable(e.Location) + ": if that is the node, use that URL."
	case c != nil:
		hint += " " + c.IsNode()
	}
	return Unreachable(WithHint(message, hint))
}

// Explain turns an error of package client into the one that ends the command.
func (c *Client) Explain(err error) error {
	if foreign, ok := errors.AsType[*client.ForeignError](err); ok {
		return c.noNode(foreign)
	}
	if refusal, ok := errors.AsType[*client.Error](err); ok {
		c.doubtNode(refusal)
		return cmp.Or(c.ConfirmNode(refusal), c.refused(refusal, true))
	}
	if err == nil || errors.Is(err, context.Canceled) {
		return err
	}
	if errors.Is(err, client.ErrAnswer) {
		return Unreachable(WithHint(err.Error(), c.IsNode()))
	}
	return c.Unreachable(err)
}

// atLeast rounds a wait up to the unit in which people would say it.
func atLeast(wait time.Duration) string {
	switch {
	case wait >= time.Hour:
		return amount.Count(int(math.Ceil(wait.Hours())), "hour")
	case wait >= time.Minute:
		return amount.Count(int(math.Ceil(wait.Minutes())), "minute")
	}
	return wait.String()
}

// refused returns the error that ends a command when a node refuses a request (exit code 1, or 2
// for a wrong parameter of what is read) or cannot carry it out now (exit code 3). c may be nil.
func (c *Client) refused(e *client.Error, read bool) error {
	hint := InCommands(e.Hint)
	code := ExitRejected
	switch {
	case e.Temporary():
		code = ExitUnreachable
		if e.RetryAfter > 0 {
			hint = strings.TrimSpace(fmt.Sprintf("%s (try again in %s)", hint, atLeast(e.RetryAfter)))
		}
	case e.Status == http.StatusBadRequest && e.Code == "" && read:
		code = ExitMisuse
	}
	// Each text stays on its line.
	fault := &Fault{
		Message: Printable(e.Message), Hint: Printable(hint), Reason: Printable(e.Reason), ErasedAt: e.ErasedAt,
		Code: protocol.Code(Printable(string(e.Code))), Refusal: e,
	}
	c.judgeKey(fault)
	return &Exit{code, fault}
}

// WrongAnswer returns the error for a node's answer that breaks its API.
func WrongAnswer(format string, args ...any) error {
	return Unreachable(fmt.Errorf("the node's answer makes no sense: "+format, args...))
}

// AnswerTime is the format of times in a node's answers, which are in UTC.
const AnswerTime = "2006-01-02T15:04:05.000Z"

// JoinChannels names the channels in which a key was found.
func JoinChannels(channels []protocol.Channel) string { return strings.Join(Words(channels), " and ") }
