// Package nearby chooses among the nodes that a reader has named. api/pages/js/nearby.js does the
// same.
//
// About once a minute, all nodes get a request for /healthz at the same time, which reveals nothing
// about any file. The order of their answers is the order in which they are asked. A question goes to
// one node at a time, until a node gives a complete answer. A node that is down, busy or out of date
// goes to the end of the order until the next race. Once a question has any answer, it no longer waits
// for a node that has failed, or that is still racing after two seconds.
package nearby

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"mirnode/client"
	"mirnode/discovery"
	"mirnode/protocol"
)

const (
	maxNodes  = 16
	raceEvery = time.Minute
	// stragglerAfter is how long after the start of a race a node is still worth waiting for, if another
	// node can answer.
	stragglerAfter = 2 * time.Second
)

// Timeout is how long a request should wait if there is another node to ask.
const Timeout = 10 * time.Second

// Node is one of the named nodes.
type Node struct {
	URL    string // without a final slash
	Client *client.Client

	patient *client.Client // see AskPatiently
}

// Nodes are the nodes that a reader has named. They are safe for concurrent use.
type Nodes struct {
	names    []string
	settings discovery.Config
	turn     chan struct{} // is held by the question that waits for a busy node

	mu      sync.Mutex
	race    *race           // the latest one
	located map[string]Node // by name
}

// race is one measurement of all nodes. Nodes.mu guards it.
type race struct {
	began    time.Time
	finished []*entrant    // the fastest first
	changed  chan struct{} // is closed and replaced when another node finishes
}

type entrant struct {
	name      string
	down      bool // its last request has failed
	outOfDate bool
}

// IsDomain reports whether a name is a domain, whose node has to be found, and not an address.
func IsDomain(name string) bool {
	_, err := protocol.ParseDomain(name)
	return err == nil
}

// New takes a comma-separated list of up to 16 addresses or domains, and sends nothing. The sender
// reaches addresses, and may be nil. A domain's node is found and reached as the settings allow.
// No redirect is followed, so a question goes only to a node in the list.
func New(list string, sender *http.Client, settings discovery.Config) (*Nodes, error) {
	n := &Nodes{settings: settings, turn: make(chan struct{}, 1), located: map[string]Node{}}
	for name := range strings.SplitSeq(list, ",") {
		if name = strings.TrimSpace(name); name != "" && !slices.Contains(n.names, name) {
			n.names = append(n.names, name)
		}
	}
	if len(n.names) == 0 || len(n.names) > maxNodes {
		return nil, fmt.Errorf("name 1 to %d nodes, such as https://node.example,other.example", maxNodes)
	}
	if sender == nil {
		sender = &http.Client{Timeout: Timeout}
	}
	for _, name := range n.names {
		if IsDomain(name) {
			continue
		}
		node, err := nodeAt(name, *sender)
		if err != nil {
			return nil, err
		}
		n.located[name] = node
	}
	return n, nil
}

func nodeAt(address string, sender http.Client) (Node, error) {
	sender.CheckRedirect = func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }
	c, err := client.New(address, client.Options{HTTP: &sender, Patience: client.NoRetries})
	if err != nil {
		return Node{}, err
	}
	patient, err := client.New(address, client.Options{HTTP: withPatience(sender)})
	return Node{URL: strings.TrimSuffix(address, "/"), Client: c, patient: patient}, err
}

// locate returns the node with a name, and finds a domain's node if that is not known yet.
func (n *Nodes) locate(ctx context.Context, name string) (Node, error) {
	n.mu.Lock()
	node, known := n.located[name]
	n.mu.Unlock()
	if known {
		return node, nil
	}
	return n.relocate(ctx, name)
}

// relocate finds a domain's node. If it fails, the earlier address remains, so a reader gets through an
// outage of DNS.
func (n *Nodes) relocate(ctx context.Context, domain string) (Node, error) {
	node, err := Find(ctx, domain, n.settings)
	if err == nil {
		n.mu.Lock()
		n.located[domain] = node
		n.mu.Unlock()
	}
	return node, err
}

// currentRace starts another race if the last one is old. The race outlives the question that starts it.
func (n *Nodes) currentRace(ctx context.Context) *race {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.race == nil || time.Since(n.race.began) >= raceEvery {
		n.race = &race{began: time.Now(), changed: make(chan struct{})}
		for _, name := range n.names {
			go n.run(context.WithoutCancel(ctx), n.race, name)
		}
	}
	return n.race
}

