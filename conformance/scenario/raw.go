package scenario

import (
	"cmp"
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"sync"
	"time"

	"mirnode/internal/base/patience"
	"mirnode/internal/base/wait"
)

// Bounds of the verb raw.
const (
	maxConnections = 512                    // of one step
	meanwhileEvery = 100 * time.Millisecond // between two requests of another client
	meanwhileTime  = 5 * time.Second        // timeout of such a request, unless the case sets one
	aliveTime      = 10 * time.Second       // for the plain request at the end
)

// alivePath is a path that any registry answers: a look-up of an unknown subject.
var alivePath = "/claims?subject=" + strings.Repeat("0", 64)

// rawArgs are the members of "raw": bytes on separate connections to a node, valid HTTP or not. The
// answer, for "expect", is the first one on the first connection; its status is 0 if the node
// closed the connection without one. "must" is for all connections. At the end the node must answer
// a plain request, or the step fails.
type rawArgs struct {
	// The number of the node. The default is the first node, or the current node of "each".
	Node int `json:"node,omitzero"`
	// The name of the client. Clients with different names connect from different addresses.
	From string `json:"from,omitzero"`
	// How many identical connections to open in parallel. The default is 1.
	Connections int `json:"connections,omitzero"`
	// What to send on each connection, in order.
	Send []wirePiece `json:"send"`
	// With "never", the answers are left unread in the socket's buffer.
	Read string `json:"read,omitzero"`
	// The time limit for the whole step, which is 10 seconds by default. Connections that do not
	// end are held open for this long.
	For *pause `json:"for,omitzero"`
	// Matchers for the result of each connection.
	Must *rawMust `json:"must,omitzero"`
	// A second client, which must keep getting answers during the step.
	Meanwhile *meanwhileCheck `json:"meanwhile,omitzero"`
}

// rawMust is what each connection must show. Members are matchers.
type rawMust struct {
	// Whether the node closed the connection in time.
	Closed json.RawMessage `json:"closed,omitzero"`
	// The number of answers.
	Answers json.RawMessage `json:"answers,omitzero"`
	// The list of the answers' statuses.
	Statuses json.RawMessage `json:"statuses,omitzero"`
	// Whether the node answered 100 (Continue).
	Continued json.RawMessage `json:"continued,omitzero"`
	// Whether the answer was not valid HTTP.
	Malformed json.RawMessage `json:"malformed,omitzero"`
	// The number of bytes that the connection accepted, including those in the system's buffers.
	Taken json.RawMessage `json:"taken,omitzero"`
	// The number of connections that got a status below 400. It is checked once for the whole step.
	Served json.RawMessage `json:"served,omitzero"`
	// Texts that must not occur in any header or body.
	Lacks texts `json:"lacks,omitzero"`
}

// meanwhileCheck is another client, which must get answers while the connections are open.
type meanwhileCheck struct {
	// The name of the client. Clients with different names connect from different addresses.
	From string `json:"from,omitzero"`
	// The path to request. The default is a look-up of an unknown subject.
	Path string `json:"path,omitzero"`
	// The time limit for each answer. The default is 5 seconds.
	Within *pause `json:"within,omitzero"`
	// A matcher for the status. The default is 200.
	Status json.RawMessage `json:"status,omitzero"`
}

// raw opens connections, sends arbitrary bytes on them, and checks the results.
func raw(ctx context.Context, p *play, args *rawArgs) error {
	node, err := p.node(args.Node)
	if err != nil {
		return err
	}
	if args.Connections < 0 || args.Connections > maxConnections {
		return fmt.Errorf("%w: connections: from 1 to %d", errSteps, maxConnections)
	}
	w, err := p.wireTo(node.URL)
	if err != nil {
		return err
	}
	w.from, w.pieces, w.silent, w.closes = p.address(args.From), args.Send, args.Read == "never", args.Must.wantsClose()
	if args.For != nil {
		w.limit = args.For.Duration
	}
	stop := p.meanwhile(ctx, node, args.Meanwhile)
	results, err := w.times(ctx, max(1, args.Connections))
	if err := errors.Join(err, stop()); err != nil {
		return err
	}
	for _, r := range results {
		p.world.secrets.learn(r.received)
	}
	p.answer = results[0].answer()
	p.exchanges.add(fmt.Sprintf("%d connection(s) to %s", len(results), w.address), results[0].sent,
		[]byte(results[0].String()))
	if err := p.alive(ctx, node, args.From); err != nil {
		return err
	}
	requestLine, _, _ := strings.Cut(string(results[0].sent), "\r\n")
	p.exchanges.setRoute(fmt.Sprintf("%.100q", requestLine))
	return args.Must.check(results)
}

// wireTo prepares a connection to a node, over TLS if its URL says so.
func (p *play) wireTo(nodeURL string) (*wire, error) {
	u, err := url.Parse(nodeURL)
	if err != nil {
		return nil, err
	}
	w, port := &wire{limit: wireTime}, "80"
	if u.Scheme == "https" {
		port = "443"
		w.tls = &tls.Config{
			RootCAs: p.world.Roots, ServerName: u.Hostname(), NextProtos: []string{"http/1.1"},
			MinVersion: tls.VersionTLS12,
		}
	}
	w.address = net.JoinHostPort(u.Hostname(), cmp.Or(u.Port(), port))
	return w, nil
}

// times runs so many connections in parallel. The order of the results is arbitrary, except that
// the first one is complete.
func (w *wire) times(ctx context.Context, n int) ([]*wireResult, error) {
	results := make([]*wireResult, n)
	faults := make([]error, n)
	var all sync.WaitGroup
	for i := range n {
		all.Go(func() { results[i], faults[i] = w.run(ctx) })
	}
	all.Wait()
	return results, errors.Join(faults...)
}