func (n *Nodes) run(ctx context.Context, r *race, name string) {
	probing, cancel := context.WithTimeout(ctx, Timeout)
	defer cancel()
	n.mu.Lock()
	_, known := n.located[name]
	n.mu.Unlock()
	healthy := len(n.names) == 1 || n.probe(probing, name) == nil

	n.mu.Lock()
	r.finished = append(r.finished, &entrant{name: name, down: !healthy})
	close(r.changed)
	r.changed = make(chan struct{})
	n.mu.Unlock()

	if known && IsDomain(name) {
		_, _ = n.relocate(ctx, name) // the domain may have moved its node
	}
}

func (n *Nodes) probe(ctx context.Context, name string) error {
	node, err := n.locate(ctx, name)
	if err != nil {
		return err
	}
	answer, err := node.Client.Do(ctx, client.Request{Path: "/healthz"})
	if err != nil {
		return err
	}
	return answer.Err()
}

// next returns the best node that a question has not tried. If the question is already answered, it
// returns nil rather than a node that would probably keep the reader waiting.
func (n *Nodes) next(ctx context.Context, r *race, tried []*entrant, answered bool) (*entrant, error) {
	for {
		n.mu.Lock()
		left := slices.DeleteFunc(slices.Clone(r.finished), func(e *entrant) bool { return slices.Contains(tried, e) })
		well := slices.IndexFunc(left, func(e *entrant) bool { return !e.down && !e.outOfDate })
		up := slices.IndexFunc(left, func(e *entrant) bool { return !e.down })
		over := len(r.finished) == len(n.names)
		changed := r.changed
		n.mu.Unlock()
		var timeUp <-chan time.Time
		switch remaining := stragglerAfter - time.Since(r.began); {
		case well >= 0:
			return left[well], nil
		case !over && remaining > 0:
			timeUp = time.After(remaining)
		case up >= 0:
			return left[up], nil
		case answered:
			return nil, nil
		case over:
			return left[0], nil
		}
		select {
		case <-changed:
		case <-timeUp:
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
}

// Reply is one node's answer to a question.
type Reply[T any] struct {
	Value    T
	Coverage *client.Coverage // nil if the node does not say
	Lacks    bool             // the node does not keep or show some records that belong in the answer
	Node     Node             // Ask sets it
}

// isBetter orders incomplete replies: a current node comes first, then the node that is behind with
// the fewest logs, and then the most recent knowledge. The time alone cannot tell which node is cut
// off, because both sides of a cut stop being current at the same moment.
func (r *Reply[T]) isBetter(than *Reply[T]) bool {
	if than == nil || !than.Coverage.OutOfDate() {
		return than == nil
	}
	if !r.Coverage.OutOfDate() {
		return true
	}
	behind := logsBehind(r.Coverage)
	if other := logsBehind(than.Coverage); behind != other {
		return behind < other
	}
	return r.Coverage.CurrentAsOf.After(than.Coverage.CurrentAsOf)
}

func logsBehind(c *client.Coverage) int {
	if c.Silent != nil {
		return c.Missing + max(c.Stale, c.Silent.Nodes)
	}
	return c.Missing + c.Stale
}

// Ask puts a question to one node after another. It returns the first complete reply, or else the best
// incomplete one. If there is none, the error is a *[Failure] or the context's. A node's refusal must be
// a *client.Error, or wrap one.
func Ask[T any](ctx context.Context, n *Nodes, question func(Node) (Reply[T], error)) (Reply[T], error) {
	var (
		best    *Reply[T]
		tried   []*entrant
		failure Failure
	)
	r := n.currentRace(ctx)
	for range n.names {
		e, err := n.next(ctx, r, tried, best != nil)
		if err != nil {
			return Reply[T]{}, err
		}
		if e == nil {
			break
		}
		tried = append(tried, e)
		var reply Reply[T]
		node, err := n.locate(ctx, e.name)
		if err == nil {
			reply, err = question(node)
		}
		if ctx.Err() != nil {
			return Reply[T]{}, ctx.Err()
		}
		reply.Node = node
		n.mu.Lock()
		e.down, e.outOfDate = isOutage(err), reply.Coverage.OutOfDate()
		n.mu.Unlock()
		switch {
		case isErasure(err): // a reader must not hunt for a node that has not erased the record yet
			return Reply[T]{}, &Failure{[]Attempt{{e.name, err}}}
		case err != nil:
			failure.add(Attempt{e.name, err})
		case !reply.Lacks && !reply.Coverage.OutOfDate():
			return reply, nil
		case reply.isBetter(best):
			best = &reply
		}
	}
	if best == nil {
		return Reply[T]{}, &failure
	}
	return *best, nil
}

// isOutage reports whether an error is about the node, and not about the question.
func isOutage(err error) bool {
	refusal, refused := errors.AsType[*client.Error](err)
	return err != nil && (!refused || refusal.Temporary())
}

func isErasure(err error) bool {
	refusal, refused := errors.AsType[*client.Error](err)
	return refused && refusal.Status == http.StatusGone && refusal.Withheld == nil
}