// meanwhile starts the requests of another client, one by one; stop ends them and returns the first
// failure. If the suite has one address alone there are none: to the node it is the same client,
// which may be limited.
func (p *play) meanwhile(ctx context.Context, node NodeAddress, m *meanwhileCheck) (stop func() error) {
	if m == nil || m.From != "" && !p.world.Addresses.IsValid() {
		return func() error { return nil }
	}
	path, within, want := cmp.Or(m.Path, alivePath), meanwhileTime, m.Status
	if m.Within != nil {
		within = m.Within.Duration
	}
	if want == nil {
		want = json.RawMessage("200")
	}
	ctx, cancel := context.WithCancel(ctx)
	fault, answered := make(chan error, 1), make(chan struct{})
	go func() {
		ask := func() error { return p.askOnce(ctx, m.From, node.URL+path, within, want) }
		fault <- p.askOften(ctx, ask, sync.OnceFunc(func() { close(answered) }))
	}()
	return func() error {
		<-answered // otherwise a quick step would pass although nobody else was served
		cancel()
		return <-fault
	}
}

// askOften repeats a request until the context ends or an answer is not as expected. It calls answered
// once it has judged the first answer, or when it returns.
func (p *play) askOften(ctx context.Context, ask func() error, answered func()) error {
	defer answered()
	for ctx.Err() == nil {
		offset := p.exchanges.offset()
		// a request that was interrupted by the end is no failure
		if err := ask(); err != nil && ctx.Err() == nil {
			return fmt.Errorf("meanwhile another client was not served: %w", err)
		}
		p.exchanges.cut(offset) // successful ones would hide the others
		answered()
		wait.For(ctx, meanwhileEvery)
	}
	return nil
}

func (p *play) askOnce(ctx context.Context, from, at string, within time.Duration, want json.RawMessage) error {
	ctx, cancel := context.WithTimeout(ctx, within)
	defer cancel()
	got, err := p.sendOnce(ctx, sending{client: from, method: http.MethodGet, url: at})
	if err != nil {
		return fmt.Errorf("within %v: %w", within, err)
	}
	if err := matchStatus(want, got.status); err != nil {
		return fmt.Errorf("%w%s", err, got.lastOutput())
	}
	return nil
}

// alive sends the node a plain request. The client may be limited by now, so a 429 counts as an
// answer.
func (p *play) alive(ctx context.Context, node NodeAddress, from string) error {
	ctx, cancel := context.WithTimeout(ctx, patience.Scale(aliveTime))
	defer cancel()
	for {
		offset := p.exchanges.offset()
		got, err := p.sendOnce(ctx, sending{client: from, method: http.MethodGet, url: node.URL + alivePath})
		if err == nil && (got.status == http.StatusOK || got.status == http.StatusTooManyRequests) {
			p.exchanges.cut(offset)
			return nil
		}
		if !wait.For(ctx, meanwhileEvery) {
			if err == nil {
				err = errors.New(got.lastOutput())
			}
			return fmt.Errorf("afterwards the node does not answer a plain look-up: %w", err)
		}
	}
}

// wantsClose reports whether the connection is watched until the node closes it.
func (m *rawMust) wantsClose() bool {
	return m != nil && slices.Equal(m.Closed, json.RawMessage("true"))
}

// check checks the connections.
func (m *rawMust) check(results []*wireResult) error {
	if m == nil {
		return nil
	}
	served := 0
	for i, r := range results {
		if len(r.answers) > 0 && r.answers[0].status < http.StatusBadRequest {
			served++
		}
		if err := m.checkOne(r); err != nil {
			return fmt.Errorf("connection %d: %w (%s)", i+1, err, shorten(r.String()))
		}
	}
	if m.Served == nil {
		return nil
	}
	if err := match(m.Served, json.Number(fmt.Sprint(served)), true); err != nil {
		return fmt.Errorf("of %d connections, those that were served: %w", len(results), err)
	}
	return nil
}

func (m *rawMust) checkOne(r *wireResult) error {
	statuses := make([]any, len(r.answers))
	for i, a := range r.answers {
		statuses[i] = json.Number(fmt.Sprint(a.status))
	}
	for _, one := range []struct {
		what string
		want json.RawMessage
		got  any
	}{
		{"closed by the node", m.Closed, r.closed || r.refused}, {"answers", m.Answers,
			json.Number(fmt.Sprint(len(r.answers)))}, {"statuses", m.Statuses, statuses},
		{"told to continue", m.Continued, r.continued}, {"not HTTP", m.Malformed, r.malformed},
		{"bytes taken", m.Taken, json.Number(fmt.Sprint(r.taken))},
	} {
		if one.want == nil {
			continue
		}
		if err := match(one.want, one.got, true); err != nil {
			return fmt.Errorf("%s: %w", one.what, err)
		}
	}
	for _, unwanted := range m.Lacks {
		if strings.Contains(string(r.received), unwanted) {
			return fmt.Errorf("the response contains %q", shorten(unwanted))
		}
	}
	return nil
}

// answer is the first answer, for "expect".
func (r *wireResult) answer() *answer {
	if len(r.answers) == 0 {
		return &answer{header: http.Header{}}
	}
	return r.answers[0]
}

// String describes a connection's result for a report.
func (r *wireResult) String() string {
	end := "still open"
	switch {
	case r.refused:
		end = "was never established"
	case r.gone:
		end = "ended by the client"
	case r.closed:
		end = "ended by the node"
	}
	return fmt.Sprintf("%d bytes went out, %d answer(s), the connection %s\n%s", r.taken, len(r.answers), end,
		r.received)
}
